// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.mutant;

import io.quorate.sim.mutant.RuleMutants;
import io.quorate.sim.mutant.SourceMutant;
import io.quorate.sim.rule.Rule;

/** Mutants that each break one rule of {@code docs/protocol/s3.md}. */
final class S3Mutants {
  private static final String PROTOCOL = "io.quorate.s3.protocol.";
  private static final String CLAIM = PROTOCOL + "election.TakeoverAttempt";
  private static final String PIPELINE = PROTOCOL + "append.AppendPipeline";
  private static final String LEADERSHIP = PROTOCOL + "LeaderState";
  private static final String EPOCH_END = PROTOCOL + "EpochEndResolver";
  private static final String FOLLOWING = PROTOCOL + "FollowerState";
  private static final String PUBLISHER = PROTOCOL + "compaction.SnapshotPublisher";
  private static final String READS = PROTOCOL + "reads.LeaderReadHandler";

  private S3Mutants() {}

  /** Returns a mutant that lists a prefix which S3 Express refuses. */
  static SourceMutant listsPartialName() {
    return SourceMutant.named("list a prefix without a final slash")
        .replace(
            PROTOCOL + "compaction.SnapshotAuditor",
            "keys.snapshot(location)",
            "keys.snapshot(location) + \"part-\"");
  }

  /**
   * Returns a mutant that reads the clock before polling the queues, so that new inputs get a stale
   * timestamp.
   */
  static SourceMutant clockBeforeQueues() {
    return SourceMutant.named("read the clock before polling the queues")
        .replace(
            "io.quorate.core.runtime.loop.ReplicaLoop",
            "public long turn(Now read) {",
            "public long turn(Now read) { gather();");
  }

  /** Returns a mutant that makes consensus time follow jumps of the leader's wall clock. */
  static SourceMutant followsWallClock() {
    return SourceMutant.named("follow wall clock jumps")
        .replace(
            "io.quorate.core.runtime.loop.ReplicaLoop",
            "Now steady = time.at(read, ",
            "Now steady = new ConsensusClock(read).at(read, ");
  }

  /**
   * Returns a mutant that halts the replica on the first response that indicates a fatal error,
   * instead of retrying to confirm the error.
   */
  static SourceMutant haltWithoutConfirmation() {
    return SourceMutant.named(
            "halt as soon as the root appears missing (rule: Confirm a fault before halting)")
        .replace(
            PROTOCOL + "store.FatalErrorVerifier",
            "return observationCount > 1 && sentNanos - firstObservedNanos >= CONFIRMATION_NANOS;",
            "return true;");
  }

  /**
   * Returns a mutant that makes a new member start its failure timeout before it has discovered the
   * leader.
   */
  static SourceMutant undiscoveredLeaderSuspected() {
    return SourceMutant.named(
            "suspect the leader before discovering it (rule: Discover the leader before suspecting"
                + " it)")
        .replace(
            PROTOCOL + "LeaderFailureDetector",
            "long timeoutStartNanos = Math.max(lastContactNanos,"
                + " registry.discoveryFinishedNanos());",
            "long timeoutStartNanos = lastContactNanos;");
  }

  /**
   * Returns a mutant whose garbage collector spends its limited reads on retained fence markers.
   */
  static SourceMutant collectorReadsFenceMarkers() {
    return SourceMutant.named("read retained fence markers during garbage collection")
        .replace(
            PROTOCOL + "compaction.GarbageCollector",
            "if (isFenceMarker(item)) {",
            "if (isFenceMarker(item)) { reads++;");
  }

  /** Returns a mutant that halts a candidate on the first corrupt read while it fences the log. */
  static SourceMutant takeoverHaltsWithoutConfirmation() {
    return SourceMutant.named(
            "halt a takeover after one corrupt read (rule: Confirm a fault before halting)")
        .replace(CLAIM, "errorVerifier.isConfirmed(key, now.monotonicNanos())", "true");
  }

  /**
   * Returns a mutant that takes the first missing slot of the open epoch for the end of the log.
   */
  static SourceMutant gapEndsTheLog() {
    return SourceMutant.named("fence a gap (rule: Audit the log before fencing or sweeping it)")
        .replace(FOLLOWING, "takeover.audit(then, effects);", "");
  }

