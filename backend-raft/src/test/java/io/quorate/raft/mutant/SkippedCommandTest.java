// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.mutant;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.Receipt;
import io.quorate.api.Session;
import io.quorate.api.error.Indeterminate;
import io.quorate.raft.RaftConfig;
import io.quorate.raft.backend.RaftBackend;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.contract.ContractTestStateMachine;
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.workload.KvClient;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** Tests the outcome of a command that the retry ticket of a later command overtakes. */
final class SkippedCommandTest {

  @Test
  void aSkippedCommandIsNotReportedAsApplied() {
    SimBackend raft = SimBackend.of("raft", r -> new RaftBackend(RaftConfig.defaults()));
    Scenario s = Scenario.of(raft).stateMachines(_ -> new ContractTestStateMachine()).startCold();
    SimCluster cluster = s.cluster();
    try (Session session =
        s.untilDone(cluster.client("c1", KvClient.PATIENT).openSession()).join()) {
      cluster.members().forEach(node -> cluster.network().link("c1", node.value()).cut());
      CompletableFuture<Receipt> first =
          session.submit(ContractTestStateMachine.bytes("publish first"));
      AtomicReference<byte[]> ticket = new AtomicReference<>();
      CompletableFuture<Receipt> second =
          session.submitRepeatable(ContractTestStateMachine.bytes("publish second"), ticket::set);

      // The first command cannot arrive, so the other client eventually skips it.
      Receipt repeated =
          s.untilDone(cluster.client("c2", KvClient.PATIENT).repeat(ticket.get())).join();
      cluster.heal();

      assertThat(s.untilDone(first).exceptionNow())
          .isInstanceOf(Indeterminate.class)
          .hasMessageContaining("applied or skipped");
      assertThat(s.untilDone(second).join().index()).isEqualTo(repeated.index());
    }
  }
}
