// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.testkit;

import static io.quorate.sim.mutant.SourceMutant.named;

import io.quorate.sim.Simulation;
import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantSuite;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Checks that the simulator detects a group that relies on a replica which cannot serve. */
class ServingMutantsTest implements MutantSuite {
  private static final String NO_PROGRESS = "no progress within 30 s despite a healthy quorum";

  /** Runs without other faults. Consecutive seeds use different backends. */
  private static @Nullable String simulate(long seed) {
    return Simulation.of(List.of("s3", "raft", "vsr", "paxos").get((int) (seed % 4)))
        .seed(seed)
        .time(Duration.ofSeconds(1))
        .features("restores")
        .faults("none")
        .run()
        .failure();
  }

  @Override
  public List<MutantCase> mutants() {
    return List.of(
        named("promote a member that has only stored the log")
            .replace("MembershipChangeDriver", "leader.servesAt(node, slot)", "true")
            .failsSeeds(ServingMutantsTest::simulate, 1, 200, NO_PROGRESS),
        named("take a replica that restores a snapshot for one that can serve")
            .replace("ApplyActors", "shared.tasks.isRestoring()", "false")
            // Otherwise it would count as lagging three seconds later.
            .replace("ApplyActors", "shared.lag.isLagging()", "false")
            .failsSeeds(ServingMutantsTest::simulate, 1, 200, NO_PROGRESS),
        named("keep a leader that cannot serve")
            .replace("ServingMonitor", "handOverIfBetter(from, report, core, now, out);", "")
            .failsSeeds(ServingMutantsTest::simulate, 1, 200, NO_PROGRESS));
  }
}
