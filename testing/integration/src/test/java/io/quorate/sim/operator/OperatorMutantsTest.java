// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import io.quorate.core.client.ProxyClient;
import io.quorate.core.lifecycle.StartupPolicy;
import io.quorate.core.recovery.LostDiskRecovery;
import io.quorate.core.runtime.apply.QueryExecutor;
import io.quorate.core.runtime.shared.ControlStateTracker;
import io.quorate.core.runtime.shared.MembershipTracker;
import io.quorate.sim.Minimiser;
import io.quorate.sim.SimPlan;
import io.quorate.sim.SimResult;
import io.quorate.sim.SimScript;
import io.quorate.sim.Simulation;
import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantSuite;
import io.quorate.sim.mutant.SourceMutant;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Checks that the simulated operator detects bugs in startup, admission, reads and upgrades. */
final class OperatorMutantsTest implements MutantSuite {
  private static final String ADMISSION = "io.quorate.core.identity.AdmissionPolicy";
  private static final String HANDLER = "io.quorate.core.identity.AdmissionHandler";
  private static final String BUILDER = "io.quorate.core.identity.HandshakeBuilder";
  private static final String LEGACY = "io.quorate.core.identity.LegacyPeers";
  private static final String HISTORY = "io.quorate.core.identity.HistoryCheck";
  private static final String INVOKER = "io.quorate.core.apply.StateMachineInvoker";
  private static final String WITNESSES = "io.quorate.core.identity.HistoryWitnesses";
  private static final String DETECTOR = "io.quorate.core.identity.DataLossDetector";

  static final class Seeds implements LongFunction<@Nullable String> {
    @Override
    public @Nullable String apply(long seed) {
      return OperatorRunTest.run(seed).failure();
    }
  }

  /** Minimizes a failing seed, and returns the failure of the resulting scenario file. */
  static final class MinimizedSeeds implements LongFunction<@Nullable String> {
    @Override
    public @Nullable String apply(long seed) {
      Simulation simulation = OperatorRunTest.simulation(seed);
      SimResult result = simulation.run();
      if (result.passed()) {
        return null;
      }
      SimPlan small = new Minimiser(simulation, 12).minimise(result).plan();
      return small.faults().size() < result.plan().faults().size()
          ? simulation.run(SimScript.parse(SimScript.text(small))).failure()
          : "the run was not minimized";
    }
  }

