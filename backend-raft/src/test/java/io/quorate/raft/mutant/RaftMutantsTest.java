// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.mutant;

import static io.quorate.sim.mutant.MutantCase.story;

import io.quorate.raft.protocol.CommitMarkerRestartTest;
import io.quorate.raft.protocol.ElectionTest;
import io.quorate.raft.protocol.LeaseVoteTest;
import io.quorate.raft.protocol.MemberChangeTest;
import io.quorate.raft.protocol.ReadTest;
import io.quorate.raft.protocol.RepairTest;
import io.quorate.raft.protocol.RestartTest;
import io.quorate.raft.protocol.SnapshotTest;
import io.quorate.raft.scenario.DamagedLogScenariosTest;
import io.quorate.raft.scenario.LostVoteTest;
import io.quorate.raft.scenario.RaftScenariosTest;
import io.quorate.raft.scenario.StaleDiskScenariosTest;
import io.quorate.raft.scenario.TwoLostDisksTest;
import io.quorate.sim.mutant.MembershipMutants;
import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantCase.Worlds;
import io.quorate.sim.mutant.MutantSuite;
import io.quorate.sim.mutant.OutboxMutants;
import io.quorate.sim.mutant.SourceMutant;
import java.util.List;

/** Checks that a test or the simulator detects each Raft mutant. */
final class RaftMutantsTest implements MutantSuite {
  @Override
  public List<MutantCase> mutants() {
    return List.of(
        story(
            RaftMutants.followerRepairIgnored(),
            DamagedLogScenariosTest.class,
            "leaderWithUnrepairableEntryTransfersLeadership",
            "the new member has caught up"),
        story(
            MembershipMutants.laggingVoterIgnored(),
            RaftScenariosTest.class,
            "slowFollowerLagStaysBounded",
            "lag of the slower follower"),
        story(
            MembershipMutants.compactPastSentSnapshot(),
            SnapshotTest.class,
            "retainsLogAfterSentSnapshot",
            "first retained slot"),
        story(
            SourceMutant.named("finish the transfer of an outdated snapshot")
                .replace(
                    "io.quorate.raft.protocol.replication.Replicator",
                    "sending.slot() < log.base().slot()",
                    "false"),
            SnapshotTest.class,
            "replacesTransferOfOutdatedSnapshot",
            "chunks read after the compaction"),
        story(
            MembershipMutants.snapshotMembersIgnored(),
            RepairTest.class,
            "snapshotRestoresCorruptConfiguration",
            "members after the snapshot"),
        member(
            MembershipMutants.learnersVote(),
            "learnersHaveNoVote",
            "only one of three voters has the entry"),
        member(
            MembershipMutants.removedReplicaKeepsRunning(),
            "whoWasRemovedDisturbsNobody",
            "the removed replica stops"),
        member(
            RaftMutants.oldVotersNotAsked(),
            "nothingIsDecidedWithoutTheOldVoters",
            "without a quorum of the old voters"),
        member(
            RaftMutants.newVotersNotAsked(),
            "nothingIsDecidedWithoutTheNewVoters",
            "without a quorum of the new voters"),
        member(
            RaftMutants.configuredAtApply(),
            "aRestartBringsNoOldVotersBack",
            "is not durable on a quorum of n1, n3, n4"),
        story(
            RaftMutants.votersUnread(),
            RepairTest.class,
            "doesNotCampaignWithCorruptConfiguration",
            "PreVote"),
        story(
            RaftMutants.timeoutBeforeOwnVote(),
            ElectionTest.class,
            "electionTimerRestartsAfterVoteIsDurable",
            "remaining election timeout"),
        story(
            RaftMutants.voteDuringLease(),
            LeaseVoteTest.class,
            "rejectsVoteDuringLeaseAfterTermAdvances",
            "a vote during the lease"),
        story(
            RaftMutants.changedBeforeFirstEntry(),
            MemberChangeTest.class,
            "membershipChangeWaitsForCommitInCurrentTerm",
            "OVERLOADED"),
        story(
            MembershipMutants.twoChangesAtOnce(),
            MemberChangeTest.class,
            "allowsOneMembershipChangeAtATime",
            "OVERLOADED"),
        story(
            RaftMutants.removedReplicaRaisesTerm(),
            MemberChangeTest.class,
            "removedReplicaCannotRaiseTerm",
            ""),
        story(
            OutboxMutants.effectsRunBeforeCatchUp(),
            RaftScenariosTest.class,
            "aLeaderThatCannotProveItAttemptsNothing",
            "expected: 1L"),
        story(
            OutboxMutants.timersByWallClock(),
            RaftScenariosTest.class,
            "aTimerFiresInAnIdleGroupWhereverClocksAreSet",
            "expected: 1L"),
        swarm(OutboxMutants.effectsRunOnFollower(), 2),
        swarm(OutboxMutants.acknowledgedFirst(), 1),
        swarm(OutboxMutants.newKeyPerRetry(), 2),
        swarm(OutboxMutants.timersNotSaved(), 3),
        swarm(OutboxMutants.effectsNotSaved(), 2),
        story(
            RaftMutants.clockBeforeQueues(),
            RaftScenariosTest.class,
            "leaderPausedMidTurnServesNoStaleLeaseRead",
            "stale read"),
        story(
            RaftMutants.wallClockTrusted(),
            RaftScenariosTest.class,
            "forwardClockStepExpiresNoLiveSession",
            "did not succeed"),
        story(
            RaftMutants.pauseExpiresSessions(),
            RaftScenariosTest.class,
            "pausedSingleReplicaExpiresNoLiveSession",
            "did not succeed"),
        story(
            RaftMutants.recoveryForgotten(),
            RaftScenariosTest.class,
            "recoverySurvivesRestartsAfterLostMarker",
            ""),
        story(
            RaftMutants.commitMarkerBelieved(),
            DamagedLogScenariosTest.class,
            "aLostTruncationIsRepairedFromPeers",
            "is excluded from the quorum"),
        story(
            RaftMutants.commitMarkerBelievedAfterRestart(),
            DamagedLogScenariosTest.class,
            "aLostTruncationIsRepairedFromPeers",
            "is excluded from the quorum"),
        story(
            RaftMutants.echoFromBeforeRestart(),
            ReadTest.class,
            "measuresStalenessFromLastQuorumConfirmation",
            "stale reads"),
        story(
            RaftMutants.lostDiskEchoesRounds(),
            LostVoteTest.class,
            "wipedVoterDoesNotConfirmReadOfDeposedLeader",
            "stale read"),
        story(
            RaftMutants.lostDiskCounted(),
            LostVoteTest.class,
            "wipedVoterDoesNotCommitWriteOfDeposedLeader",
            "logs diverge"),
        story(
            RaftMutants.recoveredBeforeCommit(),
            LostVoteTest.class,
            "electingLeavingMemberWithLostVoteLosesNoWrite",
            "without the committed"),
        story(
            RaftMutants.jointConfigurationAwaited(),
            TwoLostDisksTest.class,
            "recoveryDoesNotDeadlockOnJointConfiguration",
            "the change is committed"),
        story(
            RaftMutants.termsAskedOnce(),
            TwoLostDisksTest.class,
            "recoveryFindsTermKnownToOnlyOnePeer",
            "does not hold"),
        story(
            RaftMutants.repeatedTermReplyCounted(),
            RestartTest.class,
            "duplicateReplyDoesNotCountForSecondRound",
            "RECOVERING"),
        story(
            RaftMutants.emptyMatchCountsAsProgress(),
            RestartTest.class,
            "repeatsQueryWhileAppendsKeepFailing",
            "Expected size: 2"),
        story(
            RaftMutants.voteNonceIgnored(),
            LostVoteTest.class,
            "lostVoteDoesNotElectCandidateAfterDiskLoss",
            "without the committed"),
        story(
            RaftMutants.commitsForgotten(),
            CommitMarkerRestartTest.class,
            "doesNotTruncateCommittedEntriesAfterRestart",
            ""),
        swarm(RaftMutants.acknowledgeBeforeSync(), 2),
        swarm(RaftMutants.truncateOnShortAppend(), 3),
        swarm(RaftMutants.twoVotes(), 9),
        swarm(RaftMutants.votesForShorterLogs(), 8),
        swarm(RaftMutants.previousUnchecked(), 240),
        swarm(RaftMutants.conflictsKept(), 8),
        swarm(RaftMutants.commitBeyondMessage(), 9),
        swarm(RaftMutants.minorityCommits(), 2),
        swarm(RaftMutants.readBeforeNoop(), 4),
        swarm(RaftMutants.noDedupe(), 3),
        swarm(RaftMutants.boundedWithoutBound(), 2),
        swarm(RaftMutants.localBeforeIndex(), 11),
        swarm(RaftMutants.sessionsLost(), 3),
        story(
            RaftMutants.fullLeaderStays(),
            RaftScenariosTest.class,
            "aFullLeaderHandsOver",
            "a new leader replaces"),
        new MutantCase(
            RaftMutants.releaseBeforeSync(),
            new Worlds(MutantSimulations.CrashDuringSync.class, 7, 1),
            "is not durable on a quorum of n1, n2, n3"),
        takeover(RaftMutants.voteBeforePersist(), 1, "before persisting that state"),
        takeover(RaftMutants.voteNotWritten(), 2, "before persisting that state"),
        takeover(RaftMutants.joinedRound(), 4, "stale read"),
        new MutantCase(
            RaftMutants.oldTermsCounted(),
            new Worlds(MutantSimulations.FigureEight.class, 7, 70),
            "without the committed"),
        new MutantCase(
            RaftMutants.readWithoutRound(),
            new Worlds(MutantSimulations.IsolatedLeader.class, 1, 4),
            "stale read"),
        new MutantCase(
            RaftMutants.leaseKeptAcrossTransfer(),
            new Worlds(MutantSimulations.LeadershipTransfers.class, 20, 60),
            "stale read"),
        MutantCase.story(
            RaftMutants.handshakeUnchecked(),
            StaleDiskScenariosTest.class,
            "excludesMemberWithOutdatedDisk",
            ""),
        new MutantCase(
            RaftMutants.corruptEntryDiscarded(),
            new Worlds(MutantSimulations.TwoCorruptCopies.class, 3, 1),
            "discards the committed"));
  }

  private static MutantCase member(SourceMutant mutant, String test, String found) {
    return story(mutant, RaftScenariosTest.class, test, found);
  }

  private static MutantCase takeover(SourceMutant mutant, long seed, String found) {
    return new MutantCase(mutant, new Worlds(MutantSimulations.LeaderChurn.class, seed, 20), found);
  }

  private static MutantCase swarm(SourceMutant mutant, long seed) {
    return new MutantCase(mutant, new Worlds(MutantSimulations.RandomFaults.class, seed, 15), "");
  }
}
