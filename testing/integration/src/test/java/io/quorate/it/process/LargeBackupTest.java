// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.ReadConsistency;
import io.quorate.node.QuorateClient;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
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
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  /** Only the optimizing compiler uses the processor's SHA-256 instructions. */
  private static final String OPTIMIZE = "-XX:TieredStopAtLevel=4";

  @TempDir private Path tempDir;
  private final AtomicLong responses = new AtomicLong();

  @ParameterizedTest
  @CsvSource({"raft, s3", "s3, vsr", "vsr, paxos", "paxos, raft"})
  void stateLargerThanHeapIsBackedUpAndRestored(String from, String to) throws IOException {
    String backup = tempDir.resolve("backup").toString();
    try (S3ServerProcess bucket = S3ServerProcess.start(tempDir);
        MultiProcessCluster old = configure("old", from, 3, bucket);
        MultiProcessCluster next = configure("next", to, 1, bucket)) {
      QuorateClient client = old.startAll().client();
      submit(client, "grow " + MEBIBYTES).join();
      for (int i = 0; i < OUTSTANDING; i++) {
        submitUntilClosed(client);
      }
      Await.until(() -> responses.get() > 1000, () -> "the load made no progress");
      long acknowledged = responses.get();

      run("backup", "--to", backup, "--config", old.layout().config());
      old.close();
      run("verify", backup);
      run("restore", backup, "--config", next.layout().config());

      next.start("n1");
      var read = next.client().log().read(new byte[0], ReadConsistency.LINEARIZABLE, TIMEOUT);
      String[] state = new String(read.join(), StandardCharsets.UTF_8).split(" ", 2);
      assertThat(Long.parseLong(state[0])).isGreaterThan(acknowledged);
      assertThat(state[1]).isEqualTo(Integer.toString(MEBIBYTES));
      submit(next.client(), "more").join();
    }
  }

  private MultiProcessCluster configure(
      String name, String backend, int size, S3ServerProcess bucket) {
    var group =
        new MultiProcessCluster(
            new LocalCluster(tempDir.resolve(name), backend, size)
                .set("group", name)
                .withBucket(bucket.url()));
    return group.withLauncher(
        node -> group.serve(node, LargeSnapshotStateMachine.class).jvmOptions(OPTIMIZE));
  }

  private void run(String... words) {

    QuorateJvm.current(tempDir)
        .jvmOptions(OPTIMIZE)
        .arguments("admin")
        .arguments(words)
        .timeout(Duration.ofMinutes(10))
        .run();
  }

  private static CompletableFuture<?> submit(QuorateClient client, String command) {
    return client.log().submitIdempotent(command.getBytes(StandardCharsets.UTF_8), TIMEOUT);
  }

  private void submitUntilClosed(QuorateClient client) {
    var _ =
        submit(client, "more")
            .thenRun(() -> {
              responses.incrementAndGet();
              submitUntilClosed(client);
            });
  }
}
