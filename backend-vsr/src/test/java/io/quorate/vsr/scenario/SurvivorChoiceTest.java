// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.contract.SurvivorChoiceSimulation;
import io.quorate.vsr.VsrConfig;
import io.quorate.vsr.world.VsrWorlds;
import org.junit.jupiter.api.Test;

/** Tests the choice of a survivor after a lost majority. */
final class SurvivorChoiceTest {
  @Test
  void deposedLeaderWithLongerLogIsNotChosen() {
    assertThat(SurvivorChoiceSimulation.run(VsrWorlds.with(VsrConfig.defaults()), 1)).isNull();
  }
}
