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
import io.quorate.sim.mutant.RuleMutants;
import io.quorate.sim.mutant.RuntimeMutants;
import io.quorate.sim.mutant.SourceMutant;
import io.quorate.sim.rule.Rule;
import java.time.Duration;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Verifies that some test fails whenever a rule of {@code docs/protocol/s3.md} is broken. */
final class S3MutantsTest implements MutantSuite {
  private static final String PROTOCOL = "io.quorate.s3.protocol.";
  private static final String CLAIM = PROTOCOL + "election.TakeoverAttempt";
  private static final String PIPELINE = PROTOCOL + "append.AppendPipeline";
  private static final String LEADERSHIP = PROTOCOL + "LeaderState";
  private static final String EPOCH_END = PROTOCOL + "EpochEndResolver";
  private static final String FOLLOWING = PROTOCOL + "FollowerState";
  private static final String PUBLISHER = PROTOCOL + "compaction.SnapshotPublisher";
  private static final String READS = PROTOCOL + "reads.LeaderReadHandler";

  private static final SourceMutant NO_LEASE_WAIT =
      SourceMutant.named(
              "skip the lease wait (rule: Wait for the previous lease to expire before writing)")
          .replace(
              LEADERSHIP,
              "long wait = context.config().leaseWaitNanos(leaseMillis);",
              "long wait = 0;");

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
            SourceMutant.named("wait for silent members before a takeover")
                .replace(PROTOCOL + "members.MembershipView", "&& !silence.isSilent(other)", ""),
            S3MembersTest.class,
            "crashedMembersDoNotDelayAFailover",
            "the takeover begins"),
        story(
            SourceMutant.named("forget the silence of members with each leader")
                .replace(
                    FOLLOWING,
                    "adopt(heartbeat.silentMillis(), now)",
                    "adopt(java.util.Map.of(), now)"),
            S3MembersTest.class,
            "membersExpireWhileLeadersKeepCrashing",
            "the members after the crash loop"),
        story(
            RuntimeMutants.ownClockTrusted(),
            S3ScenariosTest.class,
            "aLeaderThatStartedTwoDaysAheadKeepsTheTime",
            "ahead of the true time"),
        story(
            SourceMutant.named("write no heartbeats to the bucket")
                .replace(
                    PROTOCOL + "BucketHeartbeatWriter",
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
                    LEADERSHIP,
                    "transfer.fencingSinceNanos() <= now.monotonicNanos() - stepDownNanos",
                    "false"),
            UnreachablePeersTest.class,
            "hungLeaderGivesUpLeadershipInAConnectedGroup",
            "a new leader replaces"),
        story(
            SourceMutant.named("prefer the clients of an isolated leader to those of a majority")
                .replace(
                    PROTOCOL + "LeaderFailureDetector", "!isInMajorityWithoutLeader(now)", "true"),
            UnreachablePeersTest.class,
            "majorityTakesOverFromAnIsolatedLeaderThatHasAClient",
            "the majority serves its client"),
        story(
            SourceMutant.named("keep an unreachable leader whose log grows")
                .replace(PROTOCOL + "LeaderFailureDetector", "clientsLackLeader ? NEVER :", ""),
            UnreachablePeersTest.class,
            "majorityTakesOverFromAnIsolatedLeaderWhoseLogGrows",
            "the majority serves its client"),
        story(
            SourceMutant.named("forget the waiting clients when the leader restarts")
                .replace(PROTOCOL + "LeaderFailureDetector", "!stillWaiting", "true"),
            UnreachablePeersTest.class,
            "followerTakesOverFromALeaderInARestartLoop",
            "the client is served"),
        story(
            SourceMutant.named("keep a leader that no client reaches")
                .replace(
                    PROTOCOL + "LeaderFailureDetector",
                    "clientWaitingSinceNanos <= lastRedirectNanos - limitNanos",
                    "false"),
            UnreachablePeersTest.class,
            "followerTakesOverForAWaitingWriter",
            "the client is served"),
        story(
            SourceMutant.named("depose an unreachable leader that has clients")
                .replace(PROTOCOL + "BucketHeartbeatWriter", "clientRequests++;", ""),
            UnreachablePeersTest.class,
            "leaderWithAReaderIsKeptAlthoughOthersWait",
            "the epoch"),
        story(
            SourceMutant.named("do not retire a log whose root is briefly missing")
                .replace(
                    "io.quorate.s3.backup.S3RemoteLogManager",
                    "current = readExpectedRoot(objects)",
                    "current = read(objects, keys.root())"),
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
                .replace(PROTOCOL + "StoreOutageDetector", "pipeline.retryNow(now, out);", ""),
            StoreOutageScenariosTest.class,
            "writesResumeSoonAfterAnOutage",
            "resumed in time"),
        story(
            SourceMutant.named("let reads wait for their backoff after an outage")
                .replace(PROTOCOL + "StoreOutageDetector", "reader.retryNow(now, out);", ""),
            StoreOutageScenariosTest.class,
            "readsResumeSoonAfterAnOutage",
            "resumed in time"),
        story(
            SourceMutant.named("keep the resend timer from before an outage")
                .replace(PIPELINE, "slot.resendNanos != dueNanos", "false"),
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
                    PROTOCOL + "store.StoreRequestTracker",
                    "!(result instanceof ObjectResult.Unclear)",
                    "isDefinite(result)"),
            StoreOutageScenariosTest.class,
            "throttlingStoreGetsNoProbes",
            "probes"),
        story(
            SourceMutant.named("probe the store of an idle group")
                .replace(PROTOCOL + "StoreOutageDetector", "!pipeline.isEmpty()", "true"),
            StoreOutageScenariosTest.class,
            "idleGroupSendsNoProbes",
            "probes"),
        story(
            SourceMutant.named("ignore a store outage during a transfer")
                .replace(LEADERSHIP, "!epochEndResolver.isKnown()", "isLeading()"),
            AppendTest.class,
            "leaderThatLosesTheStoreDuringATransferStalls",
            "the role without a store"),
        story(
            SourceMutant.named("download a snapshot again and again to a full disk")
                .replace(
                    PROTOCOL + "replication.SnapshotDownloader",
                    "pauseNanos < PAUSE_MIN_NANOS",
                    "true"),
            DegradedStorageScenariosTest.class,
            "followerWithAFullDiskRarelyDownloadsTheSnapshot",
            "downloads in 100 s"),
        story(
            SourceMutant.named("count a probe as a write to the log")
                .replace(
                    PROTOCOL + "store.StoreRequestTracker",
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
                    LEADERSHIP,
                    "publisher.offer(saved);",
                    "if (isLeading()) publisher.offer(saved);"),
            ResumedEpochScenariosTest.class,
            "aSnapshotFromTheOutageIsUploaded",
            "the uploaded snapshot"),
        swarm(OutboxMutants.effectsRunOnFollower(), 2),
        swarm(OutboxMutants.timersNotSaved(), 2),
        swarm(OutboxMutants.effectsNotSaved(), 3),
        // New inputs then get a stale timestamp.
        story(
            SourceMutant.named("read the clock before polling the queues")
                .replace(
                    "io.quorate.core.runtime.loop.ReplicaLoop",
                    "public long turn(Now read) {",
                    "public long turn(Now read) { gather();"),
            S3ScenariosTest.class,
            "leaderPausedMidTurnServesNoStaleLeaseRead",
            "stale read"),
        story(
            RuntimeMutants.wallClockTrusted(),
            S3ScenariosTest.class,
            "forwardClockStepExpiresNoLiveSession",
            "did not succeed"),
        swarm(
            SourceMutant.named(
                    "halt as soon as the root appears missing (rule: Confirm a fault before"
                        + " halting)")
                .replace(
                    PROTOCOL + "store.FatalErrorVerifier",
                    "return observationCount > 1 && sentNanos - firstObservedNanos >="
                        + " CONFIRMATION_NANOS;",
                    "return true;"),
            1),
        // S3 Express refuses such a prefix.
        new MutantCase(
            SourceMutant.named("list a prefix without a final slash")
                .replace(
                    PROTOCOL + "compaction.SnapshotAuditor",
                    "keys.snapshot(location)",
                    "keys.snapshot(location) + \"part-\""),
            new Worlds(RandomSimulation.class, 1, 20),
            "final slash"),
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
            SourceMutant.named(
                    "suspect the leader before discovering it (rule: Discover the leader before"
                        + " suspecting it)")
                .replace(
                    PROTOCOL + "LeaderFailureDetector",
                    "long timeoutStartNanos = Math.max(lastContactNanos,"
                        + " registry.discoveryFinishedNanos());",
                    "long timeoutStartNanos = lastContactNanos;"),
            S3MembersTest.class,
            "newMemberDoesNotSuspectUndiscoveredLeader",
            "expected: 1L"),
        // The leader may have crashed since it published the snapshot.
        story(
            SourceMutant.named(
                    "treat a new root as a heartbeat (rule: Take over only from an unresponsive"
                        + " leader)")
                .replace(
                    FOLLOWING,
                    "if (root.epoch() > state.epoch()) {",
                    "onLeaderAlive(\"a new root\", now); if (root.epoch() > state.epoch()) {"),
            S3ScenariosTest.class,
            "publishedSnapshotDoesNotDelayFailover",
            "a new leader replaces"),
        // The collector has a limited number of reads for each pass.
        story(
            SourceMutant.named("read retained fence markers during garbage collection")
                .replace(
                    PROTOCOL + "compaction.GarbageCollector",
                    "if (isFenceMarker(item)) {",
                    "if (isFenceMarker(item)) { reads++;"),
            CompactionTest.class,
            "collectsLeftoverEntryAfterManyEpochs",
            "the leftover entry exists"),
        story(
            SourceMutant.named(
                    "halt a takeover after one corrupt read (rule: Confirm a fault before halting)")
                .replace(CLAIM, "errorVerifier.isConfirmed(key, now.monotonicNanos())", "true"),
            TakeoverTest.class,
            "takeoverToleratesOneCorruptRead",
            "checksum mismatch"),
        story(
            SourceMutant.named("delete the snapshot that a follower is reading")
                .replace(PUBLISHER, "waitsForFollower(published, snapshot)", "false"),
            CompactionTest.class,
            "laggingFollowerPostponesSnapshotForOneSweepInterval",
            "expected: 10L"),
        // The first missing slot of the open epoch is taken for the end of the log.
        loss(
            SourceMutant.named("fence a gap (rule: Audit the log before fencing or sweeping it)")
                .replace(FOLLOWING, "takeover.audit(then, effects);", ""),
            1),
        loss(
            SourceMutant.named(
                    "ignore old objects (rule: Create a group only in an empty location)")
                .replace(PROTOCOL + "election.GroupBootstrap", "evidence == null", "true"),
            1),
        loss(
            SourceMutant.named("forget the commit slot at a restart")
                .replace(PROTOCOL + "S3Replica", "durable.committed()", "0"),
            1),
        story(
            SourceMutant.named("ignore the commit slots of peers")
                .replace(PROTOCOL + "PeerCommitPoll", "pong.committed()", "0"),
            LostObjectTest.class,
            "runningPeerRevealsLostLastEntry",
            "the gap is fenced"),
        story(
            SourceMutant.named("take any local snapshot as proof of a commit")
                .replace(PROTOCOL + "S3Replica", "unprovenSlot = snapshot.slot();", ""),
            LostObjectTest.class,
            "snapshotOfAnUnknownLogIsNoEvidence",
            "the halts of the intact replica"),
        story(
            SourceMutant.named("take no verified snapshot as proof of a commit")
                .replace(
                    PROTOCOL + "replication.LogFetcher",
                    "rootCache.recordCommit(position.epoch(), position.slot());",
                    ""),
            LostObjectTest.class,
            "snapshotThatMatchedTheLogIsEvidence",
            "the halts of the restarted leader"),
        swarm(RuleMutants.without(Rule.SEAL), 1),
        swarm(
            SourceMutant.named(
                    "delete fence markers (rule: Keep the fence marker that ends an epoch)")
                .replace(
                    PUBLISHER,
                    "deletions.add(context.keys().slot(segment.epoch(), slot), now, out);",
                    """
                    deletions.add(context.keys().slot(segment.epoch(), slot), now, out);
                            if (slot + 1 == segment.end()) {
                              deletions.add(context.keys().slot(segment.epoch(), slot + 1), now, out);
                            }
                    """),
            3),
        swarm(
            SourceMutant.named(
                    "delete before watermark (rule: Raise the watermark before deleting)")
                .replace(
                    PUBLISHER,
                    "    rootUpdate = started;\n    started.send(now, out);",
                    """
                        rootUpdate = started;
                        for (long slot = before.truncateSlot(); slot < next.truncateSlot(); slot++) {
                          EpochSlotRange segment = before.segmentOf(slot);
                          if (segment != null) {
                            deletions.add(context.keys().slot(segment.epoch(), slot), now, out);
                          }
                        }
                        started.send(now, out);
                    """),
            2),
        // A durable slot is acknowledged without waiting for earlier slots.
        swarm(RuleMutants.without(Rule.NO_GAPS), 1),
        // A 412 response is taken as proof that another writer owns the slot.
        swarm(RuleMutants.without(Rule.READ_BACK), 5),
        swarm(NO_LEASE_WAIT, 1),
        swarm(
            SourceMutant.named(
                    "retry with different content (rule: Retry writes with identical content)")
                .replace(
                    PIPELINE,
                    "new ObjectRequest.Create(slot.key, slot.bytes),",
                    "new ObjectRequest.Create(slot.key, slot.attempts == 1 ? slot.bytes :"
                        + " other(slot)),")
                .replace(
                    PIPELINE,
                    "  private boolean isResolved(InFlightSlot slot) {",
                    """
                      private byte[] other(InFlightSlot slot) {
                        try {
                          Entry entry =
                              ((LogObject.Data)
                                      LogObject.decode(slot.key, group, epoch, slot.slot, slot.bytes))
                                  .entry();
                          Entry later =
                              Entry.seal(
                                  entry.frame().clone(),
                                  entry.kind(),
                                  entry.slot(),
                                  entry.epoch(),
                                  entry.firstIndex(),
                                  entry.count(),
                                  entry.timeNanos() + slot.attempts,
                                  entry.parentHash());
                          return new LogObject.Data(later, context.runId()).encode(group);
                        } catch (CorruptObjectException e) {
                          throw new IllegalStateException(e);
                        }
                      }

                      private boolean isResolved(InFlightSlot slot) {
                    """),
            3),
        swarm(
            SourceMutant.named("no nonce (rule: Give each root a new nonce)")
                .replace(
                    CLAIM,
                    "            context.randomId(),\n",
                    "            new java.util.UUID(0, 0),\n")
                .replace(PUBLISHER, "context.randomId()", "new java.util.UUID(0, 0)"),
            3),
        swarm(
            SourceMutant.named(
                    "restart into the old epoch (rule: Claim a new epoch after every restart)")
                .replace(
                    PROTOCOL + "store.ReplicaContext",
                    "        randomId(seat.random()),\n",
                    "        new UUID(0, seat.self().value().hashCode()),\n")
                .replace(
                    FOLLOWING,
                    "startTakeover(\"epoch \" + root.epoch() + \" was previously led by this"
                        + " node\", now, out);",
                    "becomeFollower(reason, now, out);")
                .replace(
                    FOLLOWING,
                    "    reads.onEndOfLog(sentNanos, log.committed().slot(), now, out);\n",
                    """
                        if (rootCache.requireRoot().leader().runId().equals(context.runId())
                            && takeover == null
                            && !fenced) {
                          becomeLeader(0, now, out);
                          return;
                        }
                        reads.onEndOfLog(sentNanos, log.committed().slot(), now, out);
                    """)
                .replace(
                    LEADERSHIP,
                    "            && log.head().slot() + 1 == root.openSegment().start(),",
                    ","),
            2),
        story(
            SourceMutant.named(
                    "take over with a fresh ETag (rule: Take over only if the root is unchanged"
                        + " since before the log scan)")
                .replace(CLAIM, "return !ended && rootCache.isCurrent(baseRoot);", "return !ended;")
                .replace(
                    CLAIM,
                    "if (!ended && !rootCache.isCurrent(baseRoot) && !wroteCurrentRoot()) {",
                    "if (!ended && rootCache.requireRoot().epoch() != baseRoot.epoch() &&"
                        + " !wroteCurrentRoot()) {")
                .replace(
                    CLAIM,
                    "    fencer.stop();\n    RootManifest next =\n        baseRoot.withNewLeader(",
                    """
                        fencer.stop();
                        reader.read((sentNanos, later, more) -> replaceNow(later, more), now, out);
                      }

                      private void replaceNow(Now now, Effects out) {
                        RootManifest next =
                            rootCache.requireRoot().withNewLeader(
                    """)
                .replace(
                    CLAIM,
                    "new RootManifestUpdate(store, baseRoot, etag, next, this);",
                    "new RootManifestUpdate(store, rootCache.requireRoot(),"
                        + " String.valueOf(rootCache.etag()), next, this);"),
            TakeoverInterleavingsTest.class,
            "truncationAbortsSlowTakeover",
            "epoch 2 begins at"),
        story(
            SourceMutant.named(
                    "trust a marker without reading the root (rule: Reread the root object after"
                        + " finding a fence marker or a log gap)")
                .replace(
                    EPOCH_END,
                    "    confirming = true;\n",
                    """
                        if (!confirming) {
                          resolveAt(fencedAt, now, out);
                          return;
                        }
                    """),
            TakeoverInterleavingsTest.class,
            "lateFenceMarkerOnDeletedData",
            "a committed entry as not committed"),
        story(
            SourceMutant.named(
                    "serve a read without the root (rule: Check the root after a read arrives)")
                .replace(
                    READS,
                    "case ReadConsistency.Linearizable linearizable -> false;",
                    "case ReadConsistency.Linearizable linearizable -> true;"),
            ReaderInterleavingsTest.class,
            "partitionedLeaderServesNoStaleRead",
            "stale read"),
        story(
            NO_LEASE_WAIT,
            ReaderInterleavingsTest.class,
            "partitionedLeaderServesNoStaleLeaseRead",
            "Wait for the previous lease to expire before writing"),
        story(
            SourceMutant.named(
                    "renew a lease from a retry (rule: Measure a lease from the first attempt to"
                        + " renew it)")
                .replace(
                    PIPELINE,
                    "leader.onStored(oldest.slot, oldest.firstSentNanos, now, out);",
                    "leader.onStored(oldest.slot, now.monotonicNanos(), now, out);"),
            ReaderInterleavingsTest.class,
            "lateWriteConfirmationDoesNotRenewLease",
            "stale read"),
        // Followers may already have served the entries in flight to clients.
        story(
            SourceMutant.named(
                    "read without the barrier (rule: Wait for pending writes before serving a"
                        + " read)")
                .replace(
                    READS,
                    "return sent ? sentSlot.getAsLong() :",
                    "return sent && false ? sentSlot.getAsLong() :"),
            ReaderInterleavingsTest.class,
            "leaderReadSeesEntryServedByFollower",
            "stale read"),
        // A slow write may already be stored, so a read can exceed its staleness bound.
        story(
            SourceMutant.named(
                    "serve bounded reads without the barrier (rule: Wait for pending writes before"
                        + " serving a read)")
                .replace(READS, "|| isOlderThanBound(consistency, now));", ");"),
            ReaderInterleavingsTest.class,
            "boundedReadSeesEntryServedByFollower",
            "stale read"),
        story(
            SourceMutant.named(
                    "accept an entry from an older epoch (rule: Validate the parent hash and epoch"
                        + " of each entry)")
                .replace(
                    PROTOCOL + "log.LogPosition",
                    "&& entry.epoch() >= epoch && entry.parentHash().equals(hash)",
                    ""),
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