  /** Returns a mutant that creates a group wherever the root is missing. */
  static SourceMutant createsAmongObjects() {
    return SourceMutant.named("ignore old objects (rule: Create a group only in an empty location)")
        .replace(PROTOCOL + "election.GroupBootstrap", "evidence == null", "true");
  }

  /** Returns a mutant that ignores the commit slot in the data directory. */
  static SourceMutant forgetsCommitSlot() {
    return SourceMutant.named("forget the commit slot at a restart")
        .replace(PROTOCOL + "S3Replica", "durable.committed()", "0");
  }

  /** Returns a mutant that ignores the commit slots of its peers. */
  static SourceMutant ignoresPeers() {
    return SourceMutant.named("ignore the commit slots of peers")
        .replace(PROTOCOL + "PeerCommitPoll", "pong.committed()", "0");
  }

  static SourceMutant trustsAnySnapshot() {
    return SourceMutant.named("take any local snapshot as proof of a commit")
        .replace(PROTOCOL + "S3Replica", "unprovenSlot = snapshot.slot();", "");
  }

  static SourceMutant ignoresVerifiedSnapshot() {
    return SourceMutant.named("take no verified snapshot as proof of a commit")
        .replace(
            PROTOCOL + "replication.LogFetcher",
            "rootCache.recordCommit(position.epoch(), position.slot());",
            "");
  }

  /** Returns a mutant that makes a candidate take over without fencing the log. */
  static SourceMutant noFencing() {
    return RuleMutants.without(Rule.SEAL);
  }

  /** Returns a mutant that deletes an epoch's fence marker together with its entries. */
  static SourceMutant fenceMarkersDeleted() {
    return SourceMutant.named(
            "delete fence markers (rule: Keep the fence marker that ends an epoch)")
        .replace(
            PUBLISHER,
            "deletions.add(context.keys().slot(segment.epoch(), slot), now, out);",
            """
            deletions.add(context.keys().slot(segment.epoch(), slot), now, out);
                    if (slot + 1 == segment.end()) {
                      deletions.add(context.keys().slot(segment.epoch(), slot + 1), now, out);
                    }
            """);
  }

