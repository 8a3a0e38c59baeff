// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.testkit;

import io.quorate.core.apply.LogSealTracker;
import io.quorate.core.lifecycle.StartupPolicy;
import io.quorate.core.runtime.apply.EntryApplier;
import io.quorate.core.runtime.apply.QueryExecutor;
import io.quorate.core.runtime.apply.SnapshotManager;
import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantSuite;
import io.quorate.sim.mutant.SourceMutant;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Checks that the simulator detects bugs in the backend switch. */
class BackendSwitchMutantsTest implements MutantSuite {
  private static final String EXECUTOR = "io.quorate.core.apply.CommandExecutor";
  private static final String DRIVER = "io.quorate.core.runtime.switching.BackendSwitchDriver";
  private static final String GATEWAY = "io.quorate.core.runtime.switching.BackendSwitchGateway";
  private static final String VALIDATOR =
      "io.quorate.core.runtime.switching.BackendSwitchValidator";

  private static final String ADDRESSES = "io.quorate.core.group.MemberAddresses";
  private static final String TRACKER = "io.quorate.core.runtime.shared.MembershipTracker";

  static final class Seeds implements LongFunction<@Nullable String> {
    @Override
    public @Nullable String apply(long seed) {
      return BackendSwitchSimulationTest.simulation(seed)
          .features("none")
          .faults("switch-step")
          .run()
          .failure();
    }
  }

