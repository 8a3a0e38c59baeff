// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.quorum;

import io.quorate.api.NodeId;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Trace;
import org.jspecify.annotations.Nullable;

/** A leader's record of one follower. Each protocol adds its own replication state. */
public abstract class FollowerProgress {
  private final NodeId node;
  private final CatchUpRetentionPolicy catchUp = new CatchUpRetentionPolicy();
  private final FollowerLagTracker lag = new FollowerLagTracker();
  private long round;
  private long contactNanos;
  private boolean answered;
  private @Nullable SnapshotTransfer transfer;

  /** Creates the state for a follower, and sets its last contact time to now. */
  protected FollowerProgress(NodeId node, Now now) {
    this.node = node;
    this.contactNanos = now.monotonicNanos();
  }

  /** Returns the last slot up to which the follower's log is durable and matches the leader's. */
  public abstract long match();

  /** Returns the follower's replication state as one word for status reports. */
  protected abstract String status(long lastSlot);

  /** Returns false while the follower's acknowledgements do not count towards a commit. */
  protected boolean countsTowardsQuorum() {
    return true;
  }

  /** Returns the follower's id. */
  public final NodeId node() {
    return node;
  }

  /** Returns the highest heartbeat round that the follower has acknowledged. */
  public final long round() {
    return round;
  }

  /** Returns the time at which the leader last received a message from this follower. */
  public final long contactNanos() {
    return contactNanos;
  }

  /** Records a message from the follower. */
  public final void recordContact(Now now) {
    contactNanos = now.monotonicNanos();
    answered = true;
  }

  /** Records that the follower has acknowledged a heartbeat round. */
  public final void recordHeartbeatAck(long echoedRound) {
    round = Math.max(round, echoedRound);
  }

  /** Returns the snapshot that is being sent to the follower, or null. */
  public final @Nullable SnapshotRef snapshot() {
    return transfer == null ? null : transfer.snapshot();
  }

  /** Starts sending a snapshot, replacing any transfer in progress. */
  public final void startSnapshot(SnapshotRef snapshot, int chunkBytes, Now now, Effects out) {
    transfer = new SnapshotTransfer(node, snapshot, chunkBytes, now, out);
    catchUp.onSnapshotStarted(snapshot.slot());
  }

  /** Stops sending the snapshot. */
  public final void endSnapshot() {
    transfer = null;
  }

  /**
   * Handles a completed chunk read, and returns whether the chunk is ready to send, unexpected or
   * no longer available. The chunk may belong to a finished transfer or an earlier epoch.
   */
  public final SnapshotTransfer.ChunkStatus onChunkRead(Event.SnapshotChunk chunk, Now now) {
    return transfer == null || !transfer.snapshot().equals(chunk.snapshot())
        ? SnapshotTransfer.ChunkStatus.NOT_AWAITED
        : transfer.onRead(chunk.offset(), chunk.bytes(), now);
  }

  /**
   * Handles a snapshot acknowledgement by reading the requested chunk. An unexpected
   * acknowledgement is traced and ignored.
   */
  public final void onSnapshotAck(
      String messageName, String snapshotId, long nextOffset, Now now, Effects out) {
    recordContact(now);
    if (transfer == null || !transfer.onAck(snapshotId, nextOffset, now, out)) {
      out.trace(new Trace.Ignored(node, messageName, "unexpected snapshot chunk acknowledgement"));
    }
  }

  /** Returns false until the first message. A new follower counts as alive before that. */
  final boolean hasAnswered() {
    return answered;
  }

  final long snapshotBytes() {
    return transfer == null ? 0 : transfer.acknowledgedBytes();
  }

  final FollowerLagTracker lag() {
    return lag;
  }

  final void retrySnapshot(long timeoutNanos, Now now, Effects out) {
    if (transfer != null) {
      transfer.tick(timeoutNanos, now, out);
    }
  }

  final long compactionLimit(long newest, boolean diskFull) {
    if (transfer != null) {
      return transfer.snapshot().slot();
    }
    return diskFull ? Long.MAX_VALUE : catchUp.compactionLimit(match(), newest);
  }

  final void markAlive(long atNanos) {
    contactNanos = Math.max(contactNanos, atNanos);
  }
}
