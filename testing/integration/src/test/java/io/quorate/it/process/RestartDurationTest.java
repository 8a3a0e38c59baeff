// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.ReadConsistency;
import io.quorate.api.Receipt;
import io.quorate.api.Session;
import io.quorate.api.SessionOptions;
import io.quorate.node.QuorateNode;
import io.quorate.samples.counter.Counter;
import io.quorate.sim.local.LocalCluster;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Measures the restart time with 1 GiB of log since the last snapshot, four times the default of
 * {@code snapshot.every-log-bytes}. Every entry is read, verified and replayed.
 */
@Tag("slow")
@ResourceLock(MultiProcessCluster.CPU)
class RestartDurationTest {
  private static final long LOG_BYTES = 1L << 30;
  private static final int COMMAND_BYTES = 1024;
  private static final int OUTSTANDING = 1000;

  @TempDir private Path tempDir;

  @Test
  void replicaReplaysLongLog() {
    LocalCluster cluster = new LocalCluster(tempDir, "raft", 1, Counter::new);
    cluster.set("snapshot.every-log-bytes", "64 GiB");
    long commands = LOG_BYTES / COMMAND_BYTES;
    try (QuorateNode node = cluster.start("n1")) {
      fill(node, commands);
      assertThat(node.status().logBytes()).isGreaterThan(LOG_BYTES);
    }

    long startNanos = System.nanoTime();
    try (QuorateNode node = cluster.start("n1")) {
      final Duration started = Duration.ofNanos(System.nanoTime() - startNanos);
      cluster.awaitLeader();
      final Duration timeToLeader = Duration.ofNanos(System.nanoTime() - startNanos);
      byte[] count = node.log().read(new byte[0], ReadConsistency.LINEARIZABLE).join();
      final Duration served = Duration.ofNanos(System.nanoTime() - startNanos);
      System.out.printf(
          "restart with %d MiB of log: started after %d ms, leader after %d ms, applied %d commands"
              + " after %d ms%n",
          node.status().logBytes() >> 20,
          started.toMillis(),
          timeToLeader.toMillis(),
          commands,
          served.toMillis());
      assertThat(ByteBuffer.wrap(count).getLong()).isEqualTo(commands);
    }
  }

  private static void fill(QuorateNode node, long commands) {
    byte[] command = new byte[COMMAND_BYTES];
    new Random(1).nextBytes(command); // random data is incompressible
    var unordered = new SessionOptions(SessionOptions.Order.NONE, SessionOptions.GROUP_EXPIRY);
    Session session = node.log().openSession(unordered).join();
    ArrayDeque<CompletableFuture<Receipt>> open = new ArrayDeque<>();
    for (long i = 0; i < commands; i++) {
      if (open.size() == OUTSTANDING) {
        open.remove().join();
      }
      open.add(session.submit(command));
    }
    open.forEach(CompletableFuture::join);
    session.close();
  }
}
