// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.ReadConsistency;
import io.quorate.node.ClientSettings;
import io.quorate.node.GroupConfig;
import io.quorate.node.QuorateClient;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import io.quorate.sim.local.TestProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Backs up a group under load and restores the backup to a different backend. The state is larger
 * than the heap of any process involved.
 */
@Tag("slow")
@Timeout(1800)
@ResourceLock(MultiProcessCluster.CPU)
class LargeBackupTest {
  private static final int MEBIBYTES = Integer.getInteger("quorate.test.mebibytes", 1024);
  private static final int OUTSTANDING = 16;
  private static final ClientSettings LONG_TIMEOUT =
      MultiProcessCluster.LONG_TIMEOUT.withTimeout(Duration.ofMinutes(3));

  /** Only the optimizing compiler uses the processor's SHA-256 instructions. */
  private static final String OPTIMIZE = "-XX:TieredStopAtLevel=4";

  @TempDir private Path tempDir;

  private final List<TestProcess> started = new ArrayList<>();

  @ParameterizedTest
  @CsvSource({"raft, s3", "s3, vsr", "vsr, paxos", "paxos, raft"})
  void stateLargerThanHeapIsBackedUpAndRestored(String from, String to) throws IOException {
    String backup = tempDir.resolve("backup").toString();
    long acknowledged;
    try (S3ServerProcess bucket = S3ServerProcess.start(tempDir)) {
      String store =
          "s3 { store = bucket, bucket = groups, endpoint = \"%s\", credentials = none }"
              .formatted(bucket.url());
      Path old = config("old", from, 3, store);
      for (String node : List.of("n1", "n2", "n3")) {
        start(old, node);
      }
      try (QuorateClient client =
          QuorateClient.connect(GroupConfig.load(old, Map.of()), LONG_TIMEOUT)) {
        submit(client, "grow " + MEBIBYTES).join();
        AtomicLong responses = new AtomicLong();
        AtomicLong slowestNanos = new AtomicLong();
        AtomicBoolean ending = new AtomicBoolean();
        for (int i = 0; i < OUTSTANDING; i++) {
          load(client, responses, slowestNanos, ending);
        }
        Await.until(() -> responses.get() > 1000, () -> "the load made no progress");
        acknowledged = responses.get();
        run("backup", "--to", backup, "--config", old.toString());
        ending.set(true);
        print(
            "commands during the backup: "
                + (responses.get() - acknowledged)
                + ", maximum latency: "
                + slowestNanos.get() / 1_000_000
                + " ms");
      }
      printPeakMemory();
      started.forEach(TestProcess::close);
      started.clear();

      run("verify", backup);
      Path next = config("next", to, 1, store);
      run("restore", backup, "--config", next.toString());
      long startNanos = System.nanoTime();
      start(next, "n1");
      try (QuorateClient client =
          QuorateClient.connect(GroupConfig.load(next, Map.of()), LONG_TIMEOUT)) {
        String[] state =
            new String(
                    client.log().read(new byte[0], ReadConsistency.LINEARIZABLE).join(),
                    StandardCharsets.UTF_8)
                .split(" ", 2);
        print("first response from the restored group after " + millisSince(startNanos) + " ms");
        assertThat(Long.parseLong(state[0])).isGreaterThan(acknowledged);
        assertThat(state[1]).isEqualTo(Integer.toString(MEBIBYTES));
        submit(client, "more").join();
      }
      printPeakMemory();
    } finally {
      started.forEach(TestProcess::close);
    }
  }

  private Path config(String name, String backend, int members, String more) {
    return new LocalCluster(tempDir.resolve(name), backend, members)
        .set("group", name)
        .configure(more)
        .configFile();
  }

  private void start(Path config, String node) {
    TestProcess jvm =
        TestProcess.java(LargeSnapshotNode.class, config.toString(), node)
            .jvmOptions(QuorateJvm.SMALL_HEAP, OPTIMIZE)
            .directory(tempDir)
            .start();
    started.add(jvm);
    jvm.awaitLine(node);
  }

  private void run(String... words) {
    long startNanos = System.nanoTime();
    String output =
        QuorateJvm.current(tempDir)
            .jvmOptions(OPTIMIZE)
            .arguments("admin")
            .arguments(words)
            .timeout(Duration.ofMinutes(10))
            .run();
    print(words[0] + " took " + millisSince(startNanos) + " ms: " + output.strip());
  }

  private static CompletableFuture<?> submit(QuorateClient client, String command) {
    return client.log().submitIdempotent(command.getBytes(StandardCharsets.UTF_8));
  }

  private static void load(
      QuorateClient client, AtomicLong responses, AtomicLong slowestNanos, AtomicBoolean ending) {
    long sent = System.nanoTime();
    var _ =
        submit(client, "more")
            .thenRun(() -> {
              responses.incrementAndGet();
              slowestNanos.accumulateAndGet(System.nanoTime() - sent, Math::max);
              if (!ending.get()) {
                load(client, responses, slowestNanos, ending);
              }
            });
  }

  /** Prints the peak resident memory of each child process, if {@code /proc} is available. */
  private static void printPeakMemory() throws IOException {
    for (ProcessHandle child : ProcessHandle.current().children().toList()) {
      Path status = Path.of("/proc", Long.toString(child.pid()), "status");
      if (Files.isReadable(status)) {
        for (String line : Files.readAllLines(status)) {
          if (line.startsWith("VmHWM")) {
            print("process " + child.pid() + ": " + line.replaceAll("\\s+", " "));
          }
        }
      }
    }
  }

  private static long millisSince(long nanos) {
    return (System.nanoTime() - nanos) / 1_000_000;
  }

  private static void print(String line) {
    System.out.println(line);
  }
}
