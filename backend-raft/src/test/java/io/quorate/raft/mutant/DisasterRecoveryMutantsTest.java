// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.mutant;

import static io.quorate.sim.mutant.SourceMutant.named;

import io.quorate.core.recovery.ForcedRecovery;
import io.quorate.raft.scenario.RaftScenariosTest;
import io.quorate.raft.world.RaftWorlds;
import io.quorate.sim.contract.DisasterRecoveryScenarios;
import io.quorate.sim.mutant.DisasterRecoveryMutants;
import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantSuite;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Checks that random disaster scenarios detect each injected recovery bug. */
final class DisasterRecoveryMutantsTest implements MutantSuite {
  private static @Nullable String disasterSeeds(long seed) {
    return DisasterRecoveryScenarios.run(RaftWorlds.swarm(), seed).failure();
  }

  @Override
  public List<MutantCase> mutants() {
    List<MutantCase> all =
        new ArrayList<>(
            DisasterRecoveryMutants.foundBy(DisasterRecoveryMutantsTest::disasterSeeds));
    all.add(
        named("order survivors by the length of their logs")
            .replace(ForcedRecovery.class, "backend.logEpoch(endingAt(recovered, head))", "0")
            .failsTest(
                RaftScenariosTest.class,
                "deposedLeaderWithLongerLogIsNotChosen",
                "lacks the acknowledged write"));
    return all;
  }
}
