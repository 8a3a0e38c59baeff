// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.mutant;

import static io.quorate.sim.mutant.MutantCase.story;

import io.quorate.sim.Simulation;
import io.quorate.sim.mutant.MembershipMutants;
import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantCase.Worlds;
import io.quorate.sim.mutant.MutantSuite;
import io.quorate.sim.mutant.OutboxMutants;
import io.quorate.sim.mutant.SourceMutant;
import io.quorate.vsr.protocol.DiskLossRecoveryTest;
import io.quorate.vsr.protocol.LostTruncationTest;
import io.quorate.vsr.protocol.MemberChangeTest;
import io.quorate.vsr.protocol.OpRepairTest;
import io.quorate.vsr.protocol.ReadTest;
import io.quorate.vsr.protocol.RestartTest;
import io.quorate.vsr.protocol.StateTransferTest;
import io.quorate.vsr.protocol.ViewChangeTest;
import io.quorate.vsr.scenario.CrashAfterRemovalTest;
import io.quorate.vsr.scenario.DamagedLogScenariosTest;
import io.quorate.vsr.scenario.DiskLossDuringReconfigurationTest;
import io.quorate.vsr.scenario.RecoveryScenariosTest;
import io.quorate.vsr.scenario.RemovedPrimaryTest;
import io.quorate.vsr.scenario.ViewChangeScenariosTest;
import io.quorate.vsr.scenario.VsrScenariosTest;
import io.quorate.vsr.world.VsrWorlds;
import java.time.Duration;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Checks that a test or the simulator detects each VSR mutant. */
final class VsrMutantsTest implements MutantSuite {

  /** Runs a random configuration under random faults. */
  static final class RandomFaults implements LongFunction<@Nullable String> {
    private final Simulation simulation =
        Simulation.of(VsrWorlds.swarm()).features("none").time(Duration.ofSeconds(6));

    @Override
    public @Nullable String apply(long seed) {
      return simulation.seed(seed).run().failure();
    }
  }

  /** Forces repeated view changes in a randomly configured group. */
  static final class LeaderChurn implements LongFunction<@Nullable String> {
    private final Simulation simulation =
        Simulation.of(VsrWorlds.swarm())
            .features("none")
            .time(Duration.ofSeconds(60))
            .faults("takeover");

    @Override
    public @Nullable String apply(long seed) {
      return simulation.seed(seed).run().failure();
    }
  }

  /** Runs random faults for the default duration of {@code quorate sim}. */
  static final class LongRandomFaults implements LongFunction<@Nullable String> {
    @Override
    public @Nullable String apply(long seed) {
      Simulation simulation = Simulation.of(VsrWorlds.swarm()).features("none");
      return simulation.time(Duration.ofSeconds(60)).seed(seed).run().failure();
    }
  }

