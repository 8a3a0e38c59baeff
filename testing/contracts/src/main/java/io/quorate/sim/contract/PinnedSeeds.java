// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.SimResult;
import io.quorate.sim.Simulation;
import java.util.Set;

/** Replays seeds that found a bug before some of today's fault families existed. */
public final class PinnedSeeds {
  private static final Set<String> LATER_FAMILIES = Set.of("election", "drift", "other-group");

  private PinnedSeeds() {}

  /** Checks a seed without the later families, which would lead it away from its bug. */
  public static void assertPasses(Simulation simulation) {
    SimResult result =
        simulation.run(
            simulation.plan().faults().stream()
                .filter(fault -> !LATER_FAMILIES.contains(fault.kind().family()))
                .toList());
    assertThat(result.failure()).as(result.report()).isNull();
  }
}
