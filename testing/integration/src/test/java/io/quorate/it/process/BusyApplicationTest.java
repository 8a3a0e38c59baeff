// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.ReadConsistency;
import io.quorate.api.error.ConsensusException;
import io.quorate.node.ClientSettings;
import io.quorate.node.QuorateClient;
import io.quorate.samples.kv.KvClient;
import io.quorate.samples.kv.KvStateMachine;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import io.quorate.sim.local.TestProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that calls end although the application occupies the pools that the JVM shares. */
class BusyApplicationTest {
  @Test
  void derivedFuturesCompleteAndTimeOut(@TempDir Path directory) {
    TestProcess.Builder program =
        TestProcess.java(Program.class, directory.toString())
            .jvmOptions("-XX:ActiveProcessorCount=1")
            .jvmOptions("-Djava.util.concurrent.ForkJoinPool.common.parallelism=1");

    assertThat(program.run()).contains("count: 2", "timed out: true");
  }

  static final class Program {
    private static final CountDownLatch BLOCKED = new CountDownLatch(3);

    public static void main(String[] arguments) throws InterruptedException {
      occupySharedThreads();
      try (var group = new LocalCluster(Path.of(arguments[0]), "raft", 1, KvStateMachine::new);
          QuorateClient client = group.startAll().connect()) {
        KvTestUtils.increment(group.node("n1").log());
        System.out.println("count: " + KvTestUtils.increment(client.log()));
        group.killAll();

        var settings = ClientSettings.DEFAULT.withTimeout(Duration.ofMillis(200));
        try (var late = QuorateClient.connect(group.config("n1").groupConfig(), settings)) {
          var read = KvClient.reading(late.log()).get("count", ReadConsistency.LINEARIZABLE);
          Throwable failure = Await.value(read.handle((item, thrown) -> thrown.getCause()));
          System.out.println("timed out: " + (failure instanceof ConsensusException));
        }
      }
    }

    private static void occupySharedThreads() throws InterruptedException {
      Thread.startVirtualThread(() -> Pinned.initialize());
      ForkJoinPool.commonPool().execute(Program::block);
      var timeout = new CompletableFuture<Boolean>();
      var _ = timeout.thenRun(Program::block);
      var _ = timeout.completeOnTimeout(true, 1, TimeUnit.MILLISECONDS);
      BLOCKED.await();
    }

    private static void block() {
      BLOCKED.countDown();
      new Semaphore(0).acquireUninterruptibly();
    }

    /** A virtual thread keeps its carrier while it initializes a class. */
    private static final class Pinned {
      static {
        block();
      }

      static void initialize() {}
    }
  }
}