  /** Returns a mutant that deletes slots before the truncation watermark has advanced past them. */
  static SourceMutant deletedBeforeWatermark() {
    return SourceMutant.named("delete before watermark (rule: Raise the watermark before deleting)")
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
            """);
  }

  /**
   * Returns a mutant that replaces the root manifest using an ETag that was read after the log was
   * scanned.
   */
  static SourceMutant freshEtag() {
    return SourceMutant.named(
            "take over with a fresh ETag (rule: Take over only if the root is unchanged since"
                + " before the log scan)")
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
                + " String.valueOf(rootCache.etag()), next, this);");
  }

  /** Returns a mutant that acknowledges a durable slot without waiting for earlier slots. */
  static SourceMutant anyDurableSlot() {
    return RuleMutants.without(Rule.NO_GAPS);
  }

  /** Returns a mutant that treats a 412 response as proof that another writer owns the slot. */
  static SourceMutant failure412() {
    return RuleMutants.without(Rule.READ_BACK);
  }

  /**
   * Returns a mutant that treats a fence marker as the end of the epoch without reading the root
   * manifest afterwards.
   */
  static SourceMutant unconfirmedFenceMarker() {
    return SourceMutant.named(
            "trust a marker without reading the root (rule: Reread the root object after finding a"
                + " fence marker or a log gap)")
        .replace(
            EPOCH_END,
            "    confirming = true;\n",
            """
                if (!confirming) {
                  resolveAt(fencedAt, now, out);
                  return;
                }
            """);
  }

  /**
   * Returns a mutant that serves linearizable reads on the leader without confirming its
   * leadership.
   */
  static SourceMutant readWithoutRoot() {
    return SourceMutant.named(
            "serve a read without the root (rule: Check the root after a read arrives)")
        .replace(
            READS,
            "case ReadConsistency.Linearizable linearizable -> false;",
            "case ReadConsistency.Linearizable linearizable -> true;");
  }

  /**
   * Returns a mutant that serves leader reads without waiting for in-flight entries that followers
   * may already have served to clients.
   */
  static SourceMutant noBarrier() {
    return SourceMutant.named(
            "read without the barrier (rule: Wait for pending writes before serving a read)")
        .replace(
            READS,
            "return sent ? sentSlot.getAsLong() :",
            "return sent && false ? sentSlot.getAsLong() :");
  }

  /**
   * Returns a mutant that serves bounded-staleness reads without waiting for slow in-flight writes.
   * Such a write may already be stored, so a read can exceed its staleness bound.
   */
  static SourceMutant boundedWithoutBarrier() {
    return SourceMutant.named(
            "serve bounded reads without the barrier (rule: Wait for pending writes before serving"
                + " a read)")
        .replace(READS, "|| isOlderThanBound(consistency, now));", ");");
  }

  /** Returns a mutant that makes a new leader skip the wait for the previous leader's lease. */
  static SourceMutant noLeaseWait() {
    return SourceMutant.named(
            "skip the lease wait (rule: Wait for the previous lease to expire before writing)")
        .replace(
            LEADERSHIP,
            "long wait = context.config().leaseWaitNanos(leaseMillis);",
            "long wait = 0;");
  }

  /**
   * Returns a mutant that starts the lease when the response arrives instead of when the write was
   * first sent.
   */
  static SourceMutant leaseFromRetry() {
    return SourceMutant.named(
            "renew a lease from a retry (rule: Measure a lease from the first attempt to renew it)")
        .replace(
            PIPELINE,
            "leader.onStored(oldest.slot, oldest.firstSentNanos, now, out);",
            "leader.onStored(oldest.slot, now.monotonicNanos(), now, out);");
  }

  /**
   * Returns a mutant that accepts the entry in the next slot without checking its epoch and parent
   * hash.
   */
  static SourceMutant pullBelowEpoch() {
    return SourceMutant.named(
            "accept an entry from an older epoch (rule: Validate the parent hash and epoch of each"
                + " entry)")
        .replace(
            PROTOCOL + "log.LogPosition",
            "&& entry.epoch() >= epoch && entry.parentHash().equals(hash)",
            "");
  }

  /** Returns a mutant that retries a write with different content. */
  static SourceMutant otherBytes() {
    return SourceMutant.named(
            "retry with different content (rule: Retry writes with identical content)")
        .replace(
            PIPELINE,
            "new ObjectRequest.Create(slot.key, slot.bytes),",
            "new ObjectRequest.Create(slot.key, slot.attempts == 1 ? slot.bytes : other(slot)),")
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
            """);
  }

  /** Returns a mutant that updates the root manifest without generating a new nonce. */
  static SourceMutant noNonce() {
    return SourceMutant.named("no nonce (rule: Give each root a new nonce)")
        .replace(
            CLAIM, "            context.randomId(),\n", "            new java.util.UUID(0, 0),\n")
        .replace(PUBLISHER, "context.randomId()", "new java.util.UUID(0, 0)");
  }

  /** Returns a mutant that makes a restarted process resume its node's previous epoch. */
  static SourceMutant oldEpoch() {
    return SourceMutant.named(
            "restart into the old epoch (rule: Claim a new epoch after every restart)")
        .replace(
            PROTOCOL + "store.ReplicaContext",
            "        randomId(seat.random()),\n",
            "        new UUID(0, seat.self().value().hashCode()),\n")
        .replace(
            FOLLOWING,
            "startTakeover(\"epoch \" + root.epoch() + \" was previously led by this node\", now,"
                + " out);",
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
            LEADERSHIP, "            && log.head().slot() + 1 == root.openSegment().start(),", ",");
  }

  /**
   * Returns a mutant that treats a newly published snapshot as evidence that the leader is alive,
   * even though the leader may have crashed since.
   */
  static SourceMutant rootCountsAsHeartbeat() {
    return SourceMutant.named(
            "treat a new root as a heartbeat (rule: Take over only from an unresponsive leader)")
        .replace(
            FOLLOWING,
            "if (root.epoch() > state.epoch()) {",
            "onLeaderAlive(\"a new root\", now); if (root.epoch() > state.epoch()) {");
  }
}
