// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.inject.Guice;
import com.google.inject.Injector;
import com.google.protobuf.ByteString;
import io.quorate.api.error.CommandRejected;
import io.quorate.node.ClientSettings;
import io.quorate.node.QuorateClient;
import io.quorate.node.QuorateClientModule;
import io.quorate.samples.eventlog.EventLog;
import io.quorate.samples.eventlog.EventLog.Reason;
import io.quorate.samples.eventlog.EventLogClient;
import io.quorate.samples.eventlog.EventLogClient.Page;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the event log sample with a remote client. */
@Timeout(600)
@Tag("full")
final class EventLogRestartTest {
  private static final int RECORDS = 200_000;
  private static final int RECORD_BYTES = 512;
  private static final int BATCH = 1_000;

  @TempDir private Path tempDir;

  @Test
  void keepsRecordsForPausedReader() {
    try (Group group = new Group(new LocalCluster(tempDir, "raft", 3), tempDir)) {
      group.append(0, BATCH);
      long paused = Await.value(group.log.read(0)).next();
      for (long from = BATCH; from < BATCH + RECORDS; from += BATCH) {
        group.append(from, from + BATCH);
        if (from == RECORDS / 2) {
          // The restart then needs both a snapshot and the log.
          group.cluster.nodes().forEach(node -> Await.value(node.takeSnapshot()));
        }
      }

      group.crashAndRestart();

      Page page;
      long position = paused;
      do {
        page = Await.value(group.log.read(position));
        assertThat(page.records()).isEqualTo(records(position, page.next()));
        position = page.next();
      } while (!page.caughtUp());
      assertThat(position - paused).isEqualTo(RECORDS);

      Await.value(group.log.trim(position));
      assertThat(Await.value(group.log.readOldest()))
          .isEqualTo(new Page(position, List.of(), position));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos", "s3"})
  void recordsSurviveRestartAndRestore(String backend) throws IOException {
    Path original = tempDir.resolve("original");
    String backup = tempDir.resolve("backup").toString();
    try (Group group = new Group(new LocalCluster(original, backend, 1), original)) {
      group.append(0, 3);
      Await.value(group.log.trim(1));
      group.cluster.backUp(backup); // The backup also triggers a snapshot.
      group.append(3, 4);

      group.crashAndRestart();

      assertThat(Await.value(group.log.read(2))).isEqualTo(new Page(2, records(2, 4), 4));
      assertRejected(group.log.read(0), Reason.TRIMMED);
    }

    Path restored = tempDir.resolve("restored");
    LocalCluster cluster = new LocalCluster(restored, backend, 1);
    cluster.restore(backup);
    try (Group group = new Group(cluster, restored)) {
      assertThat(Await.value(group.log.readOldest())).isEqualTo(new Page(1, records(1, 3), 3));
      assertRejected(group.log.read(4), Reason.BEYOND_END);
    }
  }

  private static void assertRejected(CompletableFuture<?> call, Reason reason) {
    assertThat(Await.failure(call))
        .isInstanceOfSatisfying(
            CommandRejected.class, e -> assertThat(e.reason(Reason.class)).contains(reason));
  }

  /** Returns records that contain their own positions. */
  private static List<ByteString> records(long from, long before) {
    return LongStream.range(from, before)
        .mapToObj(at -> ByteString.copyFrom(ByteBuffer.allocate(RECORD_BYTES).putLong(at).array()))
        .toList();
  }

  /** Running replicas, and a client. */
  private static final class Group implements AutoCloseable {
    final LocalCluster cluster;
    final EventLogClient log;
    private final Path directory;
    private final QuorateClient client;
    private final List<EventLog> machines = new ArrayList<>();

    Group(LocalCluster cluster, Path directory) {
      this.cluster = cluster;
      this.directory = directory;
      Injector injector =
          Guice.createInjector(
              QuorateClientModule.builder(cluster.config("n1").groupConfig())
                  .stateMachine(EventLog.class)
                  .settings(ClientSettings.DEFAULT.withTimeout(Await.TIMEOUT))
                  .build());
      client = injector.getInstance(QuorateClient.class);
      log = injector.getInstance(EventLogClient.class);
      start();
    }

    void append(long from, long before) {
      assertThat(Await.value(log.append(records(from, before)))).isEqualTo(from);
    }

    void crashAndRestart() {
      crash();
      start();
    }

    private void start() {
      for (String name : cluster.initialMembers()) {
        machines.add(new EventLog(directory.resolve("state").resolve(name)));
        cluster.start(name, machines.getLast());
      }
    }

    private void crash() {
      cluster.killAll();
      machines.forEach(EventLog::close);
      machines.clear();
    }

    @Override
    public void close() {
      client.close();
      crash();
    }
  }
}
