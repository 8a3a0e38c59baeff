// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.mutant.MembershipMutants;
import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.OutboxMutants;
import io.quorate.sim.mutant.RuntimeMutants;
import io.quorate.sim.mutant.SourceMutant;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The mutants that the same tests must detect with each of Raft, VSR and Paxos. */
public final class QuorumMutants {
  private QuorumMutants() {}

  /** Returns these mutants, followed by a backend's own. */
  public static List<MutantCase> with(
      SimBackend backend, Class<? extends QuorumContract> scenarios, List<MutantCase> own) {
    return Stream.of(foundByScenarios(scenarios), foundByDisasters(disasters(backend)), own)
        .flatMap(List::stream)
        .toList();
  }

  /** Returns a function that runs random restores and forced recoveries with a seed. */
  public static LongFunction<@Nullable String> disasters(SimBackend backend) {
    return seed -> DisasterRecoveryScenarios.run(backend, seed).failure();
  }

  private static List<MutantCase> foundByScenarios(Class<?> test) {
    return List.of(
        RuntimeMutants.ownClockTrusted()
            .failsTest(
                test, "aLeaderThatStartedTwoDaysAheadKeepsTheTime", "ahead of the true time"),
        MembershipMutants.removedReplicaKeepsRunning()
            .failsTest(test, "removedReplicaCausesNoElection", "the removed replica stops"),
        OutboxMutants.effectsRunBeforeCatchUp()
            .failsTest(test, "aLeaderThatCannotProveItAttemptsNothing", "expected: 1L"),
        RuntimeMutants.clockBeforeQueues()
            .failsTest(test, "leaderPausedMidTurnServesNoStaleLeaseRead", "stale read"),
        RuntimeMutants.wallClockTrusted()
            .failsTest(test, "forwardClockStepExpiresNoLiveSession", "did not succeed"),
        RuntimeMutants.fullLeaderStays()
            .failsTest(test, "aFullLeaderHandsOver", "a new leader replaces"),
        RuntimeMutants.handshakeUnchecked().failsTest(test, "excludesMemberWithOutdatedDisk", ""),
        MembershipMutants.laggingVoterIgnored()
            .failsTest(test, "slowFollowerLagStaysBounded", "lag of the slower follower"),
        MembershipMutants.learnersVote()
            .failsTest(test, "learnersHaveNoVote", "only one of three voters has the entry"));
  }

  private static List<MutantCase> foundByDisasters(LongFunction<@Nullable String> seeds) {
    return List.of(
        SourceMutant.named("do not advance the index in a forced recovery")
            .replace("ForcedRecovery", "head.hash(), floor + 1,", "head.hash(), head.nextIndex(),")
            .failsSeeds(seeds, 1, 40, "index"),
        SourceMutant.named("do not advance the epoch in a forced recovery")
            .replace(
                "ForcedRecovery",
                "endingAt(recovered, end), floor)",
                "endingAt(recovered, end), 0)")
            .failsSeeds(seeds, 1, 40, "decreased from"),
        SourceMutant.named("keep the sessions of entries that may have been replaced")
            .replace("ForcedRecovery", "if (!sessions.isEmpty())", "if (false)")
            .failsSeeds(seeds, 1, 40, "was assigned to both"),
        SourceMutant.named("derive the index floor from the data instead of the clock")
            .replace(
                "RecoveryStartPosition",
                "long clock = nowSecond + lead;",
                "long clock = nowSecond; if (clock > writtenSecond) { return"
                    + " (Math.max(epoch, index) / PER_SECOND + clock - writtenSecond + 3600)"
                    + " * PER_SECOND; }")
            .failsSeeds(seeds, 1, 40, "decreased from"),
        SourceMutant.named("trust a clock that is behind")
            .replace("RecoveryStartPosition", "if (clock > reached)", "if (true)")
            .failsSeeds(seeds, 1, 40, ""),
        SourceMutant.named("let a watch continue across a forced recovery")
            .replace("Applier", "events.markGap(entry.firstIndex() - 1);", "")
            .failsSeeds(seeds, 1, 40, "expected the watch to fail"));
  }
}
