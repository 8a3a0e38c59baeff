// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.mutant;

import io.quorate.raft.world.RaftWorlds;
import io.quorate.sim.Simulation;
import io.quorate.sim.mutant.MembershipMutants;
import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantCase.Worlds;
import io.quorate.sim.mutant.MutantSuite;
import java.time.Duration;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Checks that random fault injection detects the mutants that fail only with a rare message order
 * or with traffic from another group.
 */
final class RaftRandomFaultMutantsTest implements MutantSuite {

  /** Simulates frequent competing elections in a three-node group. */
  static final class ThreeNodeElectionStorm implements LongFunction<@Nullable String> {
    @Override
    public @Nullable String apply(long seed) {
      Simulation storms =
          Simulation.of(RaftWorlds.swarm()).features("none").faults("election").nodes(3);
      return storms.time(Duration.ofSeconds(60)).seed(seed).run().failure();
    }
  }

  /** Simulates replicas of a different group that try to connect to a three-node group. */
  static final class ForeignGroupSimulation implements LongFunction<@Nullable String> {
    @Override
    public @Nullable String apply(long seed) {
      Simulation calls =
          Simulation.of(RaftWorlds.swarm()).features("none").faults("other-group").nodes(3);
      return calls.time(Duration.ofSeconds(20)).seed(seed).run().failure();
    }
  }

  /** Loses synced writes while leader changes truncate the logs. */
  static final class LostDiskWrites implements LongFunction<@Nullable String> {
    @Override
    public @Nullable String apply(long seed) {
      Simulation simulation =
          Simulation.of(RaftWorlds.swarm()).features("none").faults("disk-tail,takeover").nodes(3);
      return simulation.time(Duration.ofSeconds(30)).seed(seed).run().failure();
    }
  }

  @Override
  public List<MutantCase> mutants() {
    return List.of(
        new MutantCase(
            RaftMutants.commitMarkerBelieved(),
            new Worlds(LostDiskWrites.class, 16, 150),
            "is excluded from the quorum"),
        new MutantCase(
            MembershipMutants.groupIdIgnored(),
            new Worlds(ForeignGroupSimulation.class, 1, 50),
            "which belongs to another group"),
        new MutantCase(
            RaftMutants.voteDuringLease(),
            new Worlds(ThreeNodeElectionStorm.class, 18, 150),
            "vote during a lease"));
  }
}
