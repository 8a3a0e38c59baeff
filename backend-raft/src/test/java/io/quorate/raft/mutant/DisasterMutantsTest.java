// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.mutant;

import io.quorate.raft.world.RaftWorlds;
import io.quorate.sim.contract.DisasterSimulation;
import io.quorate.sim.mutant.DisasterMutants;
import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantSuite;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;

/** Checks that random disaster scenarios detect each injected recovery bug. */
@Tag("full")
final class DisasterMutantsTest implements MutantSuite {

  static final class DisasterSeeds implements LongFunction<@Nullable String> {
    @Override
    public @Nullable String apply(long seed) {
      return DisasterSimulation.run(RaftWorlds.swarm(), null, seed).failure();
    }
  }

  @Override
  public List<MutantCase> mutants() {
    return DisasterMutants.foundBy(DisasterSeeds.class);
  }
}
