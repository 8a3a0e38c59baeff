// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol;

import io.quorate.api.NodeId;
import io.quorate.core.log.Entry;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Now;
import io.quorate.core.quorum.Follower;
import io.quorate.core.quorum.InFlight;

/** The primary's record of one backup. */
final class Peer extends Follower {
  private static final int OPS_MAX = 1024;

  private final InFlight inFlight;
  private boolean asks;
  private long acknowledged;
  private long checkpoint;
  private long missingOp;
  private long recoveryNonce;
  private long recoveryRound;

  Peer(NodeId node, long bytesMax, Now now) {
    super(node, now);
    this.inFlight = new InFlight(OPS_MAX, bytesMax);
  }

  @Override
  public long match() {
    return acknowledged;
  }

  @Override
  protected String status(long lastSlot) {
    return acknowledged == lastSlot ? "current" : "behind";
  }

  /** Last op that it can restore from a snapshot of its own. */
  long checkpoint() {
    return checkpoint;
  }

  /**
   * Whether to send it a new op. One that is slow is not: it would hold ever more memory here, and
   * learns from signs of life what to ask for.
   */
  boolean takes(Entry op) {
    asks |= inFlight.full();
    if (!asks) {
      inFlight.add(op.slot(), op.sizeBytes());
    }
    return !asks;
  }

  /** It has everything up to the last op, or was sent that: what follows may be sent unasked. */
  void keepsUp() {
    asks = false;
    inFlight.clear();
  }

  /** Whether ops are on their way behind which a sign of life must not wait. */
  boolean isCrowded() {
    return asks || inFlight.isCrowd();
  }

  void acknowledge(long op, long itsCheckpoint) {
    acknowledged = Math.max(acknowledged, op);
    inFlight.acknowledge(op);
    checkpoint = Math.max(checkpoint, itsCheckpoint);
    // An acknowledged op may be damaged there. Only its checkpoint shows that it lacks nothing.
    SnapshotRef sending = snapshot();
    if (sending != null && op >= sending.slot() && itsCheckpoint >= missingOp) {
      endSnapshot();
    }
  }

  /** Records the op in place of which it is sent a snapshot. */
  void lacks(long op) {
    missingOp = op;
  }

  /**
   * Returns the last round that had begun when it first asked to recover with this nonce.
   *
   * @param nonce never 0
   */
  long recoveryRound(long nonce, long currentRound) {
    if (nonce != recoveryNonce) {
      recoveryNonce = nonce;
      recoveryRound = currentRound;
    }
    return recoveryRound;
  }

  /** Its disk lost ops that it had acknowledged. */
  void forgetAcknowledged() {
    acknowledged = 0;
  }

  /** Its disk was lost, snapshots included. */
  void forgetAll() {
    acknowledged = 0;
    checkpoint = 0;
  }
}
