// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.protocol;

import io.quorate.api.NodeId;
import io.quorate.core.quorum.CatchUp;
import io.quorate.core.quorum.SnapshotTransfer;
import io.quorate.paxos.message.PaxosMessage.Accepted;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** What a leader knows of another acceptor in its ballot. */
final class Peer {
  private final NodeId node;
  private final CatchUp catchUp = new CatchUp();
  private final TreeSet<Long> beyond = new TreeSet<>();
  private long through;
  private long round;
  private long contactNanos;
  private @Nullable SnapshotTransfer transfer;

  Peer(NodeId node, long nowNanos) {
    this.node = node;
    this.contactNanos = nowNanos;
  }

  NodeId node() {
    return node;
  }

  /** It has accepted everything up to here. */
  long through() {
    return through;
  }

  /** Last sign of life that it answered. */
  long round() {
    return round;
  }

  long contactNanos() {
    return contactNanos;
  }

  void contact(long nowNanos) {
    contactNanos = nowNanos;
  }

  void accepted(Accepted answer) {
    through = Math.max(through, answer.through());
    round = Math.max(round, answer.round());
    beyond.addAll(answer.beyond());
    beyond.headSet(through, true).clear();
  }

  /** Whether it has accepted this very slot. */
  boolean has(long slot) {
    return slot <= through || beyond.contains(slot);
  }

  /** Whether it has accepted anything beyond what it lacks. */
  boolean hasGaps() {
    return !beyond.isEmpty();
  }

  /** Its disk lost entries: what it accepted so far no longer counts. */
  void forget() {
    through = 0;
    beyond.clear();
  }

  /** The snapshot on its way, if any. */
  @Nullable SnapshotTransfer transfer() {
    return transfer;
  }

  void transfer(@Nullable SnapshotTransfer next) {
    transfer = next;
    if (next != null) {
      catchUp.begin(next.snapshot().slot());
    }
  }

  /** Last slot that may be cut, behind a snapshot of slot {@code newest}, for its sake. */
  long pinned(long newest, boolean diskFull) {
    if (transfer != null) {
      return transfer.snapshot().slot();
    }
    return diskFull ? Long.MAX_VALUE : catchUp.pinned(through, newest);
  }
}
