// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.mutant;

import static io.quorate.sim.mutant.MutantCase.story;

import io.quorate.s3.backup.S3RemoteLogManagerTest;
import io.quorate.s3.probe.StoreProbeTest;
import io.quorate.s3.protocol.AppendTest;
import io.quorate.s3.protocol.CompactionTest;
import io.quorate.s3.protocol.LostObjectTest;
import io.quorate.s3.protocol.TakeoverTest;
import io.quorate.s3.scenario.DegradedStorageScenariosTest;
import io.quorate.s3.scenario.ReaderInterleavingsTest;
import io.quorate.s3.scenario.ResumedEpochScenariosTest;
import io.quorate.s3.scenario.S3MembersTest;
import io.quorate.s3.scenario.S3ScenariosTest;
import io.quorate.s3.scenario.StoreOutageScenariosTest;
import io.quorate.s3.scenario.TakeoverInterleavingsTest;
import io.quorate.s3.scenario.UnreachablePeersTest;
import io.quorate.s3.world.BucketLossSimulation;
import io.quorate.s3.world.S3SimBackends;
import io.quorate.sim.Simulation;
import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantCase.Worlds;
import io.quorate.sim.mutant.MutantSuite;
import io.quorate.sim.mutant.OutboxMutants;
import io.quorate.sim.mutant.SourceMutant;
import java.time.Duration;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Verifies that some test fails whenever a protocol rule is broken. */
final class S3MutantsTest implements MutantSuite {

  /** Runs a simulation whose configuration and faults are derived from the seed. */
  static final class RandomSimulation implements LongFunction<@Nullable String> {
    private final Simulation simulation =
        Simulation.of(S3SimBackends.randomized()).features("none").time(Duration.ofSeconds(6));

    @Override
    public @Nullable String apply(long seed) {
      return simulation.seed(seed).run().failure();
    }
  }

