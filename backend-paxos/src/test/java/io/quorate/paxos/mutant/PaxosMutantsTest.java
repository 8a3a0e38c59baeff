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
import io.quorate.sim.mutant.SourceMutant;
import java.util.List;

/** Checks that a test detects each Paxos mutant. */
final class PaxosMutantsTest implements MutantSuite {
  @Override
  public List<MutantCase> mutants() {
    return List.of(
        story(
            SourceMutant.named("keep the backoff after an election")
                .replace(
                    "io.quorate.paxos.protocol.ElectionTimer",
                    "onElected() {\n    timedOutAttempts = 0;",
                    "onElected() {"),
            DamagedLogScenariosTest.class,
            "damagedLeaderWithoutASuccessorCampaignsPromptly",
            "it leads again"),
        story(
            SourceMutant.named("keep leading without a quorum of the proposed voters")
                .replace("io.quorate.paxos.protocol.Leader", "voters.test(node)", "true"),
            PaxosScenariosTest.class,
            "leaderThatCannotReachTheNewVotersIsReplaced",
            "the other voters commit a write"),
        story(
            SourceMutant.named("rely on a leaving voter to connect the proposed voters")
                .replace("io.quorate.core.quorum.BlockedLeaderDetector", "&& quorumRemains", ""),
            PaxosScenariosTest.class,
            "leavingVoterDoesNotTakeOverIfNoQuorumWouldRemain",
            "the ballot"),
        story(
            SourceMutant.named("ignore a transfer after seeing a higher ballot")
                .replace(
                    "io.quorate.paxos.protocol.Proposer",
                    "startPhase1(true, now, out);",
                    "if (highestSeenBallot <= log.promised()) startPhase1(true, now, out);"),
            LeaseTest.class,
            "takeOverIsValidOnlyForNextBallot",
            "may have been abandoned"),
        story(
            SourceMutant.named("let a transfer outrank a higher ballot")
                .replace("io.quorate.paxos.protocol.Proposer", "overridesLease ? 0 :", ""),
            LeaseTest.class,
            "takeOverIsValidOnlyForNextBallot",
            "may have a lease"),
        story(
            SourceMutant.named("let a damaged leader campaign before the others")
                .replace("io.quorate.paxos.protocol.PaxosReplica", "timer.yieldElection(now);", ""),
            PaxosScenariosTest.class,
            "leaderThatCannotHearTheIntactCopyIsReplaced",
            "a new leader"),
        story(
            PaxosMutants.followerRepairIgnored(),
            DamagedLogScenariosTest.class,
            "leaderWithUnrepairableEntryTransfersLeadership",
            "the new member has caught up"),
        story(
            MembershipMutants.laggingVoterIgnored(),
            PaxosScenariosTest.class,
            "slowFollowerLagStaysBounded",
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
            "rejectsAcceptBelowPromisedBallot",
            ""),
        story(PaxosMutants.promiseNotWritten(), PromiseTest.class, "promiseSurvivesRestart", ""),
        story(
            PaxosMutants.bufferedVotesLost(),
            AcceptTest.class,
            "reportsBufferedVoteAfterRestart",
            ""),
        story(
            PaxosMutants.ballotForTwo(), PromiseTest.class, "promisesBallotToOnlyOneProposer", ""),
        story(PaxosMutants.anyValue(), ProposerTest.class, "proposesValueWithHighestBallot", ""),
        story(
            PaxosMutants.ballotsAddedUp(),
            LeaderTest.class,
            "doesNotCombineVotesFromDifferentBallots",
            ""),
        story(
            PaxosMutants.fetchWithoutProgress(),
            ProposerTest.class,
            "repeatedFetchResponseCausesNoFurtherFetch",
            "further requests"),
        story(
            PaxosMutants.damagedLeaderStays(),
            ProposerTest.class,
            "leaderStepsDownIfNoAcceptorRepairsAnUndecidedEntry",
            "the role of the blocked leader"),
        story(
            PaxosMutants.learnersNotAsked(),
            DamagedLogScenariosTest.class,
            "repairsVotersFromALearner",
            "the repaired voters"),
        story(PaxosMutants.gapLeft(), ProposerTest.class, "fillsGapWithNoOp", ""),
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
            "promiseFromOtherAcceptorDoesNotCommitFetchedEntries",
            "not the decided value"),
        story(
            PaxosMutants.repeatedPromiseCounted(),
            ProposerTest.class,
            "duplicatePromiseDoesNotCommitFetchedEntries",
            "before it learned"),
        story(
            PaxosMutants.stalePromiseCounted(),
            StalePromiseTest.class,
            "lostPromiseDoesNotCountForLaterAttempt",
            "without the committed"),
        story(
            PaxosMutants.predecessorNotLoaded(),
            ProposerTest.class,
            "loadsPredecessorToReplaceCorruptValue",
            "the read of slot 1"),
        story(
            PaxosMutants.abortedBallotKept(),
            ProposerTest.class,
            "loadsPredecessorToReplaceCorruptValue",
            "the owner of the aborted ballot"),
        story(
            PaxosMutants.oldAttemptRevived(),
            ProposerTest.class,
            "discardsStaleValueAfterGap",
            "stale value after the gap"),
        story(
            PaxosMutants.lostTruncationTrusted(),
            LostTruncationTest.class,
            "doesNotAcknowledgeOrCommitRevertedEntry",
            "the replaced entry"),
        story(
            PaxosMutants.commitMarkerTrusted(),
            LostTruncationTest.class,
            "overwritesRevertedEntryBelowCommitMarker",
            "the leader's log"),
        story(
            PaxosMutants.replacedEntrySupplied(),
            LostTruncationTest.class,
            "doesNotSendRevertedEntryToProposer",
            "n2 considers"),
        story(
            PaxosMutants.voteUnderstated(),
            AcceptTest.class,
            "reportsGapFillingEntryInAcknowledgedBallot",
            "ballot 4"),
        story(
            PaxosMutants.renewalDroppedAtCommit(),
            AcceptTest.class,
            "voteKeepsBallotAfterCommitMarkerLoss",
            ""),
        story(
            PaxosMutants.renewalDroppedAtSnapshot(),
            AcceptTest.class,
            "voteKeepsBallotAfterSnapshotReplacesCorruptEntry",
            ""),
        story(
            PaxosMutants.snapshotVotersNotAsked(),
            ProposerTest.class,
            "preparesVotersOfSnapshotReceivedInPhase1",
            "no longer a voter"),
        story(
            PaxosMutants.deposedLeaderFollowed(),
            ProposerTest.class,
            "rejectsDeposedLeaderAfterLearningLaterCommit",
            "slots that n2 never proposed"),
        story(
            PaxosMutants.joiningMemberNotAsked(),
            PromiseTest.class,
            "recoveryQueriesJoiningMember",
            "n4 may hold"),
        story(
            PaxosMutants.removedAcceptorBlocksElection(),
            PromiseTest.class,
            "removedAcceptorPromisesAProposerThatLacksOnlyItsCommitMarker",
            "no other replica can lead"),
        story(
            PaxosMutants.abandonedBallotNotReported(),
            ProposerTest.class,
            "reportsAbandonedBallotToRecoveringReplica",
            ""),
        story(
            PaxosMutants.attemptIgnored(),
            StalePromiseTest.class,
            "lostPromiseDoesNotElectRestartedProposer",
            "without the committed"),
        story(
            PaxosMutants.attemptIgnored(),
            StalePromiseTest.class,
            "lostPromiseDoesNotElectProposerAfterDiskLoss",
            "without the committed"),
        story(
            PaxosMutants.earlierFetchLearned(),
            ProposerTest.class,
            "doesNotCommitEntriesFetchedForEarlierAttempt",
            "earlier attempt"),
        story(
            PaxosMutants.peersQueriedOnce(),
            TwoLostDisksTest.class,
            "recoveryFindsBallotKnownToOnlyOnePeer",
            "does not hold"),
        story(
            PaxosMutants.duplicateResponseCounted(),
            PromiseTest.class,
            "duplicateReplyDoesNotCountForSecondRound",
            "only once"),
        story(
            PaxosMutants.backOffForgotten(),
            SlowElectionTest.class,
            "competingProposersElectALeaderOverSlowLinks",
            "a leader is elected"),
        story(
            PaxosMutants.outdatedBallotNotRetried(),
            ProposerTest.class,
            "laterAttemptRetriesOnceWithoutWaiting",
            "outdated ballot"),
        story(
            PaxosMutants.retriedAfterSilence(),
            ProposerTest.class,
            "proposerWaitsForALeaderAfterAPartition",
            "FOLLOWER"),
        story(
            PaxosMutants.nonVoterLeads(),
            ProposerTest.class,
            "removedProposerDoesNotBecomeLeader",
            "recovered without n1"),
        story(PaxosMutants.leaseKept(), LeaseTest.class, "leadershipTransferEndsLease", ""),
        story(
            PaxosMutants.leaseForgotten(),
            LeaseTest.class,
            "restartedAcceptorWaitsForLeaseExpiry",
            ""),
        story(
            PaxosMutants.leaseEndedByLatePrepare(),
            LeaseTest.class,
            "latePrepareOfLeaderDoesNotEndLease",
            ""),
        story(
            MembershipMutants.learnersVote(),
            PaxosScenariosTest.class,
            "learnersHaveNoVote",
            "only one of three voters has the entry"));
  }
}
