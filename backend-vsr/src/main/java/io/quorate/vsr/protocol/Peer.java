// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol;

import io.quorate.api.NodeId;
import io.quorate.core.log.Entry;
import io.quorate.core.quorum.InFlight;

/** What a primary knows of one backup. */
final class Peer {
  private static final int OPS_MAX = 1024;

  private final NodeId node;
  private final InFlight inFlight;
  private boolean asks;
  private long acknowledged;
  private long checkpoint;
  private long round;
  private long contactNanos;
  private long recoveryNonce;
  private long recoveryRound;

  Peer(NodeId node, long bytesMax, long nowNanos) {
    this.inFlight = new InFlight(OPS_MAX, bytesMax);
    this.node = node;
    this.contactNanos = nowNanos;
  }

  NodeId node() {
    return node;
  }

  /** It has, durably and in the log of this view, every op up to here. */
  long acknowledged() {
    return acknowledged;
  }

  /** Last op that it can restore from a snapshot of its own. */
  long checkpoint() {
    return checkpoint;
  }

  /** Highest round that it echoed. */
  long round() {
    return round;
  }

  /** When it was last heard in this view. */
  long contactNanos() {
    return contactNanos;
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

  void heard(long nowNanos) {
    contactNanos = nowNanos;
  }

  void echoed(long ofRound) {
    round = Math.max(round, ofRound);
  }

  void acknowledge(long op, long itsCheckpoint) {
    acknowledged = Math.max(acknowledged, op);
    inFlight.acknowledge(op);
    checkpoint = Math.max(checkpoint, itsCheckpoint);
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
