// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.mutant;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.Receipt;
import io.quorate.api.Session;
import io.quorate.api.error.Indeterminate;
import io.quorate.raft.RaftConfig;
import io.quorate.raft.backend.RaftBackend;
import io.quorate.sim.cluster.ClusterOptions;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.contract.ContractTestStateMachine;
import io.quorate.sim.trace.TraceLog;
import io.quorate.sim.workload.KvClient;
import io.quorate.sim.world.World;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** Tests the outcome of a command that the retry ticket of a later command overtakes. */
final class SkippedCommandTest {
  private static final long TIMEOUT_NANOS = 30_000_000_000L;

  private final World world = new World(1, 5_000_000, new TraceLog(false));

  @Test
  void aSkippedCommandIsNotReportedAsApplied() {
    SimBackend raft = SimBackend.of("raft", r -> new RaftBackend(RaftConfig.defaults()));
    SimCluster cluster =
        new SimCluster(world, ClusterOptions.calm(3), raft, node -> new ContractTestStateMachine());
    cluster.start();
    try (Session session = await(cluster.client("c1", KvClient.PATIENT).openSession()).join()) {
      cluster.members().forEach(node -> cluster.network().link("c1", node.value()).cut());
      CompletableFuture<Receipt> first =
          session.submit(ContractTestStateMachine.bytes("publish first"));
      AtomicReference<byte[]> ticket = new AtomicReference<>();
      CompletableFuture<Receipt> second =
          session.submitRepeatable(ContractTestStateMachine.bytes("publish second"), ticket::set);

      // The first command cannot arrive, so the other client eventually skips it.
      Receipt repeated = await(cluster.client("c2", KvClient.PATIENT).repeat(ticket.get())).join();
      cluster.heal();

      assertThat(await(first).exceptionNow())
          .isInstanceOf(Indeterminate.class)
          .hasMessageContaining("applied or skipped");
      assertThat(await(second).join().index()).isEqualTo(repeated.index());
    }
  }

  private <T> CompletableFuture<T> await(CompletableFuture<T> call) {
    world.runUntil(call::isDone, world.now() + TIMEOUT_NANOS);
    assertThat(world.failure()).isNull();
    assertThat(call).isDone();
    return call;
  }
}
