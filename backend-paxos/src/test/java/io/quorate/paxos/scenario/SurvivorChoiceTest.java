// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.paxos.PaxosConfig;
import io.quorate.paxos.world.PaxosWorlds;
import io.quorate.sim.contract.SurvivorChoiceSimulation;
import org.junit.jupiter.api.Test;

/** Tests the choice of a survivor after a lost majority. */
final class SurvivorChoiceTest {
  @Test
  void deposedLeaderWithLongerLogIsNotChosen() {
    assertThat(SurvivorChoiceSimulation.run(PaxosWorlds.with(PaxosConfig.defaults()), 1)).isNull();
  }
}
