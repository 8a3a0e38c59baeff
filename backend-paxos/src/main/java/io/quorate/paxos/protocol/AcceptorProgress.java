// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.protocol;

import io.quorate.api.NodeId;
import io.quorate.core.protocol.Now;
import io.quorate.core.quorum.FollowerProgress;
import io.quorate.paxos.message.PaxosMessage.Accepted;
import java.util.TreeSet;

/** Tracks, on the leader, which slots an acceptor has accepted in the current ballot. */
final class AcceptorProgress extends FollowerProgress {
  private final TreeSet<Long> outOfOrderSlots = new TreeSet<>();
  private long acceptedThrough;

  AcceptorProgress(NodeId node, Now now) {
    super(node, now);
  }

  @Override
  public long match() {
    return acceptedThrough;
  }

  @Override
  protected String status(long lastSlot) {
    return snapshot() != null ? "snapshot" : "accept";
  }

  void onAccepted(Accepted response) {
    acceptedThrough = Math.max(acceptedThrough, response.through());
    recordHeartbeatAck(response.round());
    outOfOrderSlots.addAll(response.beyond());
    outOfOrderSlots.headSet(acceptedThrough, true).clear();
  }

  /** Returns true if the acceptor has accepted this slot. */
  boolean hasAccepted(long slot) {
    return slot <= acceptedThrough || outOfOrderSlots.contains(slot);
  }

  /**
   * Returns true if the acceptor has accepted entries out of order and is still missing earlier
   * ones.
   */
  boolean hasGaps() {
    return !outOfOrderSlots.isEmpty();
  }

  /** Forgets which slots the acceptor has accepted, because it has lost entries from its disk. */
  void reset() {
    acceptedThrough = 0;
    outOfOrderSlots.clear();
  }
}
