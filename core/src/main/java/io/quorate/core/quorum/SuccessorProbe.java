// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.quorum;

import io.quorate.api.NodeId;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether the successor of a leader that cannot commit would have a quorum. If the silent
 * followers are down, a transfer would stop reads too, because a hung disk cannot store a vote.
 */
final class SuccessorProbe {
  private static final long INTERVAL_NANOS = 1_000_000_000L;

  private final FollowerTracker<?> followers;
  private final TreeSet<NodeId> reached = new TreeSet<>();
  private @Nullable NodeId relay;
  private long nextRoundNanos = Long.MIN_VALUE;

  SuccessorProbe(FollowerTracker<?> followers) {
    this.followers = followers;
  }

  /** Sends the pings that are due, and returns true if recent replies complete a quorum. */
  boolean poll(Now now, Effects out) {
    NodeId successor = followers.bestSuccessor(now);
    if (successor == null) {
      return false;
    }
    boolean confirmed = successor.equals(relay) && followers.canCommitWith(reached::contains, now);
    if (now.monotonicNanos() >= nextRoundNanos) {
      nextRoundNanos = now.monotonicNanos() + INTERVAL_NANOS;
      relay = successor;
      reached.clear();
      for (FollowerProgress each : followers.all()) {
        if (!followers.isAlive(each.node(), now)) {
          IndirectPing ping = new IndirectPing(IndirectPing.Hop.LEADER_TO_RELAY, each.node());
          out.send(new Outgoing(successor, ping));
        }
      }
    }
    return confirmed;
  }

  /** Discards the replies once the leader is no longer blocked. */
  void reset() {
    relay = null;
  }

  void onReached(NodeId from, NodeId target) {
    if (from.equals(relay)) {
      reached.add(target);
    }
  }
}
