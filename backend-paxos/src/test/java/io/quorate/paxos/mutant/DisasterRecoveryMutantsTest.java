// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.mutant;

import io.quorate.paxos.world.PaxosWorlds;
import io.quorate.sim.contract.DisasterRecoveryScenarios;
import io.quorate.sim.mutant.DisasterRecoveryMutants;
import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantSuite;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Checks that random disaster scenarios detect each injected recovery bug. */
final class DisasterRecoveryMutantsTest implements MutantSuite {
  private static @Nullable String disasterSeeds(long seed) {
    return DisasterRecoveryScenarios.run(PaxosWorlds.swarm(), seed).failure();
  }

  @Override
  public List<MutantCase> mutants() {
    return DisasterRecoveryMutants.foundBy(DisasterRecoveryMutantsTest::disasterSeeds);
  }
}
