// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.mutant;

import static io.quorate.sim.mutant.MutantCase.story;

import io.quorate.paxos.protocol.AcceptTest;
import io.quorate.paxos.protocol.LeaderTest;
import io.quorate.paxos.protocol.LeaseTest;
import io.quorate.paxos.protocol.LostTruncationTest;
import io.quorate.paxos.protocol.PaxosLogCompactorTest;
import io.quorate.paxos.protocol.PromiseTest;
import io.quorate.paxos.protocol.ProposerTest;
import io.quorate.paxos.scenario.DamagedLogScenariosTest;
import io.quorate.paxos.scenario.PaxosScenariosTest;
import io.quorate.paxos.scenario.SlowElectionTest;
import io.quorate.paxos.scenario.StalePromiseTest;
import io.quorate.paxos.scenario.TwoLostDisksTest;
import io.quorate.sim.mutant.MembershipMutants;
import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantSuite;
import java.util.List;
import org.junit.jupiter.api.Tag;

/** Checks that a test detects each Paxos mutant. */
@Tag("full")
final class PaxosMutantsTest implements MutantSuite {
  @Override
  public List<MutantCase> mutants() {
    return List.of(
        story(
            PaxosMutants.followerRepairIgnored(),
            DamagedLogScenariosTest.class,
            "leaderWithUnrepairableEntryTransfersLeadership",
            "the new member has caught up"),
        story(
            MembershipMutants.laggingVoterIgnored(),
            PaxosScenariosTest.class,
            "slowerFollowerStaysOnTheLog",
            "lag of the slower follower"),
        story(
            MembershipMutants.compactPastSentSnapshot(),
            PaxosLogCompactorTest.class,
            "retainsLogAfterSentSnapshot",
            "first retained slot"),
        story(
            MembershipMutants.snapshotMembersIgnored(),
            AcceptTest.class,
            "snapshotRestoresCorruptConfiguration",
            "members after the snapshot"),
        story(
            PaxosMutants.acceptBelowPromise(),
            AcceptTest.class,
            "nothingIsAcceptedBelowThePromise",
            ""),
        story(
            PaxosMutants.promiseNotWritten(), PromiseTest.class, "aPromiseIsKeptAfterARestart", ""),
        story(
            PaxosMutants.bufferedVotesLost(),
            AcceptTest.class,
            "reportsBufferedVoteAfterRestart",
            ""),
        story(PaxosMutants.ballotForTwo(), PromiseTest.class, "aBallotIsPromisedToOneProposer", ""),
        story(
            PaxosMutants.anyValue(),
            ProposerTest.class,
            "theValueOfTheHighestBallotIsProposed",
            ""),
        story(
            PaxosMutants.ballotsAddedUp(),
            LeaderTest.class,
            "acceptancesOfDifferentBallotsDoNotAddUp",
            ""),
        story(PaxosMutants.gapLeft(), ProposerTest.class, "aGapIsFilledWithANoOp", ""),
        story(
            PaxosMutants.appliedOutOfOrder(),
            LeaderTest.class,
            "slotsAreDecidedInAnyOrderAndAppliedInOrder",
            "the first slot is undecided"),
        story(
            PaxosMutants.disjointQuorums(),
            ProposerTest.class,
            "smallerAcceptQuorumRequiresMorePromises",
            "three of five promises"),
        story(
            PaxosMutants.otherBallotCommitted(),
            AcceptTest.class,
            "doesNotCommitValueFromEarlierBallot",
            ""),
        story(
            PaxosMutants.promiseWhileRecovering(),
            PromiseTest.class,
            "recoveringAcceptorDoesNotPromise",
            ""),
        story(
            PaxosMutants.votersNotAsked(),
            ProposerTest.class,
            "preparesVotersOfAcceptedConfiguration",
            ""),
        story(
            PaxosMutants.corruptEntryDiscarded(),
            ProposerTest.class,
            "discardsCorruptValueThatNoQuorumAccepted",
            "n3 may have a copy"),
        story(
            PaxosMutants.ownDiskNotAwaited(), LeaderTest.class, "ownVoteCountsOnlyWhenDurable", ""),
        story(
            PaxosMutants.membersBeyondGap(),
            LeaderTest.class,
            "removalWaitsUntilRemainingVotersHaveTheLog",
            "only n1"),
        story(
            PaxosMutants.oldVotersAwaited(),
            PaxosScenariosTest.class,
            "theNewVotersNeedNoOldOne",
            ""),
        story(
            PaxosMutants.rejectedBallotIgnored(),
            ProposerTest.class,
            "exceedsBallotOfRejectedLaggingProposer",
            "must exceed"),
        story(
            PaxosMutants.fetchedVotesLearned(),
            ProposerTest.class,
            "fetchedVotesAreNotDecidedByAnotherAcceptorsPromise",
            "not the decided value"),
        story(
            PaxosMutants.repeatedPromiseCounted(),
            ProposerTest.class,
            "fetchedVotesAreNotDecidedByARepeatedPromise",
            "before it learned"),
        story(
            PaxosMutants.stalePromiseCounted(),
            StalePromiseTest.class,
            "aPromiseFromALostDiskDoesNotElectALaterAttempt",
            "without the committed"),
        story(
            PaxosMutants.predecessorNotLoaded(),
            ProposerTest.class,
            "loadsPredecessorToReplaceCorruptValue",
            "the read of slot 1"),
        story(
            PaxosMutants.oldAttemptRevived(),
            ProposerTest.class,
            "anOldAttemptBeyondAGapIsNotRevived",
            "stale value after the gap"),
        story(
            PaxosMutants.lostTruncationTrusted(),
            LostTruncationTest.class,
            "aReplacedEntryIsNeitherAcknowledgedNorCommitted",
            "the replaced entry"),
        story(
            PaxosMutants.commitMarkerTrusted(),
            LostTruncationTest.class,
            "aReplacedEntryBelowTheCommitMarkerIsReplacedAgain",
            "the leader's log"),
        story(
            PaxosMutants.replacedEntrySupplied(),
            LostTruncationTest.class,
            "aReplacedEntryIsNotSentToAProposer",
            "n2 considers"),
        story(
            PaxosMutants.voteUnderstated(),
            AcceptTest.class,
            "anOlderEntryThatFillsAGapIsReportedInTheAcknowledgedBallot",
            "ballot 4"),
        story(
            PaxosMutants.renewalDroppedAtCommit(),
            AcceptTest.class,
            "aVoteKeepsItsBallotIfTheCommitMarkerIsLost",
            ""),
        story(
            PaxosMutants.renewalDroppedAtSnapshot(),
            AcceptTest.class,
            "aVoteKeepsItsBallotIfASnapshotReplacesADamagedEntry",
            ""),
        story(
            PaxosMutants.snapshotVotersNotAsked(),
            ProposerTest.class,
            "votersOfASnapshotThatArrivesDuringPhaseOneAreAsked",
            "no longer a voter"),
        story(
            PaxosMutants.deposedLeaderFollowed(),
            ProposerTest.class,
            "aDeposedLeaderIsRefusedAfterALaterCommitWasLearned",
            "has not proposed that slot"),
        story(
            PaxosMutants.joiningMemberNotAsked(),
            PromiseTest.class,
            "aJoiningMemberIsAskedForItsBallotToo",
            "n4 may hold"),
        story(
            PaxosMutants.abandonedBallotNotReported(),
            ProposerTest.class,
            "anAbandonedBallotIsReportedToARecoveringReplica",
            ""),
        story(
            PaxosMutants.attemptIgnored(),
            StalePromiseTest.class,
            "aPromiseFromALostDiskDoesNotElectARestartedProposer",
            "without the committed"),
        story(
            PaxosMutants.attemptIgnored(),
            StalePromiseTest.class,
            "aPromiseFromALostDiskDoesNotElectAProposerThatLostItsDisk",
            "without the committed"),
        story(
            PaxosMutants.earlierFetchLearned(),
            ProposerTest.class,
            "votesFetchedForAnEarlierAttemptAreNotDecided",
            "earlier attempt"),
        story(
            PaxosMutants.peersQueriedOnce(),
            TwoLostDisksTest.class,
            "aBallotThatOnlyOneSurvivorRemembersIsNotMissed",
            "does not hold"),
        story(
            PaxosMutants.duplicateResponseCounted(),
            PromiseTest.class,
            "aRepeatedAnswerDoesNotCountAsTheSecondOne",
            "only once"),
        story(
            PaxosMutants.backOffForgotten(),
            SlowElectionTest.class,
            "competingProposersElectALeaderOverSlowLinks",
            "a leader is elected"),
        story(
            PaxosMutants.nonVoterLeads(),
            ProposerTest.class,
            "aProposerThatFindsItsOwnRemovalDoesNotLead",
            "recovered without n1"),
        story(PaxosMutants.leaseKept(), LeaseTest.class, "aHandoverEndsTheLease", ""),
        story(
            PaxosMutants.leaseForgotten(),
            LeaseTest.class,
            "restartedAcceptorWaitsForLeaseExpiry",
            ""),
        story(
            MembershipMutants.learnersVote(),
            PaxosScenariosTest.class,
            "learnersHaveNoVote",
            "only one of three voters has the entry"));
  }
}
