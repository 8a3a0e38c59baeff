// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.SimResult;
import io.quorate.sim.SimScript;
import io.quorate.sim.Simulation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Rare states in which the simulator's liveness checks must pass. */
@Tag("full")
class LivenessScenariosTest {
  @Test
  void aDeadVoterBlocksTheRecoveryOfThePreferredLeader() {
    assertPasses(
        "raft",
        """
        seed 7
        time 3s
        nodes 5
        clients 1
        features defaults,sleep,preferred
        at 1s rot n4 by 1
        at 1100ms crash n4 for 100ms
        at 2s lose-disk n1 for 100ms
        """);
  }

  private static void assertPasses(String backend, String script) {
    SimResult result = Simulation.of(backend).run(SimScript.parse("level 1\n" + script));

    assertThat(result.failure()).as(result::report).isNull();
  }
}
