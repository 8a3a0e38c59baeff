// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol;

import io.quorate.api.NodeId;
import io.quorate.core.log.Entry;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Now;
import io.quorate.core.quorum.FollowerProgress;
import io.quorate.core.quorum.InFlightWindow;

/** The replication progress of one backup, as tracked by the primary. */
final class BackupProgress extends FollowerProgress {
  private static final int IN_FLIGHT_OPS_MAX = 1024;

  private final InFlightWindow inFlight;
  private boolean pullMode;
  private long acknowledged;
  private long checkpoint;
  private long missingOp;
  private long recoveryNonce;
  private long recoveryRound;
  private long membersRequestRound = -1;

  BackupProgress(NodeId node, long bytesMax, Now now) {
    super(node, now);
    this.inFlight = new InFlightWindow(IN_FLIGHT_OPS_MAX, bytesMax);
  }

  @Override
  public long match() {
    return acknowledged;
  }

  @Override
  protected String status(long lastSlot) {
    return acknowledged == lastSlot ? "current" : "behind";
  }

  /** Returns the last op covered by the backup's latest snapshot. */
  long checkpoint() {
    return checkpoint;
  }

  /**
   * Records a new op as in flight to this backup. Returns false if the backup is too far behind, in
   * which case the op must not be sent, so that memory use stays bounded. The backup then learns of
   * the missing ops from heartbeats and fetches them.
   */
  boolean tryTrack(Entry op) {
    pullMode |= inFlight.isFull();
    if (!pullMode) {
      inFlight.add(op.slot(), op.sizeBytes());
    }
    return !pullMode;
  }

  /**
   * Resumes sending new ops to the backup as they are prepared. Called once the backup has
   * acknowledged or been sent the entire log.
   */
  void resumePush() {
    pullMode = false;
    inFlight.clear();
  }

  /**
   * Returns true if so much data may be in flight to this backup that a heartbeat would be delayed
   * behind it.
   */
  boolean isCongested() {
    return pullMode || inFlight.isCongested();
  }

  void acknowledge(long op, long backupCheckpoint) {
    acknowledged = Math.max(acknowledged, op);
    inFlight.acknowledge(op);
    checkpoint = Math.max(checkpoint, backupCheckpoint);
    // End the snapshot transfer only once the backup's checkpoint covers the op that it was
    // missing. An acknowledgement is not enough, because the backup's copy of an acknowledged op
    // may be damaged.
    SnapshotRef sending = snapshot();
    if (sending != null && op >= sending.slot() && backupCheckpoint >= missingOp) {
      endSnapshot();
    }
  }

  /** Records the missing op that triggered the snapshot transfer. */
  void recordMissingOp(long op) {
    missingOp = op;
  }

  /**
   * Returns the heartbeat round in which the backup's recovery request first arrived. Retries with
   * the same nonce return the same round.
   *
   * @param nonce the non-zero nonce of the recovery request
   */
  long recoveryRound(long nonce, long currentRound) {
    if (nonce != recoveryNonce) {
      recoveryNonce = nonce;
      recoveryRound = currentRound;
    }
    return recoveryRound;
  }

  /** Records a request for the members. Returns false if the heartbeat round already had one. */
  boolean isFirstRequestIn(long round) {
    boolean first = round != membersRequestRound;
    membersRequestRound = round;
    return first;
  }

  /** Discards the backup's acknowledgements after its disk has lost ops. */
  void resetAcknowledged() {
    acknowledged = 0;
  }

  /** Discards the backup's acknowledgements and checkpoint after it has lost its disk. */
  void resetProgress() {
    acknowledged = 0;
    checkpoint = 0;
  }
}
