// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.mutant;

import static io.quorate.sim.mutant.SourceMutant.named;

import io.quorate.s3.backup.S3RemoteLogManagerTest;
import io.quorate.s3.probe.StoreProbeTest;
import io.quorate.s3.protocol.AppendTest;
import io.quorate.s3.protocol.CompactionTest;
import io.quorate.s3.protocol.LostObjectTest;
import io.quorate.s3.protocol.TakeoverTest;
import io.quorate.s3.scenario.ReaderInterleavingsTest;
import io.quorate.s3.scenario.ResumedEpochScenariosTest;
import io.quorate.s3.scenario.S3MembersTest;
import io.quorate.s3.scenario.S3ScenariosTest;
import io.quorate.s3.scenario.StoreOutageScenariosTest;
import io.quorate.s3.scenario.TakeoverInterleavingsTest;
import io.quorate.s3.world.BucketLossSimulation;
import io.quorate.s3.world.S3SimBackends;
import io.quorate.sim.Simulation;
import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantSuite;
import io.quorate.sim.mutant.OutboxMutants;
import io.quorate.sim.mutant.RuleMutants;
import io.quorate.sim.mutant.RuntimeMutants;
import io.quorate.sim.mutant.SourceMutant;
import io.quorate.sim.rule.Rule;
import java.time.Duration;
import java.util.List;

/** Verifies that some test fails whenever a rule of {@code docs/protocol/s3.md} is broken. */
final class S3MutantsTest implements MutantSuite {
  private static final SourceMutant NO_LEASE_WAIT =
      named("skip the lease wait (rule: Wait for the previous lease to expire before writing)")
          .replace(
              "LeaderState",
              "long wait = context.config().leaseWaitNanos(leaseMillis);",
              "long wait = 0;");

  /** Runs a simulation whose configuration and faults are derived from the seed. */
  private static final Simulation RANDOM_SIMULATION =
      Simulation.of(S3SimBackends.randomized()).features("none").time(Duration.ofSeconds(6));