  @Override
  public List<MutantCase> mutants() {
    return List.of(
        story(
            SourceMutant.named("write no heartbeats to the bucket")
                .replace(
                    "io.quorate.s3.protocol.BucketHeartbeatWriter",
                    "heartbeat.writeIfDue(epoch, clientRequests, now, out);",
                    ""),
            UnreachablePeersTest.class,
            "idleGroupKeepsItsLeaderAndFollowersReportTheCause",
            "the epoch after the links were cut"),
        story(
            SourceMutant.named("wait for a silent peer as long as it reconnects")
                .replace(
                    "io.quorate.core.runtime.apply.ResultVerifier",
                    "overdue || verdict",
                    "verdict"),
            UnreachablePeersTest.class,
            "newLeaderServesAlthoughASilentPeerKeepsReconnecting",
            "the new leader serves"),
        story(
            SourceMutant.named("wait for a hung state machine in a transfer")
                .replace(
                    "io.quorate.s3.protocol.LeaderState",
                    "transfer.fencingSinceNanos() <= now.monotonicNanos() - stepDownNanos",
                    "false"),
            UnreachablePeersTest.class,
            "hungLeaderGivesUpLeadershipInAConnectedGroup",
            "a new leader replaces"),
        story(
            SourceMutant.named("prefer the clients of an isolated leader to those of a majority")
                .replace(
                    "io.quorate.s3.protocol.LeaderFailureDetector",
                    "!isInMajorityWithoutLeader(now)",
                    "true"),
            UnreachablePeersTest.class,
            "majorityTakesOverFromAnIsolatedLeaderThatHasAClient",
            "the majority serves its client"),
        story(
            SourceMutant.named("keep an unreachable leader whose log grows")
                .replace(
                    "io.quorate.s3.protocol.LeaderFailureDetector",
                    "clientsLackLeader ? NEVER :",
                    ""),
            UnreachablePeersTest.class,
            "majorityTakesOverFromAnIsolatedLeaderWhoseLogGrows",
            "the majority serves its client"),
        story(
            SourceMutant.named("forget the waiting clients when the leader restarts")
                .replace("io.quorate.s3.protocol.LeaderFailureDetector", "!stillWaiting", "true"),
            UnreachablePeersTest.class,
            "followerTakesOverFromALeaderInARestartLoop",
            "the client is served"),
        story(
            SourceMutant.named("keep a leader that no client reaches")
                .replace(
                    "io.quorate.s3.protocol.LeaderFailureDetector",
                    "clientWaitingSinceNanos <= lastRedirectNanos - limitNanos",
                    "false"),
            UnreachablePeersTest.class,
            "followerTakesOverForAWaitingWriter",
            "the client is served"),
        story(
            SourceMutant.named("depose an unreachable leader that has clients")
                .replace("io.quorate.s3.protocol.BucketHeartbeatWriter", "clientRequests++;", ""),
            UnreachablePeersTest.class,
            "leaderWithAReaderIsKeptAlthoughOthersWait",
            "the epoch"),
        story(
            SourceMutant.named("do not retire a log whose root is briefly missing")
                .replace(
                    "io.quorate.s3.backup.S3RemoteLogManager",
                    "current = readExpectedRoot(blockingStore)",
                    "current = read(blockingStore, keys.root())"),
            S3RemoteLogManagerTest.class,
            "retiresALogWhoseRootIsBrieflyMissing",
            "the old snapshots"),
        story(
            SourceMutant.named("let a late member create the log of a destroyed group")
                .replace(
                    "io.quorate.s3.backup.S3RemoteLogManager", "if (occupied ||", "if (true ||"),
            S3RemoteLogManagerTest.class,
            "destroyedSwitchCreatesNoLog",
            "the log of the destroyed group"),
        story(
            OutboxMutants.effectsRunBeforeCatchUp(),
            S3ScenariosTest.class,
            "aLeaderThatCannotProveItAttemptsNothing",
            "expected: 1L"),
        story(
            SourceMutant.named("activate a version while a replica restarts")
                .replace(
                    "io.quorate.core.runtime.loop.StateMachineVersionManager",
                    "expected.including(current)",
                    "current"),
            S3ScenariosTest.class,
            "aCleanlyStoppedReplicaDelaysTheActivation",
            "the active version"),
        story(
            SourceMutant.named("keep leading while the state cannot be hashed")
                .replace(
                    "io.quorate.core.runtime.apply.ResultVerifier", "!hasher.isRunning()", "false"),
            S3ScenariosTest.class,
            "aNewLeaderThatCannotHashItsStateStepsDown",
            "the call completes"),
        story(
            SourceMutant.named("keep leading while a peer cannot hash its state")
                .replace(
                    "io.quorate.core.runtime.apply.ResultVerifier", "!hasher.isRunning()", "false"),
            S3ScenariosTest.class,
            "aNewLeaderWhosePeerCannotHashItsStateIsSuspended",
            "the suspension of the new leader"),
        story(
            SourceMutant.named("shut down without a state hash during a snapshot")
                .replace(
                    "io.quorate.core.runtime.apply.ResultSaver",
                    "return hasher.isScheduled(hashSlot);",
                    "return true;"),
            S3ScenariosTest.class,
            "aShutdownHashesTheStateAfterASlowSnapshot",
            "views for the snapshot and the hash"),
        story(
            SourceMutant.named("log results that no peer has confirmed")
                .replace(
                    "io.quorate.core.runtime.apply.ResultVerifier",
                    "checker.confirmedByPeers(record)",
                    "record"),
            S3ScenariosTest.class,
            "anIsolatedLeaderDoesNotImposeItsResults",
            "halted unexpectedly"),
        story(
            SourceMutant.named("let writes wait for their backoff after an outage")
                .replace(
                    "io.quorate.s3.protocol.StoreOutageDetector",
                    "pipeline.retryNow(now, out);",
                    ""),
            StoreOutageScenariosTest.class,
            "writesResumeSoonAfterAnOutage",
            "resumed in time"),
        story(
            SourceMutant.named("let reads wait for their backoff after an outage")
                .replace(
                    "io.quorate.s3.protocol.StoreOutageDetector", "reader.retryNow(now, out);", ""),
            StoreOutageScenariosTest.class,
            "readsResumeSoonAfterAnOutage",
            "resumed in time"),
        story(
            SourceMutant.named("keep the resend timer from before an outage")
                .replace(
                    "io.quorate.s3.protocol.append.AppendPipeline",
                    "slot.resendNanos != dueNanos",
                    "false"),
            StoreOutageScenariosTest.class,
            "outageDoesNotMultiplyTheRetriesOfAWrite",
            "retries with seed"),
        story(
            SourceMutant.named("let a read wait for the races of the bucket check")
                .replace("io.quorate.s3.probe.StoreProbe", "RACES.contains(requirement)", "true"),
            StoreProbeTest.class,
            "readsDoNotWaitForARace",
            "read back during a race"),
        story(
            SourceMutant.named("probe a throttling store")
                .replace(
                    "io.quorate.s3.protocol.store.StoreRequestTracker",
                    "!(result instanceof ObjectResult.Unclear)",
                    "isDefinite(result)"),
            StoreOutageScenariosTest.class,
            "throttlingStoreGetsNoProbes",
            "probes"),
        story(
            SourceMutant.named("probe the store of an idle group")
                .replace(
                    "io.quorate.s3.protocol.StoreOutageDetector", "!pipeline.isEmpty()", "true"),
            StoreOutageScenariosTest.class,
            "idleGroupSendsNoProbes",
            "probes"),
        story(
            SourceMutant.named("ignore a store outage during a transfer")
                .replace(
                    "io.quorate.s3.protocol.LeaderState",
                    "!epochEndResolver.isKnown()",
                    "isLeading()"),
            AppendTest.class,
            "leaderThatLosesTheStoreDuringATransferStalls",
            "the role without a store"),
        story(
            SourceMutant.named("download a snapshot again and again to a full disk")
                .replace(
                    "io.quorate.s3.protocol.replication.SnapshotDownloader",
                    "pauseNanos < PAUSE_MIN_NANOS",
                    "true"),
            DegradedStorageScenariosTest.class,
            "followerWithAFullDiskRarelyDownloadsTheSnapshot",
            "downloads in 100 s"),
        story(
            SourceMutant.named("count a probe as a write to the log")
                .replace(
                    "io.quorate.s3.protocol.store.StoreRequestTracker",
                    "done.request.key().startsWith(probePrefix)",
                    "false"),
            DegradedStorageScenariosTest.class,
            "probesDoNotHideFailingLogWrites",
            "a leader that cannot append"),
        story(
            SourceMutant.named("accept fenced commands in a resumed epoch")
                .replace(
                    "io.quorate.core.runtime.replica.CommandHandler",
                    "sequence == loop.lostEpoch()",
                    "false"),
            ResumedEpochScenariosTest.class,
            "aRetriedCommandOfAnEndedTaskIsRejected",
            "logged after it had ended"),
        story(
            SourceMutant.named("send the commands of an ended leader task")
                .replace(
                    "io.quorate.core.runtime.callback.LeadershipContext",
                    "if (isOver())",
                    "if (false)"),
            ResumedEpochScenariosTest.class,
            "anEndedTaskCannotSubmit",
            "the command of an ended task"),
        story(
            SourceMutant.named("start a leader task twice in one epoch")
                .replace(
                    "io.quorate.core.runtime.replica.Replica", " && epoch != loop.lostEpoch()", ""),
            ResumedEpochScenariosTest.class,
            "aTaskWaitsForANewEpochIfTheStoreReturnsFull",
            "epochs of the leader tasks"),
        story(
            SourceMutant.named("forget a snapshot that is taken during an outage")
                .replace(
                    "io.quorate.s3.protocol.LeaderState",
                    "publisher.offer(saved);",
                    "if (isLeading()) publisher.offer(saved);"),
            ResumedEpochScenariosTest.class,
            "aSnapshotFromTheOutageIsUploaded",
            "the uploaded snapshot"),
        swarm(OutboxMutants.effectsRunOnFollower(), 2),
        swarm(OutboxMutants.timersNotSaved(), 2),
        swarm(OutboxMutants.effectsNotSaved(), 3),
        story(
            S3Mutants.clockBeforeQueues(),
            S3ScenariosTest.class,
            "leaderPausedMidTurnServesNoStaleLeaseRead",
            "stale read"),
        story(
            S3Mutants.followsWallClock(),
            S3ScenariosTest.class,
            "forwardClockStepExpiresNoLiveSession",
            "did not succeed"),
        swarm(S3Mutants.haltWithoutConfirmation(), 1),
        new MutantCase(
            S3Mutants.listsPartialName(), new Worlds(RandomSimulation.class, 1, 20), "final slash"),
        story(
            SourceMutant.named("restart a store check after one failed write")
                .replace(
                    "io.quorate.s3.probe.ProbeClient", "usable.size() == keys.size()", "false"),
            StoreProbeTest.class,
            "oneFailedWriteDoesNotRestartTheLongestCheck",
            "inconclusive runs"),
        story(
            SourceMutant.named("continue a store check after a write has timed out")
                .replace("io.quorate.s3.probe.ProbeClient", "&& inTime", ""),
            StoreProbeTest.class,
            "timedOutWriteRestartsTheLongestCheck",
            "the result after a timeout"),
        story(
            S3Mutants.undiscoveredLeaderSuspected(),
            S3MembersTest.class,
            "newMemberDoesNotSuspectUndiscoveredLeader",
            "expected: 1L"),
        story(
            S3Mutants.rootCountsAsHeartbeat(),
            S3ScenariosTest.class,
            "publishedSnapshotDoesNotDelayFailover",
            "a new leader replaces"),
        story(
            S3Mutants.collectorReadsFenceMarkers(),
            CompactionTest.class,
            "collectsLeftoverEntryAfterManyEpochs",
            "the leftover entry exists"),
        story(
            S3Mutants.takeoverHaltsWithoutConfirmation(),
            TakeoverTest.class,
            "takeoverToleratesOneCorruptRead",
            "checksum mismatch"),
        story(
            SourceMutant.named("delete the snapshot that a follower is reading")
                .replace(
                    "io.quorate.s3.protocol.compaction.SnapshotPublisher",
                    "waitsForFollower(published, snapshot)",
                    "false"),
            CompactionTest.class,
            "laggingFollowerPostponesSnapshotForOneSweepInterval",
            "expected: 10L"),
        loss(S3Mutants.gapEndsTheLog(), 1),
        loss(S3Mutants.createsAmongObjects(), 1),
        loss(S3Mutants.forgetsCommitSlot(), 1),
        story(
            S3Mutants.ignoresPeers(),
            LostObjectTest.class,
            "runningPeerRevealsLostLastEntry",
            "the gap is fenced"),
        story(
            S3Mutants.trustsAnySnapshot(),
            LostObjectTest.class,
            "snapshotOfAnUnknownLogIsNoEvidence",
            "the halts of the intact replica"),
        story(
            S3Mutants.ignoresVerifiedSnapshot(),
            LostObjectTest.class,
            "snapshotThatMatchedTheLogIsEvidence",
            "the halts of the restarted leader"),
        swarm(S3Mutants.noFencing(), 1),
        swarm(S3Mutants.fenceMarkersDeleted(), 3),
        swarm(S3Mutants.deletedBeforeWatermark(), 2),
        swarm(S3Mutants.anyDurableSlot(), 1),
        swarm(S3Mutants.failure412(), 5),
        swarm(S3Mutants.noLeaseWait(), 1),
        swarm(S3Mutants.otherBytes(), 3),
        swarm(S3Mutants.noNonce(), 3),
        swarm(S3Mutants.oldEpoch(), 2),
        story(
            S3Mutants.freshEtag(),
            TakeoverInterleavingsTest.class,
            "truncationAbortsSlowTakeover",
            "epoch 2 begins at"),
        story(
            S3Mutants.unconfirmedFenceMarker(),
            TakeoverInterleavingsTest.class,
            "lateFenceMarkerOnDeletedData",
            "a committed entry as not committed"),
        story(
            S3Mutants.readWithoutRoot(),
            ReaderInterleavingsTest.class,
            "partitionedLeaderServesNoStaleRead",
            "stale read"),
        story(
            S3Mutants.noLeaseWait(),
            ReaderInterleavingsTest.class,
            "partitionedLeaderServesNoStaleLeaseRead",
            "Wait for the previous lease to expire before writing"),
        story(
            S3Mutants.leaseFromRetry(),
            ReaderInterleavingsTest.class,
            "lateWriteConfirmationDoesNotRenewLease",
            "stale read"),
        story(
            S3Mutants.noBarrier(),
            ReaderInterleavingsTest.class,
            "leaderReadSeesEntryServedByFollower",
            "stale read"),
        story(
            S3Mutants.boundedWithoutBarrier(),
            ReaderInterleavingsTest.class,
            "boundedReadSeesEntryServedByFollower",
            "stale read"),
        story(
            S3Mutants.pullBelowEpoch(),
            ReaderInterleavingsTest.class,
            "ignoresOrphanAfterPushFromNewEpoch",
            "chain breaks"));
  }

  private static MutantCase loss(SourceMutant mutant, long seed) {
    return new MutantCase(mutant, new Worlds(BucketLossSimulation.Runner.class, seed, 300), "");
  }

  private static MutantCase swarm(SourceMutant mutant, long seed) {
    return new MutantCase(mutant, new Worlds(RandomSimulation.class, seed, 20), "");
  }
}
