// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.effect;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.Receipt;
import io.quorate.api.effect.EffectOptions;
import io.quorate.node.NodeBuilder;
import io.quorate.node.QuorateNode;
import io.quorate.s3.endpoint.S3Endpoint;
import io.quorate.sim.local.LocalCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that application code cannot stall a replica by blocking inside a native call, which would
 * pin a virtual thread to its carrier.
 */
@Timeout(60)
class BlockedHandlersTest {
  /**
   * The number of threads needed to occupy all carrier threads if the handlers ran on virtual
   * threads.
   */
  private static final int THREADS = Runtime.getRuntime().availableProcessors();

  private final CountDownLatch handlers = new CountDownLatch(THREADS);
  private final CountDownLatch leaderTasks = new CountDownLatch(THREADS);
  private final CountDownLatch listeners = new CountDownLatch(THREADS);
  private final CompletableFuture<Boolean> release = new CompletableFuture<>();

  @TempDir private Path tempDir;

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos", "s3"})
  void commandsCompleteWhileAllApplicationThreadsAreBlocked(String backend) throws Exception {
    try (S3Endpoint store = S3Endpoint.start(S3Endpoint.Options.DIRECTORY_BUCKETS);
        QuorateNode node = start(backend, store)) {
      try {
        long index = 0;
        for (int i = 0; i < THREADS; i++) {
          index = submit(node, "o" + i);
        }
        handlers.await();
        leaderTasks.await();
        listeners.await();

        assertThat(submit(node, "last")).isGreaterThan(index);
      } finally {
        release.complete(true);
      }
    }
  }

  /**
   * Submits an order and waits for its index. It waits on a dependent stage, so that it also
   * exercises the client's callback executor.
   */
  private static long submit(QuorateNode node, String order) throws Exception {
    return node.log()
        .submitIdempotent(OrderProcessingStateMachine.bytes(order))
        .thenApply(Receipt::index)
        .get();
  }

  private QuorateNode start(String backend, S3Endpoint store) {
    LocalCluster cluster =
        new LocalCluster(tempDir, backend, 1)
            .withBucket(store.uri().toString())
            .configure("s3 { probe = false, max-puts-per-second = 0 }");
    NodeBuilder builder =
        QuorateNode.builder(cluster.config("n1"), new OrderProcessingStateMachine());
    builder.effects(
        "orders",
        (order, attempt) -> {
          block(handlers);
          return null;
        },
        EffectOptions.DEFAULT.withAtOnce(THREADS).withTimeout(Duration.ofDays(1)));
    for (int i = 0; i < THREADS; i++) {
      builder.whileLeading(lead -> block(leaderTasks)).onRole(change -> block(listeners));
    }
    return builder.start();
  }

  /**
   * Blocks until the test ends. The JVM calls a stack walker's function from native code, which
   * pins a virtual thread just as a JNI call does.
   */
  private void block(CountDownLatch blocked) {
    var _ =
        StackWalker.getInstance()
            .walk(frames -> {
              blocked.countDown();
              return release.join();
            });
  }
}