  @Override
  public List<MutantCase> mutants() {
    return List.of(
        named("retry the read of an S3 entry that has been pushed")
            .replace("LogFetcher", "if (slot <= log.committed().slot()) {", "if (false) {")
            .failsTest(
                S3ScenariosTest.class,
                "followerWithoutAStoreDoesNotRetryReadsOfPushedEntries",
                "requests after the pushes"),
        named("wait for silent members before a takeover")
            .replace("MembershipView", "&& !silence.isSilent(other)", "")
            .failsTest(
                S3MembersTest.class, "crashedMembersDoNotDelayAFailover", "the takeover begins"),
        named("forget the silence of members with each leader")
            .replace(
                "FollowerState",
                "adopt(heartbeat.silentMillis(), now)",
                "adopt(java.util.Map.of(), now)")
            .failsTest(
                S3MembersTest.class,
                "membersExpireWhileLeadersKeepCrashing",
                "the members after the crash loop"),
        RuntimeMutants.ownClockTrusted()
            .failsTest(
                S3ScenariosTest.class,
                "aLeaderThatStartedTwoDaysAheadKeepsTheTime",
                "ahead of the true time"),
        named("write no heartbeats to the bucket")
            .replace(
                "BucketHeartbeatWriter",
                "heartbeat.writeIfDue(epoch, clientRequests, now, out);",
                "")
            .failsTest(
                S3ScenariosTest.class,
                "idleGroupKeepsItsLeaderAndFollowersReportTheCause",
                "the epoch after the links were cut"),
        named("wait for a silent peer as long as it reconnects")
            .replace("ResultVerifier", "overdue || verdict", "verdict")
            .failsTest(
                S3ScenariosTest.class,
                "newLeaderServesAlthoughASilentPeerKeepsReconnecting",
                "the new leader serves"),
        named("wait for a hung state machine in a transfer")
            .replace(
                "LeaderState",
                "transfer.fencingSinceNanos() <= now.monotonicNanos() - stepDownNanos",
                "false")
            .failsTest(
                S3ScenariosTest.class,
                "hungLeaderGivesUpLeadershipInAConnectedGroup",
                "a new leader replaces"),
        named("prefer the clients of an isolated leader to those of a majority")
            .replace("LeaderFailureDetector", "!isInMajorityWithoutLeader(now)", "true")
            .failsTest(
                S3ScenariosTest.class,
                "majorityTakesOverFromAnIsolatedLeaderThatHasAClient",
                "the majority serves its client"),
        named("keep an unreachable leader whose log grows")
            .replace("LeaderFailureDetector", "clientsLackLeader ? NEVER :", "")
            .failsTest(
                S3ScenariosTest.class,
                "majorityTakesOverFromAnIsolatedLeaderWhoseLogGrows",
                "the majority serves its client"),
        named("forget the waiting clients when the leader restarts")
            .replace("LeaderFailureDetector", "!stillWaiting", "true")
            .failsTest(
                S3ScenariosTest.class,
                "followerTakesOverFromALeaderInARestartLoop",
                "the client is served"),
        named("keep a leader that no client reaches")
            .replace(
                "LeaderFailureDetector",
                "clientWaitingSinceNanos <= lastRedirectNanos - limitNanos",
                "false")
            .failsTest(
                S3ScenariosTest.class,
                "followerTakesOverForAWaitingWriter",
                "the client is served"),
        named("depose an unreachable leader that has clients")
            .replace("BucketHeartbeatWriter", "clientRequests++;", "")
            .failsTest(
                S3ScenariosTest.class, "leaderWithAReaderIsKeptAlthoughOthersWait", "the epoch"),
        named("do not retire a log whose root is briefly missing")
            .replace(
                "S3RemoteLogManager",
                "current = readExpectedRoot(objects)",
                "current = read(objects, keys.root())")
            .failsTest(
                S3RemoteLogManagerTest.class,
                "retiresALogWhoseRootIsBrieflyMissing",
                "the old snapshots"),
        named("let a late member create the log of a destroyed group")
            .replace("S3RemoteLogManager", "if (occupied ||", "if (true ||")
            .failsTest(
                S3RemoteLogManagerTest.class,
                "destroyedSwitchCreatesNoLog",
                "the log of the destroyed group"),
        OutboxMutants.effectsRunBeforeCatchUp()
            .failsTest(
                S3ScenariosTest.class, "aLeaderThatCannotProveItAttemptsNothing", "expected: 1L"),
        named("activate a version while a replica restarts")
            .replace("StateMachineVersionManager", "expected.including(current)", "current")
            .failsTest(
                S3ScenariosTest.class,
                "aCleanlyStoppedReplicaDelaysTheActivation",
                "the active version"),
        named("keep leading while the state cannot be hashed")
            .replace("ResultVerifier", "!hasher.isRunning()", "false")
            .failsTest(
                S3ScenariosTest.class,
                "aNewLeaderThatCannotHashItsStateStepsDown",
                "the call completes"),
        named("keep leading while a peer cannot hash its state")
            .replace("ResultVerifier", "!hasher.isRunning()", "false")
            .failsTest(
                S3ScenariosTest.class,
                "aNewLeaderWhosePeerCannotHashItsStateIsSuspended",
                "the suspension of the new leader"),
        named("shut down without a state hash during a snapshot")
            .replace("ResultSaver", "return hasher.isScheduled(hashSlot);", "return true;")
            .failsTest(
                S3ScenariosTest.class,
                "aShutdownHashesTheStateAfterASlowSnapshot",
                "views for the snapshot and the hash"),
        named("log results that no peer has confirmed")
            .replace("ResultVerifier", "checker.confirmedByPeers(record)", "record")
            .failsTest(
                S3ScenariosTest.class,
                "anIsolatedLeaderDoesNotImposeItsResults",
                "halted unexpectedly"),
        named("let writes wait for their backoff after an outage")
            .replace("StoreOutageDetector", "pipeline.retryNow(now, out);", "")
            .failsTest(S3ScenariosTest.class, "writesResumeSoonAfterAnOutage", "resumed in time"),
        named("let reads wait for their backoff after an outage")
            .replace("StoreOutageDetector", "reader.retryNow(now, out);", "")
            .failsTest(S3ScenariosTest.class, "readsResumeSoonAfterAnOutage", "resumed in time"),
        named("keep the resend timer from before an outage")
            .replace("AppendPipeline", "slot.resendNanos != dueNanos", "false")
            .failsTest(
                StoreOutageScenariosTest.class,
                "outageDoesNotMultiplyTheRetriesOfAWrite",
                "retries with seed"),
        named("let a read wait for the races of the bucket check")
            .replace("StoreProbe", "RACES.contains(requirement)", "true")
            .failsTest(StoreProbeTest.class, "readsDoNotWaitForARace", "read back during a race"),
        named("probe a throttling store")
            .replace(
                "StoreRequestTracker",
                "!(result instanceof ObjectResult.Unclear)",
                "isDefinite(result)")
            .failsTest(S3ScenariosTest.class, "throttlingStoreGetsNoProbes", "probes"),
        named("probe the store of an idle group")
            .replace("StoreOutageDetector", "!pipeline.isEmpty()", "true")
            .failsTest(S3ScenariosTest.class, "idleGroupSendsNoProbes", "probes"),
        named("ignore a store outage during a transfer")
            .replace("LeaderState", "!epochEndResolver.isKnown()", "isLeading()")
            .failsTest(
                AppendTest.class,
                "leaderThatLosesTheStoreDuringATransferStalls",
                "the role without a store"),
        named("download a snapshot again and again to a full disk")
            .replace("SnapshotDownloader", "pauseNanos < PAUSE_MIN_NANOS", "true")
            .failsTest(
                S3ScenariosTest.class,
                "followerWithAFullDiskRarelyDownloadsTheSnapshot",
                "downloads in 100 s"),
        named("count a probe as a write to the log")
            .replace("StoreRequestTracker", "done.request.key().startsWith(probePrefix)", "false")
            .failsTest(
                StoreOutageScenariosTest.class,
                "probesDoNotHideFailingLogWrites",
                "a leader that cannot append"),
        named("accept fenced commands in a resumed epoch")
            .replace("CommandHandler", "sequence == loop.lostEpoch()", "false")
            .failsTest(
                ResumedEpochScenariosTest.class,
                "aRetriedCommandOfAnEndedTaskIsRejected",
                "logged after it had ended"),
        named("send the commands of an ended leader task")
            .replace("LeadershipContext", "if (isOver())", "if (false)")
            .failsTest(
                ResumedEpochScenariosTest.class,
                "anEndedTaskCannotSubmit",
                "the command of an ended task"),
        named("start a leader task twice in one epoch")
            .replace("Replica", " && epoch != loop.lostEpoch()", "")
            .failsTest(
                ResumedEpochScenariosTest.class,
                "aTaskWaitsForANewEpochIfTheStoreReturnsFull",
                "epochs of the leader tasks"),
        named("forget a snapshot that is taken during an outage")
            .replace(
                "LeaderState",
                "publisher.offer(saved);",
                "if (isLeading()) publisher.offer(saved);")
            .failsTest(
                ResumedEpochScenariosTest.class,
                "aSnapshotFromTheOutageIsUploaded",
                "the uploaded snapshot"),
        OutboxMutants.effectsRunOnFollower().failsSeeds(RANDOM_SIMULATION, 2, 20, ""),
        OutboxMutants.timersNotSaved().failsSeeds(RANDOM_SIMULATION, 2, 20, ""),
        OutboxMutants.effectsNotSaved().failsSeeds(RANDOM_SIMULATION, 3, 20, ""),
        // New inputs then get a stale timestamp.
        RuntimeMutants.clockBeforeQueues()
            .failsTest(
                S3ScenariosTest.class, "leaderPausedMidTurnServesNoStaleLeaseRead", "stale read"),
        RuntimeMutants.wallClockTrusted()
            .failsTest(
                S3ScenariosTest.class, "forwardClockStepExpiresNoLiveSession", "did not succeed"),
        named(
                "halt as soon as the root appears missing (rule: Confirm a fault before"
                    + " halting)")
            .replace(
                "FatalErrorVerifier",
                "return observationCount > 1 && sentNanos - firstObservedNanos >="
                    + " CONFIRMATION_NANOS;",
                "return true;")
            .failsSeeds(RANDOM_SIMULATION, 1, 20, ""),
        // S3 Express refuses such a prefix.
        named("list a prefix without a final slash")
            .replace(
                "SnapshotAuditor", "keys.snapshot(location)", "keys.snapshot(location) + \"part-\"")
            .failsSeeds(RANDOM_SIMULATION, 1, 20, "final slash"),
        named("restart a store check after one failed write")
            .replace("ProbeClient", "usable.size() == keys.size()", "false")
            .failsTest(
                StoreProbeTest.class,
                "oneFailedWriteDoesNotRestartTheLongestCheck",
                "inconclusive runs"),
        named("continue a store check after a write has timed out")
            .replace("ProbeClient", "&& inTime", "")
            .failsTest(
                StoreProbeTest.class,
                "timedOutWriteRestartsTheLongestCheck",
                "the result after a timeout"),
        named(
                "suspect the leader before discovering it (rule: Discover the leader before"
                    + " suspecting it)")
            .replace(
                "LeaderFailureDetector",
                "long timeoutStartNanos = Math.max(lastContactNanos,"
                    + " registry.discoveryFinishedNanos());",
                "long timeoutStartNanos = lastContactNanos;")
            .failsTest(
                S3MembersTest.class, "newMemberDoesNotSuspectUndiscoveredLeader", "expected: 1L"),
        // The leader may have crashed since it published the snapshot.
        named(
                "treat a new root as a heartbeat (rule: Take over only from an unresponsive"
                    + " leader)")
            .replace(
                "FollowerState",
                "if (root.epoch() > state.epoch()) {",
                "onLeaderAlive(\"a new root\", now); if (root.epoch() > state.epoch()) {")
            .failsTest(
                S3ScenariosTest.class,
                "publishedSnapshotDoesNotDelayFailover",
                "a new leader replaces"),
        // The collector has a limited number of reads for each pass.
        named("read retained fence markers during garbage collection")
            .replace(
                "GarbageCollector",
                "if (isFenceMarker(item)) {",
                "if (isFenceMarker(item)) { reads++;")
            .failsTest(
                CompactionTest.class,
                "collectsLeftoverEntryAfterManyEpochs",
                "the leftover entry exists"),
        named("halt a takeover after one corrupt read (rule: Confirm a fault before halting)")
            .replace(
                "TakeoverAttempt", "errorVerifier.isConfirmed(key, now.monotonicNanos())", "true")
            .failsTest(TakeoverTest.class, "takeoverToleratesOneCorruptRead", "checksum mismatch"),
        named("delete the snapshot that a follower is reading")
            .replace("SnapshotPublisher", "waitsForFollower(published, snapshot)", "false")
            .failsTest(
                CompactionTest.class,
                "laggingFollowerPostponesSnapshotForOneSweepInterval",
                "expected: 10L"),
        // The first missing slot of the open epoch is taken for the end of the log.
        named("fence a gap (rule: Audit the log before fencing or sweeping it)")
            .replace("FollowerState", "takeover.audit(then, effects);", "")
            .failsSeeds(BucketLossSimulation::failure, 1, 300, ""),
        named("ignore old objects (rule: Create a group only in an empty location)")
            .replace("GroupBootstrap", "evidence == null", "true")
            .failsSeeds(BucketLossSimulation::failure, 1, 300, ""),
        named("forget the commit slot at a restart")
            .replace("S3Replica", "durable.committed()", "0")
            .failsSeeds(BucketLossSimulation::failure, 1, 300, ""),
        named("ignore the commit slots of peers")
            .replace("PeerCommitPoll", "pong.committed()", "0")
            .failsTest(
                LostObjectTest.class, "runningPeerRevealsLostLastEntry", "the gap is fenced"),
        named("take any local snapshot as proof of a commit")
            .replace("S3Replica", "unprovenSlot = snapshot.slot();", "")
            .failsTest(
                LostObjectTest.class,
                "snapshotOfAnUnknownLogIsNoEvidence",
                "the halts of the intact replica"),
        named("take no verified snapshot as proof of a commit")
            .replace("LogFetcher", "rootCache.recordCommit(position.epoch(), position.slot());", "")
            .failsTest(
                LostObjectTest.class,
                "snapshotThatMatchedTheLogIsEvidence",
                "the halts of the restarted leader"),
        RuleMutants.without(Rule.SEAL).failsSeeds(RANDOM_SIMULATION, 1, 20, ""),
        named("delete fence markers (rule: Keep the fence marker that ends an epoch)")
            .replace(
                "SnapshotPublisher",
                "deletions.add(context.keys().slot(segment.epoch(), slot), now, out);",
                """
                deletions.add(context.keys().slot(segment.epoch(), slot), now, out);
                        if (slot + 1 == segment.end()) {
                          deletions.add(context.keys().slot(segment.epoch(), slot + 1), now, out);
                        }
                """)
            .failsSeeds(RANDOM_SIMULATION, 3, 20, ""),
        named("delete before watermark (rule: Raise the watermark before deleting)")
            .replace(
                "SnapshotPublisher",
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
                """)
            .failsSeeds(RANDOM_SIMULATION, 2, 20, ""),
        // A durable slot is acknowledged without waiting for earlier slots.
        RuleMutants.without(Rule.NO_GAPS).failsSeeds(RANDOM_SIMULATION, 1, 20, ""),
        // A 412 response is taken as proof that another writer owns the slot.
        RuleMutants.without(Rule.READ_BACK).failsSeeds(RANDOM_SIMULATION, 5, 20, ""),
        NO_LEASE_WAIT.failsSeeds(RANDOM_SIMULATION, 1, 20, ""),
        named("retry with different content (rule: Retry writes with identical content)")
            .replace(
                "AppendPipeline",
                "new ObjectRequest.Create(slot.key, slot.bytes),",
                "new ObjectRequest.Create(slot.key, slot.attempts == 1 ? slot.bytes :"
                    + " other(slot)),")
            .replace(
                "AppendPipeline",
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
                """)
            .failsSeeds(RANDOM_SIMULATION, 3, 20, ""),
        named("no nonce (rule: Give each root a new nonce)")
            .replace(
                "TakeoverAttempt",
                "            context.randomId(),\n",
                "            new java.util.UUID(0, 0),\n")
            .replace("SnapshotPublisher", "context.randomId()", "new java.util.UUID(0, 0)")
            .failsSeeds(RANDOM_SIMULATION, 3, 20, ""),
        named("restart into the old epoch (rule: Claim a new epoch after every restart)")
            .replace(
                "store.ReplicaContext",
                "        randomId(seat.random()),\n",
                "        new UUID(0, seat.self().value().hashCode()),\n")
            .replace(
                "FollowerState",
                "startTakeover(\"epoch \" + root.epoch() + \" was previously led by this"
                    + " node\", now, out);",
                "becomeFollower(reason, now, out);")
            .replace(
                "FollowerState",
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
                "LeaderState",
                "            && log.head().slot() + 1 == root.openSegment().start(),",
                ",")
            .failsSeeds(RANDOM_SIMULATION, 2, 20, ""),
        named(
                "take over with a fresh ETag (rule: Take over only if the root is unchanged"
                    + " since before the log scan)")
            .replace(
                "TakeoverAttempt",
                "return !ended && rootCache.isCurrent(baseRoot);",
                "return !ended;")
            .replace(
                "TakeoverAttempt",
                "if (!ended && !rootCache.isCurrent(baseRoot) && !wroteCurrentRoot()) {",
                "if (!ended && rootCache.requireRoot().epoch() != baseRoot.epoch() &&"
                    + " !wroteCurrentRoot()) {")
            .replace(
                "TakeoverAttempt",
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
                "TakeoverAttempt",
                "new RootManifestUpdate(store, baseRoot, etag, next, this);",
                "new RootManifestUpdate(store, rootCache.requireRoot(),"
                    + " String.valueOf(rootCache.etag()), next, this);")
            .failsTest(
                TakeoverInterleavingsTest.class,
                "truncationAbortsSlowTakeover",
                "epoch 2 begins at"),
        named(
                "trust a marker without reading the root (rule: Reread the root object after"
                    + " finding a fence marker or a log gap)")
            .replace(
                "EpochEndResolver",
                "    confirming = true;\n",
                """
                    if (!confirming) {
                      resolveAt(fencedAt, now, out);
                      return;
                    }
                """)
            .failsTest(
                TakeoverInterleavingsTest.class,
                "lateFenceMarkerOnDeletedData",
                "a committed entry as not committed"),
        named("serve a read without the root (rule: Check the root after a read arrives)")
            .replace(
                "LeaderReadHandler",
                "case ReadConsistency.Linearizable linearizable -> false;",
                "case ReadConsistency.Linearizable linearizable -> true;")
            .failsTest(S3ScenariosTest.class, "partitionedLeaderServesNoStaleRead", "stale read"),
        NO_LEASE_WAIT.failsTest(
            S3ScenariosTest.class,
            "partitionedLeaderServesNoStaleLeaseRead",
            "Wait for the previous lease to expire before writing"),
        named(
                "renew a lease from a retry (rule: Measure a lease from the first attempt to"
                    + " renew it)")
            .replace(
                "AppendPipeline",
                "leader.onStored(oldest.slot, oldest.firstSentNanos, now, out);",
                "leader.onStored(oldest.slot, now.monotonicNanos(), now, out);")
            .failsTest(
                ReaderInterleavingsTest.class,
                "lateWriteConfirmationDoesNotRenewLease",
                "stale read"),
        // Followers may already have served the entries in flight to clients.
        named("read without the barrier (rule: Wait for pending writes before serving a" + " read)")
            .replace(
                "LeaderReadHandler",
                "return sent ? sentSlot.getAsLong() :",
                "return sent && false ? sentSlot.getAsLong() :")
            .failsTest(
                ReaderInterleavingsTest.class, "leaderReadSeesEntryServedByFollower", "stale read"),
        // A slow write may already be stored, so a read can exceed its staleness bound.
        named(
                "serve bounded reads without the barrier (rule: Wait for pending writes before"
                    + " serving a read)")
            .replace("LeaderReadHandler", "|| isOlderThanBound(consistency, now));", ");")
            .failsTest(
                ReaderInterleavingsTest.class,
                "boundedReadSeesEntryServedByFollower",
                "stale read"),
        named(
                "accept an entry from an older epoch (rule: Validate the parent hash and epoch"
                    + " of each entry)")
            .replace(
                "LogPosition", "&& entry.epoch() >= epoch && entry.parentHash().equals(hash)", "")
            .failsTest(
                ReaderInterleavingsTest.class,
                "ignoresOrphanAfterPushFromNewEpoch",
                "chain breaks"));
  }
}