  @Override
  public List<MutantCase> mutants() {
    return List.of(
        MutantCase.story(
            SourceMutant.named("prefer logged addresses to an edited file")
                .replace(ADDRESSES, "listed.getOrDefault(node, address)", "address"),
            BackendSwitchScenariosTest.class,
            "movedMajorityConnectsThroughItsEditedFiles",
            "the moved group elects a leader"),
        MutantCase.story(
            SourceMutant.named("return to logged addresses once the core has started")
                .replace(TRACKER, "beforeMove.put(member.node(), member.address())", "{}"),
            BackendSwitchScenariosTest.class,
            "movedMajorityConnectsThroughItsEditedFiles",
            "the moved group elects a leader"),
        MutantCase.story(
            SourceMutant.named("prefer an edited file to an address that is logged again")
                .replace(TRACKER, "!isFromBeforeMove(committed.member(node))", "false"),
            BackendSwitchScenariosTest.class,
            "addressThatIsLoggedLaterOverridesAnEditedFile",
            "the leader's addresses"),
        MutantCase.story(
            SourceMutant.named("prefer an outdated file after a move with --join")
                .replace(ADDRESSES, "listsOwnAddress &&", ""),
            BackendSwitchScenariosTest.class,
            "replicaThatMovesWithJoinIgnoresItsOutdatedFile",
            "the dialed addresses"),
        MutantCase.story(
            SourceMutant.named("do not replace the snapshot that a late peer needs")
                .replace(DRIVER, "replica.replaceLostSnapshot();", ""),
            BackendSwitchScenariosTest.class,
            "damagedSnapshotIsReplacedForAPeerThatMissedTheSwitch",
            "starts generation 1"),
        MutantCase.story(
            SourceMutant.named("wait for peers that have switched to settle a dispute")
                .replace(DRIVER, "!replica.isVerified()", "false"),
            BackendSwitchScenariosTest.class,
            "replicaWhoseResultsAreDisputedAtTheSealFollowsItsPeers",
            "starts generation 1"),
        MutantCase.story(
            SourceMutant.named("wait without a limit for the replica with the lowest name")
                .replace(DRIVER, "(sealedNanos < preferred", "(0 < preferred"),
            BackendSwitchScenariosTest.class,
            "anotherReplicaCreatesTheLogIfTheDiskOfTheFirstHangs",
            "starts generation 1"),
        MutantCase.story(
            SourceMutant.named("wait a minute for the store in a check")
                .replace(
                    "io.quorate.s3.backup.S3RemoteLogManager",
                    "forConnectivityCheck(",
                    "forInspection("),
            BackendSwitchScenariosTest.class,
            "checkOfAHungStoreDoesNotBlockASwitchToAnotherBackend",
            "completes its checks"),
        MutantCase.story(
            SourceMutant.named("let the store timeout of a switch grow")
                .replace(
                    "io.quorate.s3.request.BlockingObjectStoreClient",
                    "ofSeconds(15), 0,",
                    "ofSeconds(15), 2,"),
            BackendSwitchScenariosTest.class,
            "switchToS3ContinuesSoonAfterALongOutage",
            "the switch continues"),
        MutantCase.story(
            SourceMutant.named("delete the old log before a quorum knows the new bucket")
                .replace(
                    "io.quorate.core.runtime.switching.OldLogCleaner",
                    "nowNanos < quorumDeadlineNanos",
                    "false"),
            BucketSwitchScenariosTest.class,
            "majorityFindsTheNewBucketWithoutTheReplicaThatCreatedIt",
            "starts generation 1"),
        MutantCase.story(
            SourceMutant.named("follow the switch of another group")
                .replace(
                    "io.quorate.core.runtime.switching.MissedSwitchCheck",
                    "if (owner.identity().isKnown() || !directory.usesObjectStore()) {",
                    "if (seal != null) { return true; } else if (!directory.usesObjectStore()) {"),
            BackendSwitchScenariosTest.class,
            "s3ReplicaDoesNotFollowTheSwitchOfAnotherGroup",
            "the generation of the foreign replica"),
        MutantCase.story(
            SourceMutant.named("wait forever for the peer that reported a switch")
                .replace(DRIVER, "owner.resumeStoredBackend();", ""),
            BackendSwitchScenariosTest.class,
            "emptyReplicaReturnsToItsBucketIfTheReportingPeerIsGone",
            "the empty replica leads"),
        MutantCase.story(
            SourceMutant.named("queue switch requests behind the deletion of the old log")
                .replace(
                    "io.quorate.core.runtime.switching.ReplicaLifecycle",
                    "stores, cleanup,",
                    "stores, worker,"),
            BackendSwitchScenariosTest.class,
            "requestsDoNotWaitForTheDeletionOfTheOldLog",
            "the repeated request completes"),
        MutantCase.story(
            SourceMutant.named("let a leader that was wiped after the checks seal the log")
                .replace(VALIDATOR, "!directory.differsFromChecked(seal)", "true"),
            BackendSwitchScenariosTest.class,
            "leaderThatWasWipedAfterTheChecksRejectsTheSeal",
            "the response to the seal"),
        MutantCase.story(
            SourceMutant.named("let the store timeout grow while the old log is deleted")
                .replace(
                    "io.quorate.s3.request.BlockingObjectStoreClient",
                    "ofSeconds(15), 0,",
                    "ofSeconds(15), 2,"),
            BackendSwitchScenariosTest.class,
            "deletionOfTheOldLogResumesSoonAfterALongOutage",
            "reaches phase ACTIVE"),
        MutantCase.story(
            SourceMutant.named("retry a download with an outdated status")
                .replace(DRIVER, "failures == 0 ||", "true ||"),
            BackendSwitchScenariosTest.class,
            "downloadIsRetriedWithTheCurrentSnapshotOfABusyPeer",
            "the generation of the late replica"),
        detected(
            SourceMutant.named("apply the commands that follow the seal in its entry")
                .replace(
                    EXECUTOR,
                    "if (seal.isSealed())",
                    "if (seal.isSealed() && !cursor.kind().isUserCommand())"),
            11,
            "after the seal at index"),
        detected(
            SourceMutant.named("apply the entries that follow the seal")
                .replace(EntryApplier.class, "if (applier.seal().isSealed())", "if (false)"),
            1,
            "after the seal at slot"),
        detected(
            SourceMutant.named("serve a read after the seal")
                .replace(QueryExecutor.class, "if (applier.seal().isSealed())", "if (false)"),
            11,
            "served a read after its log was sealed"),
        detected(
            SourceMutant.named("accept a second seal for the same generation")
                .replace(
                    EXECUTOR,
                    "if (seal.isSealed())",
                    "if (seal.isSealed() && cursor.kind() != io.quorate.core.log.CommandKind.SEAL)")
                .replace(
                    LogSealTracker.class, "LogSeal.generationOf(latest) + 1", "generation + 1"),
            2,
            "two successors"),
        detected(
            SourceMutant.named("retire the old log before the new backend has committed an entry")
                .replace(
                    DRIVER,
                    "replica.role().role() == Role.LEADER && replica.appliedSlot() > seal.slot()",
                    "true"),
            1,
            "retired the log"),
        detected(
            SourceMutant.named("delete the local log before the snapshot is durable")
                .replace(
                    DRIVER,
                    "sealedAtNanos = nowNanos;",
                    "sealedAtNanos = nowNanos; if (snapshot == null) { environment.replaceLog(\"\","
                        + " log -> {}); }"),
            1,
            "deleted the old log"),
        detected(
            SourceMutant.named("do not rewrite a damaged snapshot of the seal")
                .replace(SnapshotManager.class, "|| isFinalSnapshotLost()", ""),
            84,
            "writing the snapshot"),
        MutantCase.story(
            SourceMutant.named("keep outdated settings for a later log at the same location")
                .replace(DRIVER, "&& !log.hasSameLocation(named)", ""),
            LifecycleScenariosTest.class,
            "emptyDirectoryTakesTheSettingsOfItsLogFromTheSeal",
            "no committed seal specifies that backend"),
        MutantCase.story(
            SourceMutant.named("override every configuration with the recorded backend")
                .replace(StartupPolicy.class, "if (location == Location.SAME)", "if (true)"),
            LifecycleScenariosTest.class,
            "switchedReplicaAcceptsOnlyTheFilesOfItsOwnGroup",
            "the start with another prefix"),
        MutantCase.story(
            SourceMutant.named("pass the checks without the id of the old log")
                .replace(VALIDATOR, "current == null || currentLog != null", "true"),
            BackendSwitchScenariosTest.class,
            "checksFailWhileTheStoreReportsTheLogAsMissing",
            "the checks have passed"),
        MutantCase.story(
            SourceMutant.named("rely on a leader that makes no progress")
                .replace(DRIVER, "!replica.hasSeenIncompatiblePeer()", "true"),
            BackendSwitchScenariosTest.class,
            "groupWithADamagedSealFollowsThePeerThatHasSwitched",
            "starts generation 1"),
        MutantCase.story(
            SourceMutant.named("change the membership before applying inherited entries")
                .replace(GATEWAY, "replica.isApplyingInheritedEntries()", "false"),
            BackendSwitchScenariosTest.class,
            "membershipChangeBehindAnInheritedSealIsRejected",
            "the change is acknowledged"),
        MutantCase.story(
            SourceMutant.named("forward a membership change that another one has overtaken")
                .replace(GATEWAY, "memberChanges.compareAndSet(earlier, earlier + 1)", "true"),
            BackendSwitchScenariosTest.class,
            "membershipChangeThatHasWaitedDoesNotUndoALaterOne",
            "the overtaken change is acknowledged"),
        MutantCase.story(
            SourceMutant.named("keep the old backend running on an emptied bucket")
                .replace(DRIVER, "oldLog.id() == null", "oldLog.id() == null && false"),
            BackendSwitchScenariosTest.class,
            "slowDownloadSurvivesAnEmptiedBucket",
            "is missing"),
        MutantCase.story(
            SourceMutant.named("join a switched group if the members file was deleted")
                .replace(StartupPolicy.class, "saved.isVoter(config.self())", "false"),
            BackendSwitchScenariosTest.class,
            "switchedGroupRestartsWithoutItsMembersFiles",
            "the restored group elects a leader"),
        MutantCase.story(
            SourceMutant.named("wait for Raft's election timeout")
                .replace("io.quorate.raft.protocol.RaftReplica", "elections.expedite(now);", ""),
            BackendSwitchScenariosTest.class,
            "raftElectsThePreviousLeaderEarly",
            "the previous leader is elected"),
        MutantCase.story(
            SourceMutant.named("wait for Paxos's election timeout")
                .replace("io.quorate.paxos.protocol.PaxosReplica", "proposer.expedite(now);", ""),
            BackendSwitchScenariosTest.class,
            "paxosElectsThePreviousLeaderEarly",
            "the previous leader is elected"));
  }

  private static MutantCase detected(SourceMutant mutant, long firstSeed, String failure) {
    return new MutantCase(mutant, new MutantCase.Worlds(Seeds.class, firstSeed, 400), failure);
  }
}
