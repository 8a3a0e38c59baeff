// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.world;

import io.quorate.raft.scenario.RaftScenariosTest;
import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantSuite;
import io.quorate.sim.mutant.SourceMutant;
import java.util.List;

/** Checks that the preferred leader scenarios detect bugs that make leadership flap. */
final class PreferredLeaderMutantsTest implements MutantSuite {
  private static final String TRACKER = "io.quorate.core.balance.PreferredLeaderTracker";
  private static final String BALANCER = "io.quorate.core.runtime.loop.LeaderBalancer";

  @Override
  public List<MutantCase> mutants() {
    return List.of(
        MutantCase.story(
            SourceMutant.named("transfer leadership without a backoff")
                .replace(TRACKER, "DOUBLINGS_MAX = 6", "DOUBLINGS_MAX = 0"),
            RaftScenariosTest.class,
            "aPreferredLeaderThatKeepsCrashingIsTriedLessOften",
            "number of times the crashing replica became leader"),
        MutantCase.story(
            SourceMutant.named("transfer leadership to a lagging member")
                .replace(TRACKER, "slot >= streak.commitSlot", "true"),
            RaftScenariosTest.class,
            "aPreferredMemberWithAStalledDiskDoesNotDelayWrites",
            "without a pause"),
        MutantCase.story(
            SourceMutant.named("compare two ranks instead of the whole ranking")
                .replace(
                    BALANCER,
                    "offer.fingerprint() == preference.fingerprint()",
                    "outranks(from, self)"),
            RaftScenariosTest.class,
            "conflictingPreferencesCauseNoTransfer",
            "number of elections"));
  }
}
