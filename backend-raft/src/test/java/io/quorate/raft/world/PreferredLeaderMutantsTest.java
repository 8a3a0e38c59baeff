// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.world;

import static io.quorate.sim.mutant.SourceMutant.named;

import io.quorate.raft.scenario.RaftScenariosTest;
import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantSuite;
import java.util.List;

/** Checks that the preferred leader scenarios detect bugs that make leadership flap. */
final class PreferredLeaderMutantsTest implements MutantSuite {
  @Override
  public List<MutantCase> mutants() {
    return List.of(
        named("transfer leadership without a backoff")
            .replace("PreferredLeaderTracker", "DOUBLINGS_MAX = 6", "DOUBLINGS_MAX = 0")
            .failsTest(
                RaftScenariosTest.class,
                "aPreferredLeaderThatKeepsCrashingIsTriedLessOften",
                "number of times the crashing replica became leader"),
        named("transfer leadership to a lagging member")
            .replace("PreferredLeaderTracker", "slot >= streak.commitSlot", "true")
            .failsTest(
                RaftScenariosTest.class,
                "aPreferredMemberWithAStalledDiskDoesNotDelayWrites",
                "without a pause"),
        named("compare two ranks instead of the whole ranking")
            .replace(
                "LeaderBalancer",
                "offer.fingerprint() == preference.fingerprint()",
                "outranks(from, self)")
            .failsTest(
                RaftScenariosTest.class,
                "conflictingPreferencesCauseNoTransfer",
                "number of elections"));
  }
}
