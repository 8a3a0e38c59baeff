// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.quorum.ForwardedReads;
import io.quorate.s3.S3Config;
import io.quorate.s3.message.S3Message;
import io.quorate.s3.protocol.reads.BoundedStalenessReadHandler;
import io.quorate.s3.protocol.store.ReplicaContext;
import io.quorate.s3.protocol.store.RootManifestCache;

/**
 * Serves reads on a follower. Linearizable reads get a read index from the leader, and
 * bounded-staleness reads check the log in the bucket.
 */
final class FollowerReadHandler {
  private final ReplicaContext context;
  private final RootManifestCache rootCache;
  private final SoftState state;
  private final ForwardedReads forwarded;
  private final BoundedStalenessReadHandler boundedReads;

  FollowerReadHandler(ReplicaContext context, RootManifestCache rootCache, SoftState state) {
    this.context = context;
    this.rootCache = rootCache;
    this.state = state;
    S3Config.Timing timing = context.config().timing();
    long timeoutNanos = timing.failureTimeout().toNanos();
    long retryNanos = timing.heartbeatInterval().toNanos();
    this.forwarded =
        new ForwardedReads(
            (leader, requestId, out) ->
                out.send(new Outgoing(leader, new S3Message.ReadIndex(state.epoch(), requestId))),
            timeoutNanos,
            retryNanos,
            context.random().nextLong() >>> 2);
    this.boundedReads = new BoundedStalenessReadHandler(timeoutNanos);
  }

  /**
   * Handles a read request. Returns true if it can be served only after the latest entries have
   * been fetched from the bucket.
   */
  boolean add(long readId, ReadConsistency consistency, long committedSlot, Now now, Effects out) {
    NodeId leader = state.leader();
    if (consistency instanceof ReadConsistency.Bounded bounded) {
      if (rootCache.root() == null) {
        out.rejectRead(
            readId,
            Refusal.of(
                RefusalCode.NOT_READY,
                "this replica is starting and has not read the root manifest yet"));
        return false;
      }
      return boundedReads.add(readId, bounded.maxStaleness().toNanos(), committedSlot, now, out);
    }
    if (leader == null || context.config().reads().barrier() == S3Config.ReadBarrier.COMMITTED) {
      // Redirect the read to the leader. This follower may have fetched an entry from the bucket
      // before the leader knows that it is stored, so a later read on the leader could return older
      // data. Rule: Wait for pending writes before serving a read.
      out.rejectRead(readId, Refusal.notLeader(leader));
    } else {
      forwarded.add(readId, leader, now, out);
    }
    return false;
  }

  void onReply(NodeId from, S3Message.ReadIndexReply reply, Now now, Effects out) {
    forwarded.onReply(from, reply.name(), reply.requestId(), reply.slot(), now, out);
  }

  /**
   * Completes pending bounded-staleness reads once this replica has caught up with the log in the
   * bucket.
   */
  void onEndOfLog(long sentNanos, long committedSlot, Now now, Effects out) {
    boundedReads.onEndOfLog(sentNanos, committedSlot, now, out);
  }

  void tick(Now now, Effects out) {
    forwarded.tick(state.leader(), now, out);
    boundedReads.tick(now, out);
  }

  /**
   * Returns true if any bounded-staleness read is waiting for this replica to catch up with the log
   * in the bucket.
   */
  boolean hasReadsAwaitingCatchUp() {
    return boundedReads.hasPendingReads();
  }

  void rejectAll(Refusal reason, Effects out) {
    forwarded.rejectAll(reason, out);
    boundedReads.rejectAll(reason, out);
  }

  boolean isEmpty() {
    return forwarded.deadlineNanos() == Long.MAX_VALUE && !boundedReads.hasPendingReads();
  }
}
