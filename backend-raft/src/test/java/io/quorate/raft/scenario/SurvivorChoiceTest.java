// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raft.RaftConfig;
import io.quorate.raft.world.RaftWorlds;
import io.quorate.sim.contract.SurvivorChoiceSimulation;
import org.junit.jupiter.api.Test;

/** Tests the choice of a survivor after a lost majority. */
public final class SurvivorChoiceTest {
  @Test
  void deposedLeaderWithLongerLogIsNotChosen() {
    assertThat(SurvivorChoiceSimulation.run(RaftWorlds.with(RaftConfig.defaults()), 1)).isNull();
  }
}
