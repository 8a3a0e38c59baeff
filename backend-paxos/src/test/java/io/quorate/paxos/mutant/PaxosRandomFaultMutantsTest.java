// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.mutant;

import io.quorate.paxos.world.PaxosWorlds;
import io.quorate.sim.Simulation;
import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantCase.Worlds;
import io.quorate.sim.mutant.MutantSuite;
import java.time.Duration;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Checks that simulations with frequent competing elections detect the mutants that fail only with
 * a rare message order.
 */
final class PaxosRandomFaultMutantsTest implements MutantSuite {

  /** Simulates frequent competing elections in a three-node group. */
  static final class ThreeNodeElectionStorm implements LongFunction<@Nullable String> {
    @Override
    public @Nullable String apply(long seed) {
      Simulation storms =
          Simulation.of(PaxosWorlds.swarm()).features("none").faults("election").nodes(3);
      return storms.time(Duration.ofSeconds(60)).seed(seed).run().failure();
    }
  }

  /** Simulates frequent competing elections in a five-node group. */
  static final class FiveNodeElectionStorm implements LongFunction<@Nullable String> {
    @Override
    public @Nullable String apply(long seed) {
      Simulation storms =
          Simulation.of(PaxosWorlds.swarm()).features("none").faults("election").nodes(5);
      return storms.time(Duration.ofSeconds(60)).seed(seed).run().failure();
    }
  }

  /** Loses synced writes while leader changes truncate the logs. */
  static final class LostDiskWrites implements LongFunction<@Nullable String> {
    @Override
    public @Nullable String apply(long seed) {
      Simulation simulation =
          Simulation.of(PaxosWorlds.swarm()).features("none").faults("disk-tail,takeover").nodes(3);
      return simulation.time(Duration.ofSeconds(30)).seed(seed).run().failure();
    }
  }

  @Override
  public List<MutantCase> mutants() {
    return List.of(
        new MutantCase(
            PaxosMutants.lostTruncationTrusted(),
            new Worlds(LostDiskWrites.class, 6, 150),
            "committed"),
        new MutantCase(
            PaxosMutants.fetchedVotesLearned(),
            new Worlds(FiveNodeElectionStorm.class, 1, 100),
            "values were committed without being chosen"),
        new MutantCase(
            PaxosMutants.stalePromiseCounted(),
            new Worlds(ThreeNodeElectionStorm.class, 1, 150),
            ""));
  }
}
