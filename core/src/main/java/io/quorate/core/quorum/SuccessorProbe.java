// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.quorum;

import io.quorate.api.NodeId;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import java.util.List;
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
  private boolean succeeded;
  private long nextRoundNanos = Long.MIN_VALUE;

  SuccessorProbe(FollowerTracker<?> followers) {
    this.followers = followers;
  }

  /** Sends the pings that are due. Returns a successor whose replies complete a quorum, or null. */
  @Nullable NodeId poll(Now now, Effects out) {
    List<NodeId> successors = followers.possibleSuccessors(now);
    int last = successors.indexOf(relay);
    NodeId confirmed = last >= 0 && followers.successorCanCommitWith(reached, now) ? relay : null;
    if (!successors.isEmpty() && now.monotonicNanos() >= nextRoundNanos) {
      nextRoundNanos = now.monotonicNanos() + INTERVAL_NANOS;
      // The best successor may have lost the same links as the leader, so each gets a turn.
      NodeId successor = successors.get((last + 1) % successors.size());
      relay = successor;
      reached.clear();
      for (FollowerProgress each : followers.all()) {
        if (!followers.isAlive(each.node(), now)) {
          IndirectPing ping = new IndirectPing(IndirectPing.Hop.LEADER_TO_RELAY, each.node());
          out.send(new Outgoing(successor, ping));
        }
      }
    }
    succeeded |= confirmed != null;
    return confirmed;
  }

  boolean hasSucceeded() {
    return succeeded;
  }

  /** Discards the replies once the leader is no longer blocked. */
  void reset() {
    relay = null;
    succeeded = false;
  }

  void onReached(NodeId from, NodeId target) {
    if (from.equals(relay)) {
      reached.add(target);
    }
  }
}
