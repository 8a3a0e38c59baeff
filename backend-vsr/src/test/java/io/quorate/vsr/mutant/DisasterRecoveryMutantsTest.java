// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.mutant;

import static io.quorate.sim.mutant.SourceMutant.named;

import io.quorate.sim.contract.DisasterRecoveryScenarios;
import io.quorate.sim.mutant.DisasterRecoveryMutants;
import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantSuite;
import io.quorate.vsr.protocol.group.GroupConfiguration;
import io.quorate.vsr.world.VsrWorlds;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Checks that random disaster scenarios detect each injected recovery bug. */
final class DisasterRecoveryMutantsTest implements MutantSuite {
  private static @Nullable String disasterSeeds(long seed) {
    return DisasterRecoveryScenarios.run(VsrWorlds.swarm(), seed).failure();
  }

  @Override
  public List<MutantCase> mutants() {
    List<MutantCase> all =
        new ArrayList<>(
            DisasterRecoveryMutants.foundBy(DisasterRecoveryMutantsTest::disasterSeeds));
    all.add(
        named("keep a restored group in the first configuration term")
            .replace(GroupConfiguration.class, "if (view < VIEW_RANGE_SIZE ||", "if (true ||")
            .failsSeeds(DisasterRecoveryMutantsTest::disasterSeeds, 1, 10, "no progress"));
    return all;
  }
}
