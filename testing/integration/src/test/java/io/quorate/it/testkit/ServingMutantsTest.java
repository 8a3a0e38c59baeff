// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.testkit;

import io.quorate.sim.Simulation;
import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantSuite;
import io.quorate.sim.mutant.SourceMutant;
import java.time.Duration;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Checks that the simulator detects a group that relies on a replica which cannot serve. */
class ServingMutantsTest implements MutantSuite {
  private static final String NO_PROGRESS = "no progress within 30 s despite a healthy quorum";

  /** Runs without other faults. Consecutive seeds use different backends. */
  public static final class Seeds implements LongFunction<@Nullable String> {
    @Override
    public @Nullable String apply(long seed) {
      return Simulation.of(List.of("s3", "raft", "vsr", "paxos").get((int) (seed % 4)))
          .seed(seed)
          .time(Duration.ofSeconds(1))
          .features("restores")
          .faults("none")
          .run()
          .failure();
    }
  }

  @Override
  public List<MutantCase> mutants() {
    return List.of(
        detected(
            SourceMutant.named("promote a member that has only stored the log")
                .replace(
                    "io.quorate.core.quorum.MembershipChangeDriver",
                    "leader.servesAt(node, slot)",
                    "true"),
            1),
        detected(
            SourceMutant.named("take a replica that restores a snapshot for one that can serve")
                .replace(
                    "io.quorate.core.runtime.replica.ApplyActors",
                    "shared.tasks.isRestoring()",
                    "false"),
            1),
        detected(
            SourceMutant.named("keep a leader that cannot serve")
                .replace(
                    "io.quorate.core.runtime.loop.ServingMonitor",
                    "handOverIfBetter(from, report, core, now, out);",
                    ""),
            1));
  }

  private static MutantCase detected(SourceMutant mutant, long firstSeed) {
    return new MutantCase(mutant, new MutantCase.Worlds(Seeds.class, firstSeed, 200), NO_PROGRESS);
  }
}