  @Override
  public List<MutantCase> mutants() {
    return List.of(
        new MutantCase(
            VsrMutants.commitMarkerBelieved(),
            new Worlds(LongRandomFaults.class, 242, 150),
            "is excluded from the quorum"),
        story(
            VsrMutants.oldTargetBelieved(),
            LostTruncationTest.class,
            "discardsTargetThatConflictsWithLog",
            "conflicts with the stored log"),
        story(
            VsrMutants.commitMarkerBelieved(),
            DamagedLogScenariosTest.class,
            "aLostTruncationIsRepairedFromPeers",
            "is excluded from the quorum"),
        story(
            VsrMutants.revivedOpsSupplied(),
            LostTruncationTest.class,
            "recoveringPrimarySendsNoOpsInItsOwnView",
            "previously truncated ops"),
        story(
            SourceMutant.named("let a learner wait for the primary of its own view")
                .replace(
                    "io.quorate.vsr.protocol.VsrReplica",
                    "message instanceof Commit && !group.isVoter(self)",
                    "false"),
            MemberChangeTest.class,
            "learnerInALaterViewNotifiesThePrimary",
            "the notification of the primary"),
        story(
            MembershipMutants.laggingVoterIgnored(),
            VsrScenariosTest.class,
            "slowFollowerLagStaysBounded",
            "lag of the slower follower"),
        story(
            MembershipMutants.compactPastSentSnapshot(),
            StateTransferTest.class,
            "retainsLogAfterSentSnapshot",
            "first retained slot"),
        member(
            MembershipMutants.allVotersRemovedAtOnce(),
            "theOnlyVoterIsReplaced",
            "the original voter is removed"),
        story(
            MembershipMutants.snapshotMembersIgnored(),
            OpRepairTest.class,
            "snapshotRestoresCorruptConfiguration",
            "members after the snapshot"),
        story(
            VsrMutants.membersUnread(),
            OpRepairTest.class,
            "doesNotStartViewWithCorruptConfiguration",
            "StartView"),
        member(
            MembershipMutants.learnersVote(),
            "learnersHaveNoVote",
            "only one of three voters has the entry"),
        member(
            MembershipMutants.removedReplicaKeepsRunning(),
            "whoWasRemovedDisturbsNobody",
            "the removed replica stops"),
        member(
            VsrMutants.oldVotersNotAsked(),
            "nothingIsDecidedWithoutTheOldVoters",
            "without a quorum of the old voters"),
        member(
            VsrMutants.newVotersNotAsked(),
            "primaryStaysInItsViewUntilTheNewVotersHaveTheOp",
            "the primary's view"),
        member(
            VsrMutants.preparedBehindOtherVoters(),
            "oldVotersPrepareNoOpsAfterReconfiguration",
            "without the committed"),
        story(
            VsrMutants.changedBeforeInherited(),
            MemberChangeTest.class,
            "reconfigurationWaitsForInheritedOps",
            "OVERLOADED"),
        story(
            OutboxMutants.effectsRunBeforeCatchUp(),
            VsrScenariosTest.class,
            "aLeaderThatCannotProveItAttemptsNothing",
            "expected: 1L"),
        story(
            SourceMutant.named("wait for logs without announcing the view")
                .replace(
                    "io.quorate.vsr.protocol.viewchange.ViewChange", "!isProposingView()", "false"),
            VsrScenariosTest.class,
            "leaderThatCannotHearTheIntactCopyIsReplaced",
            "a new leader"),
        story(
            SourceMutant.named("drop the late replies of a relay")
                .replace(
                    "io.quorate.core.quorum.SuccessorProbe",
                    "lastRelay = relay;",
                    "lastRelay = relay; reached.clear();"),
            VsrScenariosTest.class,
            "probeForASuccessorAcceptsSlowReplies",
            "the primary hands over"),
        story(
            VsrMutants.committedByOldVoters("commit a removal before it is stored"),
            CrashAfterRemovalTest.class,
            "committedRemovalSurvivesACrash",
            "the remaining voter leads"),
        swarm(OutboxMutants.effectsRunOnFollower(), 2),
        swarm(OutboxMutants.timersNotSaved(), 3),
        swarm(OutboxMutants.effectsNotSaved(), 3),
        story(
            VsrMutants.clockBeforeQueues(),
            VsrScenariosTest.class,
            "leaderPausedMidTurnServesNoStaleLeaseRead",
            "stale read"),
        story(
            SourceMutant.named("let the only voter wait for a peer")
                .replace(
                    "io.quorate.core.runtime.replica.Replica",
                    "quorumHolds(components.seat().self()::equals)",
                    "quorumHolds(voter -> false)"),
            VsrScenariosTest.class,
            "onlyVoterDoesNotWaitForAPeerToConnect",
            "the only voter leads"),
        story(
            VsrMutants.promiseForgotten(),
            ReadTest.class,
            "leaseDelaysEnteringLaterView",
            "expected: 1L"),
        story(
            SourceMutant.named("yield a view that a restart can still start")
                .replace(
                    "io.quorate.vsr.protocol.viewchange.ViewChange",
                    "leaseReads && log.lastNormalView() < log.view()",
                    "false"),
            ReadTest.class,
            "forfeitDoesNotEndALaterLease",
            "yields=true"),
        story(
            VsrMutants.wallClockTrusted(),
            VsrScenariosTest.class,
            "forwardClockStepExpiresNoLiveSession",
            "did not succeed"),
        story(
            VsrMutants.fullPrimaryStays(),
            VsrScenariosTest.class,
            "aFullLeaderHandsOver",
            "a new leader replaces"),
        swarm(VsrMutants.commitBeforeQuorum(), 2),
        swarm(VsrMutants.truncateThenFetch(), 2),
        swarm(VsrMutants.acknowledgeBeforeSync(), 2),
        swarm(VsrMutants.noDedupe(), 4),
        takeover(VsrMutants.viewNotWritten(), 1, ""),
        takeover(VsrMutants.normalViewNotWritten(), 2, "before persisting that state"),
        takeover(VsrMutants.joinedRound(), 6, "stale read"),
        story(
            VsrMutants.longestLog(),
            ViewChangeScenariosTest.class,
            "shorterLogFromLaterViewWins",
            "was committed, but leader"),
        story(
            VsrMutants.noCommitNoLog(),
            RecoveryScenariosTest.class,
            "selectsLogOfBackupWithCommitNumberZero",
            "without the committed"),
        story(
            VsrMutants.acknowledgedInAnyView(),
            ViewChangeScenariosTest.class,
            "delayedAckFromEarlierViewDoesNotCommit",
            "is not durable on a quorum of n1, n2, n3"),
        story(
            VsrMutants.offerBeforePersist(),
            ViewChangeScenariosTest.class,
            "staysInNewViewAfterDoViewChangeAndCrash",
            "before persisting that state"),
        story(
            VsrMutants.viewEnteredWithoutQuorum(),
            ViewChangeScenariosTest.class,
            "isolatedReplicaDoesNotDeposePrimary",
            "expected: 1L"),
        story(
            VsrMutants.recoveringVotes(),
            RecoveryScenariosTest.class,
            "excludesReplicaUntilLostOpsAreRecovered",
            "without the committed"),
        story(
            VsrMutants.lostDiskVotes(),
            DiskLossRecoveryTest.class,
            "sendsOnlyRecoveryRequests",
            "Recovery"),
        story(
            VsrMutants.releaseBeforeSync(),
            RecoveryScenariosTest.class,
            "backupCrashDuringSyncSendsNoAck",
            "before persisting that state"),
        story(
            VsrMutants.snapshotEndsRecovery(),
            RestartTest.class,
            "staleSnapshotDoesNotCompleteRecovery",
            "RECOVERING"),
        story(
            VsrMutants.anyAnswerSuffices(),
            DiskLossRecoveryTest.class,
            "requiresQuorumOfResponses",
            "RequestStartView"),
        story(
            VsrMutants.recoveryCountsForgotten(),
            DiskLossRecoveryTest.class,
            "ignoresDoViewChangeFromBeforeDiskLoss",
            "only one valid log"),
        story(
            SourceMutant.named("stay primary without a quorum of the proposed voters")
                .replace("io.quorate.vsr.protocol.Primary", "voters.test(node)", "true"),
            VsrScenariosTest.class,
            "leaderThatCannotReachTheNewVotersIsReplaced",
            "the other voters commit a write"),
        story(
            SourceMutant.named("answer only the pings of the proposed voters")
                .replace(
                    "io.quorate.core.quorum.RequestRouter",
                    "healthy ? from",
                    "healthy && log.configurations().current().has(from) ? from"),
            VsrScenariosTest.class,
            "leaderThatCannotReachTheNewVotersIsReplaced",
            "the other voters commit a write"),
        story(
            SourceMutant.named("multiply the backoff after late heartbeats")
                .replace(
                    "io.quorate.core.quorum.AdaptiveTimeout",
                    "2.0 * limitNanos",
                    "16 * limitNanos"),
            ViewChangeTest.class,
            "lateHeartbeatsDoNotMultiplyTheBackoff",
            "the vote for the next view"),
        story(
            VsrMutants.removedPrimaryStays(),
            RemovedPrimaryTest.class,
            "removedPrimaryServesNoLeaseRead",
            "the removed primary leads"),
        story(
            VsrMutants.appliedConfigurationForgotten(),
            CrashAfterRemovalTest.class,
            "remainingVoterDoesNotWaitForTheRemovedOne",
            "the remaining voter leads"),
        story(
            VsrMutants.recoveredAmongOldVoters(),
            DiskLossDuringReconfigurationTest.class,
            "votersWithStaleConfigurationCannotCompleteRecovery",
            "decreased to"),
        story(
            VsrMutants.removedVotersAnswerCounted(),
            DiskLossDuringReconfigurationTest.class,
            "recoveryIgnoresResponseFromRemovedVoter",
            "decreased to"),
        story(
            VsrMutants.recoveryCountReusedByNewVoters(),
            DiskLossRecoveryTest.class,
            "usesHigherRecoveryCountAfterReconfiguration",
            "greater than"),
        story(
            VsrMutants.recoveryCountRestartsAtOne(),
            DiskLossRecoveryTest.class,
            "usesHigherRecoveryCountAfterRestart",
            "greater than"),
        story(
            VsrMutants.corruptNacks(),
            DamagedLogScenariosTest.class,
            "twoCorruptCopiesBlockViewChange",
            "without the committed"),
        story(
            VsrMutants.readWithoutRound(),
            ViewChangeScenariosTest.class,
            "deposedPrimaryServesNoStaleRead",
            "stale read"),
        story(
            VsrMutants.handshakeUnchecked(),
            RecoveryScenariosTest.class,
            "excludesReplicaWithStaleDiskUntilRecovered",
            ""),
        story(
            VsrMutants.servableAtOnce(),
            ViewChangeScenariosTest.class,
            "newPrimaryCommitsInheritedOpsBeforeServingReads",
            "stale read"));
  }

  private static MutantCase member(SourceMutant mutant, String test, String found) {
    return story(mutant, VsrScenariosTest.class, test, found);
  }

  private static MutantCase takeover(SourceMutant mutant, long seed, String found) {
    return new MutantCase(mutant, new Worlds(LeaderChurn.class, seed, 20), found);
  }

  private static MutantCase swarm(SourceMutant mutant, long seed) {
    return new MutantCase(mutant, new Worlds(RandomFaults.class, seed, 30), "");
  }
}
