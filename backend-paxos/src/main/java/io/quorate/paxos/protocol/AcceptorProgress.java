// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.protocol;

import io.quorate.api.NodeId;
import io.quorate.core.protocol.Now;
import io.quorate.core.quorum.Follower;
import io.quorate.paxos.message.PaxosMessage.Accepted;
import java.util.TreeSet;

/** Tracks, on the leader, which slots an acceptor has accepted in the current ballot. */
final class AcceptorProgress extends Follower {
  private final TreeSet<Long> beyond = new TreeSet<>();
  private long through;

  AcceptorProgress(NodeId node, Now now) {
    super(node, now);
  }

  @Override
  public long match() {
    return through;
  }

  @Override
  protected String status(long lastSlot) {
    return snapshot() != null ? "snapshot" : "accept";
  }

  void accepted(Accepted response) {
    through = Math.max(through, response.through());
    recordHeartbeatAck(response.round());
    beyond.addAll(response.beyond());
    beyond.headSet(through, true).clear();
  }

  /** Returns true if the acceptor has accepted this slot. */
  boolean has(long slot) {
    return slot <= through || beyond.contains(slot);
  }

  /**
   * Returns true if the acceptor has accepted entries out of order and is still missing earlier
   * ones.
   */
  boolean hasGaps() {
    return !beyond.isEmpty();
  }

  /** Forgets which slots the acceptor has accepted, because it has lost entries from its disk. */
  void reset() {
    through = 0;
    beyond.clear();
  }
}
