// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.SimResult;
import io.quorate.sim.Simulation;
import java.util.Set;

/**
 * Replays simulation seeds that once exposed a bug. Fault types that were added later are disabled.
 */
public final class RegressionSeedRunner {
  private static final Set<String> LATER_FAMILIES = Set.of("election", "drift", "other-group");

  private RegressionSeedRunner() {}

  /**
   * Asserts that the simulation passes without the fault families in {@code LATER_FAMILIES}. Those
   * faults would change the run, so that the seed would no longer trigger the original bug.
   */
  public static void assertPasses(Simulation simulation) {
    Simulation stable = simulation.features("none");
    SimResult result =
        stable.run(
            stable.plan().faults().stream()
                .filter(fault -> !LATER_FAMILIES.contains(fault.kind().family()))
                .toList());
    assertThat(result.failure()).as(result.report()).isNull();
  }
}