  @Override
  public List<MutantCase> mutants() {
    return List.of(
        new MutantCase(
            SourceMutant.named("believe a caller that expected another replica")
                .replace(ADMISSION, "!theirs.isAddressedTo(self)", "false"),
            new MutantCase.Worlds(MinimizedSeeds.class, 14, 100),
            "the intact member"),
        detected(
            SourceMutant.named("let a switched directory override a file that names another log")
                .replace(StartupPolicy.class, "if (location == Location.SAME)", "if (true)"),
            31,
            "but is configured for history"),
        detected(
            SourceMutant.named("let only a dialed member stop a second group")
                .replace(HISTORY, "(atMemberAddress || knewThisAddress)", "atMemberAddress"),
            12,
            "keeps serving a second group"),
        detected(
            SourceMutant.named("believe a claim about an earlier holder of the name")
                .replace(
                    DETECTOR,
                    "own.id() == known.id() || witness.hasMet(replica)",
                    "own.id() == known.id() || witness.hasMet(replica) || !waiting"),
            8,
            "the intact member"),
        detected(
            SourceMutant.named("only reject a descendant")
                .replace(HISTORY, "relation == Relation.ANCESTOR && dialed", "false"),
            1,
            "keeps serving a superseded history"),
        detected(
            SourceMutant.named("do not detect a second group across a backend switch")
                .replace(
                    ADMISSION,
                    "? histories().decide()",
                    "&& !histories().relation().name().equals(\"UNRELATED\") ?"
                        + " histories().decide()"),
            134,
            "keeps serving a second group"),
        detected(
            SourceMutant.named("read before the read index is applied")
                .replace(
                    QueryExecutor.class,
                    "applier.appliedSlot() >= preconditions.minSlot()",
                    "true"),
            1,
            "a linearizable read is stale"),
        MutantCase.story(
            SourceMutant.named("activate a version without migrating the state")
                .replace(INVOKER, "machine.upgrade(fromVersion, context);", ""),
            OperatorRunTest.class,
            "aRestoredBackupIsUpgradedAgain",
            "runs the wrong version"),
        MutantCase.story(
            SourceMutant.named("forward a numbered command without its session")
                .replace(
                    ProxyClient.class,
                    "long firstPending, byte[] command, long timeoutNanos) {",
                    "long firstPending, byte[] command, long timeoutNanos) {"
                        + " if (sequence > 0) return submitOnce(command, timeoutNanos);"),
            OperatorRunTest.class,
            "aProxyCallerRetriesAcrossAForcedRecovery",
            "not applied exactly once"),
        MutantCase.story(
            SourceMutant.named("continue a watch up to the gap of a forced recovery")
                .replace(
                    "io.quorate.core.client.EventWatch",
                    "if (positionPredatesRecovery)",
                    "if (false)"),
            RecoveredWatchTest.class,
            "raftWatchDoesNotContinueWithOverwrittenEntries",
            "events of both histories"),
        MutantCase.story(
            SourceMutant.named("do not answer an old machine whose name is connected")
                .replace(Handshake.class, "known != null", "false"),
            ReusedNameTest.class,
            "oldMachineStopsAlthoughItsNameIsConnected",
            "keeps running"),
        MutantCase.story(
            SourceMutant.named("time out as an earlier holder of the name")
                .replace(
                    MembershipTracker.class,
                    "members.isEarlierHolderOnlyVoter(latest, lastSlot)",
                    "false"),
            ReusedNameTest.class,
            "rebuiltMemberDoesNotLeadFromTheSnapshotOfItsPredecessor",
            "leads alone"),
        MutantCase.story(
            SourceMutant.named("let a displaced directory admit a joining one")
                .replace("io.quorate.core.identity.PeerState", " || directory.isDisplaced()", ""),
            ReusedNameTest.class,
            "wipedVoterDoesNotAdmitAWipedVoterThatJoins",
            "writes are lost"),
        MutantCase.story(
            SourceMutant.named("take a snapshot between the first version and the group id")
                .replace(
                    "io.quorate.core.runtime.apply.SnapshotManager",
                    "if (isGroupIdImminent())",
                    "if (false)"),
            FirstSnapshotTest.class,
            "keepsTheEventOfTheUpgradeOnS3",
            "no longer retained"),
        MutantCase.story(
            SourceMutant.named("let any peer admit a wiped voter")
                .replace(ADMISSION, "cannotAdmitWipedPeer() || mustWaitAsWipedVoter()", "false"),
            ReusedNameTest.class,
            "voterThatASwitchSkippedDoesNotGiveTheNameToAWipedVoter",
            "the intact member"),
        MutantCase.story(
            SourceMutant.named("let a leader admit a wiped voter without a majority")
                .replace(ADMISSION, "mayHaveCounted &&", "false &&"),
            ReusedNameTest.class,
            "leaderThatASwitchSkippedDoesNotGiveTheNameToAWipedVoter",
            "the intact member"),
        MutantCase.story(
            SourceMutant.named("stay connected to a displaced machine")
                .replace(ControlStateTracker.class, "!displaced.isEmpty()", "false"),
            WrongHolderTest.class,
            "laggingReplicaDropsTheOldMachineWhenItCatchesUp",
            "locked out"),
        MutantCase.story(
            SourceMutant.named("let only the log displace a connected machine")
                .replace(HANDLER, "policy.isLaterHolder()", "false"),
            WrongHolderTest.class,
            "recoveringReplicaDropsARemovedMachineWhenItsSuccessorCalls",
            "locked out"),
        MutantCase.story(
            SourceMutant.named("admit a joining directory while recovering")
                .replace(LEGACY, "!reportsLeadership(caller) &&", "")
                .replace(BUILDER, "!state.isConfirmed()", "!state.isMember()")
                .replace(ADMISSION, "witnesses.objectionTo(theirs)", "null"),
            WrongHolderTest.class,
            "recoveringReplicaRejectsALeftoverJoiningDirectory",
            "is admitted"),
        MutantCase.story(
            SourceMutant.named("let a follower admit an empty directory as an added voter")
                .replace(BUILDER, "known.mayHaveMissedHolder(self, to, latest)", "false"),
            WrongHolderTest.class,
            "followerThatNeverMetAnAddedMemberLeavesItsAdmissionToTheLeader",
            "the follower's objection"),
        MutantCase.story(
            SourceMutant.named("trust the address of an S3 member that has left")
                .replace(ADMISSION, "!neverJoined && !left", "!neverJoined"),
            WrongHolderTest.class,
            "restoredCopyAtTheAddressOfAFormerS3MemberStopsNoReplica",
            "the exclusion by a former member"),
        MutantCase.story(
            SourceMutant.named("follow a restored copy at the address of a new member")
                .replace("io.quorate.core.client.DiscoveryRound", "&& !mayBeCopy(route, best)", ""),
            RestoredCopyTest.class,
            "clientIgnoresACopyAtTheAddressOfANewMember",
            "the client's history"),
        MutantCase.story(
            SourceMutant.named("compare slots of different histories")
                .replace(
                    "io.quorate.core.identity.PeerState",
                    "!source.conflictsWith(other.history.id())",
                    "true"),
            WrongHolderTest.class,
            "joiningReplicaForgetsWhoHeldItsNameInAnOlderHistory",
            "no progress"),
        MutantCase.story(
            SourceMutant.named("announce the slot of an early admission")
                .replace(
                    "io.quorate.core.identity.MembershipRecord",
                    "changed.slot() == changed.joinSlot()",
                    "false"),
            WrongHolderTest.class,
            "newMemberHoldsItsNameFromTheSlotOfItsAddition",
            "the announced slot"),
        MutantCase.story(
            SourceMutant.named("let any caller claim a recovering directory")
                .replace(LEGACY, "!reportsLeadership(caller) &&", "")
                .replace(ADMISSION, "witnesses.objectionTo(theirs)", "null"),
            WrongHolderTest.class,
            "recoveringReplicaRejectsAnUnlistedCallerOfAnOldHistory",
            "joins the old history"),
        MutantCase.story(
            SourceMutant.named("follow a leader that no configured member confirms")
                .replace(WITNESSES, "if (!repeated)", "if (false)"),
            WrongHolderTest.class,
            "recoveringReplicaRejectsTheLeaderOfAnOldHistoryThatCallsIt",
            "logs diverge"),
        MutantCase.story(
            SourceMutant.named("never follow a calling leader")
                .replace(WITNESSES, "calls == null", "true"),
            WrongHolderTest.class,
            "laterOfTwoCallingLeadersGetsTheRecoveringReplica",
            "no progress"),
        MutantCase.story(
            SourceMutant.named("follow the leader that called first")
                .replace(WITNESSES, "if (contradicts(rival, theirs))", "if (false)"),
            WrongHolderTest.class,
            "laterOfTwoCallingLeadersGetsTheRecoveringReplica",
            "Expecting code not to raise"),
        MutantCase.story(
            SourceMutant.named("keep the objection of a stopped machine")
                .replace(
                    WITNESSES,
                    "replies.values().removeIf(each ->",
                    "replies.values().removeIf(each -> false &&"),
            WrongHolderTest.class,
            "objectionOfAStoppedMachineExpires",
            "has recovered"),
        MutantCase.story(
            SourceMutant.named("follow a leader that does not list the replica")
                .replace(WITNESSES, "&& theirs.admitsAt() >= 0", ""),
            WrongHolderTest.class,
            "recoveringReplicaRejectsAnOldLeaderThatDoesNotListIt",
            "the intact member"),
        MutantCase.story(
            SourceMutant.named("let any replica confirm the history")
                .replace(LostDiskRecovery.class, "reply.sender().equals(reply.expected())", "true"),
            WrongHolderTest.class,
            "oldMachinesWithOtherNamesDoNotConfirmTheHistory",
            "the stored history"),
        MutantCase.story(
            SourceMutant.named("let a minority confirm the history")
                .replace(LostDiskRecovery.class, "return hasQuorum &&", "return"),
            WrongHolderTest.class,
            "oldMachinesWithoutAQuorumDoNotConfirmTheHistory",
            "the stored history"),
        MutantCase.story(
            SourceMutant.named("follow a history without a leader")
                .replace(WITNESSES, "isOurLeader(theirs), theirs.leads()", "true, theirs.leads()"),
            WrongHolderTest.class,
            "recoveringReplicaRejectsAnOldMachineAtAConfiguredAddress",
            "joins the old history"),
        MutantCase.story(
            SourceMutant.named("follow a history that a configured member contradicts")
                .replace(WITNESSES, "relation == Relation.ANCESTOR ||", ""),
            WrongHolderTest.class,
            "currentMemberOverrulesAnOldLeaderAtAConfiguredAddress",
            "has stopped"),
        MutantCase.story(
            SourceMutant.named("prepare a directory without the history of its seal")
                .replace(LostDiskRecovery.class, ": peer.history();", ": GroupHistory.UNKNOWN;"),
            WrongHolderTest.class,
            "directoryPreparedAfterASwitchKnowsItsHistory",
            "waits for a calling leader"),
        MutantCase.story(
            SourceMutant.named("follow the switch of a history without a leader")
                .replace(WITNESSES, "isCalling || !needsLeader", "true"),
            WrongHolderTest.class,
            "recoveringReplicaIgnoresTheSwitchOfAnOldMachineWithoutALeader",
            "follows the old switch"),
        MutantCase.story(
            SourceMutant.named("prepare a directory for a switch that no quorum confirms")
                .replace(LostDiskRecovery.class, "!canRecover(initial)", "true"),
            WrongHolderTest.class,
            "recoveryToolIgnoresTheSwitchOfAnOldMachineWithoutAQuorum",
            "follows the old switch"),
        MutantCase.story(
            SourceMutant.named("prepare a directory without the confirmed history")
                .replace(LostDiskRecovery.class, "? reported.getFirst()", "? GroupHistory.UNKNOWN"),
            WrongHolderTest.class,
            "directoryKeepsTheHistoryThatAllMembersConfirmed",
            "logs diverge"),
        MutantCase.story(
            SourceMutant.named("keep the records of peers in a forced recovery")
                .replace("io.quorate.core.identity.MembershipRecord", ".withoutPeers()", ""),
            WrongHolderTest.class,
            "survivorWhoseMembersFileIsAheadOfItsLogForgetsItsPeers",
            "no progress"),
        MutantCase.story(
            SourceMutant.named("let any process of the only voter lead after a switch")
                .replace(
                    "io.quorate.core.runtime.switching.BackendDirectoryManager",
                    "!lostDisk && isReplacedVoter(",
                    "!lostDisk && !isSecondProcess(seal) && isReplacedVoter("),
            ReusedNameTest.class,
            "secondProcessOfTheOnlyRaftVoterDoesNotLead",
            "writes are lost"),
        MutantCase.story(
            SourceMutant.named("take a rejecting reply as an admission")
                .replace(
                    ADMISSION,
                    "isRejectingReply() ? stored : afterAdmission()",
                    "afterAdmission()"),
            WrongHolderTest.class,
            "leftoverThatTheLeaderRejectsDoesNotCountItselfAsAdmitted",
            "the leftover is a member"),
        MutantCase.story(
            SourceMutant.named("ask a moved peer about a switch at its old address")
                .replace(HANDLER, "policy.isRecordedPeer(logRetired)", "false"),
            SkippedVoterTest.class,
            "voterThatMissedAMoveAndASwitchFollowsTheMovedPeer",
            "a leader"),
        MutantCase.story(
            SourceMutant.named("let an empty directory vote for a skipped voter")
                .replace(
                    "io.quorate.core.runtime.switching.BackendDirectoryManager",
                    "hasOnlyCopiedState && isEmptySkippedVoter(seal)",
                    "false"),
            SkippedVoterTest.class,
            "emptyDirectoryWithTheS3FileDoesNotReplaceItEither",
            "without the committed"),
        MutantCase.story(
            SourceMutant.named("let a leftover stop a group that has removed its name")
                .replace("io.quorate.core.identity.HistoryCheck", "state.slot() == 0", "true"),
            LeftoverGroupTest.class,
            "itDoesNotStopAGroupThatHasShrunkToOneMember",
            "second group"),
        MutantCase.story(
            SourceMutant.named("let a leftover admit a joining replica")
                .replace(LEGACY, "!reportsLeadership(caller) &&", ""),
            LeftoverGroupTest.class,
            "itDoesNotAdmitAJoiningReplica",
            "joined the leftover"),
        MutantCase.story(
            SourceMutant.named("ignore the new address of a peer on S3")
                .replace(ADMISSION, "logRetired && sameGroup", "false"),
            SkippedVoterTest.class,
            "s3ReplicaWithASnapshotFollowsTheMovedPeerToo",
            "a leader"),
        MutantCase.story(
            SourceMutant.named("keep the history of a failed download")
                .replace(
                    "io.quorate.core.runtime.switching.BackendSwitchDriver",
                    "source = null; switchTo(",
                    "switchTo("),
            LeftoverGroupTest.class,
            "failedDownloadFromItDoesNotDecideTheHistory",
            "has stopped"),
        MutantCase.story(
            SourceMutant.named("connect replicas that were created with different voters")
                .replace(ADMISSION, "ours.hasDifferentInitialVoters(theirs)", "false"),
            InitialMembersTest.class,
            "raftReplicaWithDifferentVotersJoinsOnlyAfterItsFileIsCorrected",
            "commits with different voters"),
        MutantCase.story(
            SourceMutant.named("recover a lost disk with different voters")
                .replace("io.quorate.core.identity.PeerState", "isUnrecordedReplacement() ||", ""),
            InitialMembersTest.class,
            "raftReplacementWithFewerVotersDoesNotRecover",
            "the role with different voters"),
        MutantCase.story(
            SourceMutant.named("ignore a peer that has no records after a switch")
                .replace(HISTORY, "!(claim.admits() && theirs.hasMet(ours))", "!claim.admits()"),
            SkippedVoterTest.class,
            "voterThatHasMetNoPeerSinceTheSwitchStopsASecondGroup",
            "the second group"),
        MutantCase.story(
            SourceMutant.named("leave a second group in the place of a skipped voter")
                .replace(HISTORY, "ours.address().equals(theirs.skippedAddress())", "false"),
            SkippedVoterTest.class,
            "leaderStopsAGroupOfOneAtTheAddressOfASkippedVoter",
            "keeps serving a second group"),
        MutantCase.story(
            SourceMutant.named("follow a switch before the group id is known")
                .replace(
                    "io.quorate.core.runtime.switching.MissedSwitchPolicy",
                    "local.sameGroup()",
                    "true"),
            LeftoverGroupTest.class,
            "restartingS3ReplicaDoesNotFollowItsSwitches",
            "switches of another history"),
        MutantCase.story(
            SourceMutant.named("follow the switch of a leftover without a leader")
                .replace(
                    "io.quorate.core.runtime.switching.BackendSwitchDriver",
                    "peers.mayOtherHistoryHaveLeader(status, self)",
                    "false"),
            LeftoverGroupTest.class,
            "joiningReplicaFollowsTheSwitchOfTheGroupThatHasALeader",
            "the joiner's backend"),
        MutantCase.story(
            SourceMutant.named("follow the switch of any leader")
                .replace(
                    "io.quorate.core.runtime.switching.SwitchStatusPoller",
                    " && peer.members().has(joining)",
                    ""),
            LeftoverGroupTest.class,
            "joiningReplicaFollowsTheSwitchOfTheLeaderThatAddsIt",
            "the joiner's switches"),
        MutantCase.story(
            SourceMutant.named("start the first backend without its settings")
                .replace(
                    "io.quorate.core.runtime.switching.BackendDirectoryManager",
                    "throw policy.missingSettings(original, e);",
                    ""),
            MissedSwitchesTest.class,
            "s3ReplicaWithoutItsSettingsIsRefusedUntilTheyAreRestored",
            "the start without a bucket"),
        MutantCase.story(
            SourceMutant.named("forget a leader after one failed poll")
                .replace(
                    "io.quorate.core.runtime.switching.SwitchStatusPoller",
                    "nowNanos - report.nanos < RECENT_LEADER_NANOS",
                    "false"),
            LeftoverGroupTest.class,
            "joiningReplicaFollowsTheSwitchOfTheLeaderThatAddsIt",
            "the switches during a restart"),
        MutantCase.story(
            SourceMutant.named("trust a directory from before S3 at any address")
                .replace(
                    "io.quorate.core.runtime.switching.BackendDirectoryManager",
                    "converter.requireAdmission();",
                    ""),
            SkippedVoterTest.class,
            "removedMachineAtAnotherAddressDoesNotTakeItsName",
            "the leader of the removed machine"),
        MutantCase.story(
            SourceMutant.named("ignore the group id in a tombstone")
                .replace(
                    "io.quorate.core.runtime.switching.MissedSwitchPolicy",
                    "!mayContinue(history, log)",
                    "false"),
            LeftoverGroupTest.class,
            "emptyReplicaWithARetiredLogDoesNotFollowItsSwitches",
            "switches of another history"),
        MutantCase.story(
            SourceMutant.named("trust a removed directory two switches after S3")
                .replace(
                    "io.quorate.core.runtime.switching.BackendDirectoryManager",
                    "converter.wasReplacedWhileSkipped(seal)",
                    "false"),
            SkippedVoterTest.class,
            "removedMachineDoesNotTakeItsNameAfterAFurtherSwitch",
            "the leader of the removed machine"),
        MutantCase.story(
            SourceMutant.named("mistake the slot of a snapshot for a membership change")
                .replace(
                    ADMISSION,
                    "theirs.membersKnownThrough()",
                    "theirs.greeting().admission().slot()"),
            WrongHolderTest.class,
            "replicaThatStartsFromASnapshotAcceptsAMovedVoter",
            "the rejection of the moved voter"),
        MutantCase.story(
            SourceMutant.named("believe the removal of an earlier holder")
                .replace(
                    "io.quorate.core.identity.MembershipState",
                    "admission.slot() > absentAt",
                    "true"),
            WrongHolderTest.class,
            "twoLaggingPeersDoNotRemoveAMemberThatWasAddedAgain",
            "was removed"),
        MutantCase.story(
            SourceMutant.named("trust the join slot that a replaying peer reports")
                .replace("io.quorate.core.identity.MembershipState", "joinSlot - 1", "joinSlot"),
            WrongHolderTest.class,
            "removedReplicaStopsAlthoughAReplayingPeerConfirmedIt",
            "detects its removal"),
        MutantCase.story(
            SourceMutant.named("answer every request for the members with StartView")
                .replace(
                    "io.quorate.vsr.protocol.Primary",
                    "peer.isFirstRequestIn(heartbeats.round())",
                    "true"),
            WrongHolderTest.class,
            "initialVsrMemberThatIsStartedWithJoinCausesNoMessageStorm",
            "message storm"));
  }

  private static MutantCase detected(SourceMutant mutant, long firstSeed, String failure) {
    return new MutantCase(mutant, new MutantCase.Worlds(Seeds.class, firstSeed, 1_000), failure);
  }
}
