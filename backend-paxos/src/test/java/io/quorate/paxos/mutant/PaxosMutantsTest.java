// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.mutant;

import static io.quorate.sim.mutant.MutantCase.story;

import io.quorate.paxos.protocol.AcceptTest;
import io.quorate.paxos.protocol.CompactionTest;
import io.quorate.paxos.protocol.DecideTest;
import io.quorate.paxos.protocol.LeaseTest;
import io.quorate.paxos.protocol.LostTruncationTest;
import io.quorate.paxos.protocol.PromiseTest;
import io.quorate.paxos.protocol.ProposeTest;
import io.quorate.paxos.story.DamagedLogStoriesTest;
import io.quorate.paxos.story.PaxosScenariosTest;
import io.quorate.paxos.story.SlowElectionTest;
import io.quorate.paxos.story.StalePromiseTest;
import io.quorate.paxos.story.TwoLostDisksTest;
import io.quorate.sim.mutant.MemberMutants;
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
            PaxosMutants.onlyOwnNeeds(),
            DamagedLogStoriesTest.class,
            "aLeaderThatCannotFeedLetsAnotherLead",
            "the new member has caught up"),
        story(
            MemberMutants.cutBehindSentSnapshot(),
            CompactionTest.class,
            "theLogBehindASentSnapshotIsKept",
            "first retained slot"),
        story(
            MemberMutants.snapshotNamesNobody(),
            AcceptTest.class,
            "aSnapshotNamesTheMembersOfADamagedEntry",
            "members after the snapshot"),
        story(
            PaxosMutants.acceptBelowPromise(),
            AcceptTest.class,
            "nothingIsAcceptedBelowThePromise",
            ""),
        story(
            PaxosMutants.promiseNotWritten(), PromiseTest.class, "aPromiseIsKeptAfterARestart", ""),
        story(
            PaxosMutants.aheadForgotten(),
            AcceptTest.class,
            "whatIsAcceptedBesideAnOlderValueIsToldAfterARestart",
            ""),
        story(PaxosMutants.ballotForTwo(), PromiseTest.class, "aBallotIsPromisedToOneProposer", ""),
        story(
            PaxosMutants.anyValue(), ProposeTest.class, "theValueOfTheHighestBallotIsProposed", ""),
        story(
            PaxosMutants.ballotsAddedUp(),
            DecideTest.class,
            "acceptancesOfDifferentBallotsDoNotAddUp",
            ""),
        story(PaxosMutants.gapLeft(), ProposeTest.class, "aGapIsFilledWithANoOp", ""),
        story(
            PaxosMutants.appliedOutOfOrder(),
            DecideTest.class,
            "slotsAreDecidedInAnyOrderAndAppliedInOrder",
            "the first slot is undecided"),
        story(
            PaxosMutants.quorumsApart(),
            ProposeTest.class,
            "theFewerDecideTheMoreMustPromise",
            "three of five promises"),
        story(
            PaxosMutants.learnedUnseen(),
            AcceptTest.class,
            "whatAnEarlierLeaderProposedIsNotLearnedFromALaterOne",
            ""),
        story(
            PaxosMutants.forgetfulPromise(),
            PromiseTest.class,
            "whoHasForgottenWhatItAcceptedPromisesNothing",
            ""),
        story(
            PaxosMutants.votersNotAsked(),
            ProposeTest.class,
            "votersThatAValueNamesAreAskedToo",
            ""),
        story(
            PaxosMutants.damageDenied(),
            ProposeTest.class,
            "aDamagedValueIsGivenUpOnceNoQuorumCanHaveHadIt",
            "n3 may have a copy"),
        story(
            PaxosMutants.ownDiskNotAwaited(),
            DecideTest.class,
            "itsOwnAcceptanceCountsOnceItIsDurable",
            ""),
        story(
            PaxosMutants.membersBeyondGap(),
            DecideTest.class,
            "nobodyLeavesWithTheSecondCopyOfASlot",
            "only n1"),
        story(
            PaxosMutants.oldVotersAwaited(),
            PaxosScenariosTest.class,
            "theNewVotersNeedNoOldOne",
            ""),
        story(
            PaxosMutants.refusedBallotUnheard(),
            ProposeTest.class,
            "whoRefusesALaggardAsksAboveItsBallot",
            "must exceed"),
        story(
            PaxosMutants.fetchedVotesLearned(),
            ProposeTest.class,
            "fetchedVotesAreNotDecidedByAnotherAcceptorsPromise",
            "not the decided value"),
        story(
            PaxosMutants.repeatedPromiseCounted(),
            ProposeTest.class,
            "fetchedVotesAreNotDecidedByARepeatedPromise",
            "before it learned"),
        story(
            PaxosMutants.stalePromiseCounted(),
            StalePromiseTest.class,
            "aPromiseFromALostDiskDoesNotElectALaterAttempt",
            "without the committed"),
        story(
            PaxosMutants.predecessorNotLoaded(),
            ProposeTest.class,
            "aDamagedValueIsReplacedBehindAnEntryThatIsOnlyOnDisk",
            "the read of slot 1"),
        story(
            PaxosMutants.oldAttemptRevived(),
            ProposeTest.class,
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
            ProposeTest.class,
            "votersOfASnapshotThatArrivesDuringPhaseOneAreAsked",
            "no longer a voter"),
        story(
            PaxosMutants.deposedLeaderFollowed(),
            ProposeTest.class,
            "aDeposedLeaderIsRefusedAfterALaterCommitWasLearned",
            "never proposed"),
        story(
            PaxosMutants.joiningMemberNotAsked(),
            PromiseTest.class,
            "aJoiningMemberIsAskedForItsBallotToo",
            "n4 may hold"),
        story(
            PaxosMutants.abandonedBallotNotReported(),
            ProposeTest.class,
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
            ProposeTest.class,
            "votesFetchedForAnEarlierAttemptAreNotDecided",
            "earlier attempt"),
        story(
            PaxosMutants.recalledOnce(),
            TwoLostDisksTest.class,
            "aBallotThatOnlyOneSurvivorRemembersIsNotMissed",
            "does not hold"),
        story(
            PaxosMutants.repeatedRecollectionCounted(),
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
            ProposeTest.class,
            "aProposerThatFindsItsOwnRemovalDoesNotLead",
            "recovered without n1"),
        story(PaxosMutants.leaseKept(), LeaseTest.class, "aHandoverEndsTheLease", ""),
        story(PaxosMutants.leaseForgotten(), LeaseTest.class, "aRestartCountsAsASignOfLife", ""),
        story(
            MemberMutants.learnersVote(),
            PaxosScenariosTest.class,
            "learnersHaveNoVote",
            "only one of three voters has the entry"));
  }
}
