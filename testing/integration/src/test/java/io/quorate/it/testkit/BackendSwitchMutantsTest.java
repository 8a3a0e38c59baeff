// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.testkit;

import static io.quorate.sim.mutant.SourceMutant.named;

import io.quorate.core.apply.LogSealTracker;
import io.quorate.core.lifecycle.StartupPolicy;
import io.quorate.core.runtime.apply.EntryApplier;
import io.quorate.core.runtime.apply.QueryExecutor;
import io.quorate.core.runtime.apply.SnapshotManager;
import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantSuite;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Checks that the simulator detects bugs in the backend switch. */
class BackendSwitchMutantsTest implements MutantSuite {
  private static @Nullable String simulate(long seed) {
    return BackendSwitchSimulationTest.simulation(seed)
        .features("none")
        .faults("switch-step")
        .run()
        .failure();
  }

  @Override
  public List<MutantCase> mutants() {
    return List.of(
        named("prefer logged addresses to an edited file")
            .replace("MemberAddresses", "listed.getOrDefault(node, address)", "address")
            .failsTest(
                BackendSwitchScenariosTest.class,
                "movedMajorityConnectsThroughItsEditedFiles",
                "the moved group elects a leader"),
        named("return to logged addresses once the core has started")
            .replace("MembershipTracker", "beforeMove.put(member.node(), member.address())", "{}")
            .failsTest(
                BackendSwitchScenariosTest.class,
                "movedMajorityConnectsThroughItsEditedFiles",
                "the moved group elects a leader"),
        named("prefer an edited file to an address that is logged again")
            .replace("MembershipTracker", "!isFromBeforeMove(committed.member(node))", "false")
            .failsTest(
                BackendSwitchScenariosTest.class,
                "addressThatIsLoggedLaterOverridesAnEditedFile",
                "the leader's addresses"),
        named("prefer an outdated file after a move with --join")
            .replace("MemberAddresses", "listsOwnAddress &&", "")
            .failsTest(
                BackendSwitchScenariosTest.class,
                "replicaThatMovesWithJoinIgnoresItsOutdatedFile",
                "the dialed addresses"),
        named("do not replace the snapshot that a late peer needs")
            .replace("BackendSwitchDriver", "replica.replaceLostSnapshot();", "")
            .failsTest(
                BackendSwitchScenariosTest.class,
                "damagedSnapshotIsReplacedForAPeerThatMissedTheSwitch",
                "starts generation 1"),
        named("wait for peers that have switched to settle a dispute")
            .replace("BackendSwitchDriver", "!replica.isVerified()", "false")
            .failsTest(
                BackendSwitchScenariosTest.class,
                "replicaWhoseResultsAreDisputedAtTheSealFollowsItsPeers",
                "starts generation 1"),
        named("wait without a limit for the replica with the lowest name")
            .replace("BackendSwitchDriver", "(sealedNanos < preferred", "(0 < preferred")
            .failsTest(
                BackendSwitchScenariosTest.class,
                "anotherReplicaCreatesTheLogIfTheDiskOfTheFirstHangs",
                "starts generation 1"),
        named("wait a minute for the store in a check")
            .replace("S3RemoteLogManager", "forConnectivityCheck(", "forInspection(")
            .failsTest(
                BackendSwitchScenariosTest.class,
                "checkOfAHungStoreDoesNotBlockASwitchToAnotherBackend",
                "completes its checks"),
        named("let the store timeout of a switch grow")
            .replace("BlockingObjectStoreClient", "ofSeconds(15), 0,", "ofSeconds(15), 2,")
            .failsTest(
                BackendSwitchScenariosTest.class,
                "switchToS3ContinuesSoonAfterALongOutage",
                "the switch continues"),
        named("delete the old log before a quorum knows the new bucket")
            .replace("OldLogCleaner", "nowNanos < quorumDeadlineNanos", "false")
            .failsTest(
                BucketSwitchScenariosTest.class,
                "majorityFindsTheNewBucketWithoutTheReplicaThatCreatedIt",
                "starts generation 1"),
        named("follow the switch of another group")
            .replace(
                "MissedSwitchCheck",
                "if (owner.identity().isKnown() || !directory.usesObjectStore()) {",
                "if (seal != null) { return true; } else if (!directory.usesObjectStore()) {")
            .failsTest(
                BackendSwitchScenariosTest.class,
                "s3ReplicaDoesNotFollowTheSwitchOfAnotherGroup",
                "the generation of the foreign replica"),
        named("wait forever for the peer that reported a switch")
            .replace("BackendSwitchDriver", "owner.resumeStoredBackend();", "")
            .failsTest(
                BackendSwitchScenariosTest.class,
                "emptyReplicaReturnsToItsBucketIfTheReportingPeerIsGone",
                "the empty replica leads"),
        named("queue switch requests behind the deletion of the old log")
            .replace("ReplicaLifecycle", "stores, cleanup,", "stores, worker,")
            .failsTest(
                BackendSwitchScenariosTest.class,
                "requestsDoNotWaitForTheDeletionOfTheOldLog",
                "the repeated request completes"),
        named("let a leader that was wiped after the checks seal the log")
            .replace("BackendSwitchValidator", "!directory.differsFromChecked(seal)", "true")
            .failsTest(
                BackendSwitchScenariosTest.class,
                "leaderThatWasWipedAfterTheChecksRejectsTheSeal",
                "the response to the seal"),
        named("let the store timeout grow while the old log is deleted")
            .replace("BlockingObjectStoreClient", "ofSeconds(15), 0,", "ofSeconds(15), 2,")
            .failsTest(
                BackendSwitchScenariosTest.class,
                "deletionOfTheOldLogResumesSoonAfterALongOutage",
                "reaches phase ACTIVE"),
        named("retry a download with an outdated status")
            .replace("BackendSwitchDriver", "failures == 0 ||", "true ||")
            .failsTest(
                BackendSwitchScenariosTest.class,
                "downloadIsRetriedWithTheCurrentSnapshotOfABusyPeer",
                "the generation of the late replica"),
        named("apply the commands that follow the seal in its entry")
            .replace(
                "CommandExecutor",
                "if (seal.isSealed())",
                "if (seal.isSealed() && !cursor.kind().isUserCommand())")
            .failsSeeds(BackendSwitchMutantsTest::simulate, 11, 400, "after the seal at index"),
        named("apply the entries that follow the seal")
            .replace(EntryApplier.class, "if (applier.seal().isSealed())", "if (false)")
            .failsSeeds(BackendSwitchMutantsTest::simulate, 1, 400, "after the seal at slot"),
        named("serve a read after the seal")
            .replace(QueryExecutor.class, "if (shared.applier.seal().isSealed())", "if (false)")
            .failsSeeds(
                BackendSwitchMutantsTest::simulate,
                11,
                400,
                "served a read after its log was sealed"),
        named("accept a second seal for the same generation")
            .replace(
                "CommandExecutor",
                "if (seal.isSealed())",
                "if (seal.isSealed() && cursor.kind() != io.quorate.core.log.CommandKind.SEAL)")
            .replace(LogSealTracker.class, "LogSeal.generationOf(latest) + 1", "generation + 1")
            .failsSeeds(BackendSwitchMutantsTest::simulate, 2, 400, "two successors"),
        named("retire the old log before the new backend has committed an entry")
            .replace(
                "BackendSwitchDriver",
                "replica.role().role() == Role.LEADER && replica.appliedSlot() > seal.slot()",
                "true")
            .failsSeeds(BackendSwitchMutantsTest::simulate, 1, 400, "retired the log"),
        named("delete the local log before the snapshot is durable")
            .replace(
                "BackendSwitchDriver",
                "sealedAtNanos = nowNanos;",
                "sealedAtNanos = nowNanos; if (snapshot == null) { environment.replaceLog(\"\","
                    + " log -> {}); }")
            .failsSeeds(BackendSwitchMutantsTest::simulate, 1, 400, "deleted the old log"),
        named("do not rewrite a damaged snapshot of the seal")
            .replace(SnapshotManager.class, "|| isFinalSnapshotLost()", "")
            .failsSeeds(BackendSwitchMutantsTest::simulate, 84, 400, "writing the snapshot"),
        named("keep outdated settings for a later log at the same location")
            .replace("BackendSwitchDriver", "&& !log.hasSameLocation(named)", "")
            .failsTest(
                LifecycleScenariosTest.class,
                "emptyDirectoryTakesTheSettingsOfItsLogFromTheSeal",
                "no committed seal specifies that backend"),
        named("override every configuration with the recorded backend")
            .replace(StartupPolicy.class, "if (location == Location.SAME)", "if (true)")
            .failsTest(
                LifecycleScenariosTest.class,
                "switchedReplicaAcceptsOnlyTheFilesOfItsOwnGroup",
                "the start with another prefix"),
        named("pass the checks without the id of the old log")
            .replace("BackendSwitchValidator", "current == null || currentLog != null", "true")
            .failsTest(
                BackendSwitchScenariosTest.class,
                "checksFailWhileTheStoreReportsTheLogAsMissing",
                "the checks have passed"),
        named("rely on a leader that makes no progress")
            .replace("BackendSwitchDriver", "!replica.hasSeenIncompatiblePeer()", "true")
            .failsTest(
                BackendSwitchScenariosTest.class,
                "groupWithADamagedSealFollowsThePeerThatHasSwitched",
                "starts generation 1"),
        named("change the membership before applying inherited entries")
            .replace("BackendSwitchGateway", "replica.isApplyingInheritedEntries()", "false")
            .failsTest(
                BackendSwitchScenariosTest.class,
                "membershipChangeBehindAnInheritedSealIsRejected",
                "the change is acknowledged"),
        named("forward a membership change that another one has overtaken")
            .replace(
                "BackendSwitchGateway", "memberChanges.compareAndSet(earlier, earlier + 1)", "true")
            .failsTest(
                BackendSwitchScenariosTest.class,
                "membershipChangeThatHasWaitedDoesNotUndoALaterOne",
                "the overtaken change is acknowledged"),
        named("keep the old backend running on an emptied bucket")
            .replace("BackendSwitchDriver", "oldLog.id() == null", "oldLog.id() == null && false")
            .failsTest(
                BackendSwitchScenariosTest.class,
                "slowDownloadSurvivesAnEmptiedBucket",
                "is missing"),
        named("join a switched group if the members file was deleted")
            .replace(
                StartupPolicy.class,
                "saved.isVoter(config.self()) ? saved.voters() : config.members()",
                "List.of()")
            .failsTest(
                BackendSwitchScenariosTest.class,
                "switchedGroupRestartsWithoutItsMembersFiles",
                "the restored group elects a leader"),
        named("wait for Raft's election timeout")
            .replace("RaftReplica", "elections.expedite(now);", "")
            .failsTest(
                BackendSwitchScenariosTest.class,
                "raftElectsThePreviousLeaderEarly",
                "the previous leader is elected"),
        named("wait for Paxos's election timeout")
            .replace("PaxosReplica", "proposer.expedite(now);", "")
            .failsTest(
                BackendSwitchScenariosTest.class,
                "paxosElectsThePreviousLeaderEarly",
                "the previous leader is elected"));
  }
}
