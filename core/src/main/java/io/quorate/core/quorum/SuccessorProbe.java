// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.quorum;

import io.quorate.api.NodeId;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether the successor of a leader that cannot commit would have a quorum. If the silent
 * followers are down, a transfer would stop reads too, because a hung disk cannot store a vote.
 */
final class SuccessorProbe {
  private static final long INTERVAL_NANOS = 1_000_000_000L;

  private final FollowerTracker<?> followers;
  private final BlockedLeaderDetector detector;

  /** The voters that each relay has reached since its last turn began. */
  private final TreeMap<NodeId, TreeSet<NodeId>> reached = new TreeMap<>();

  private @Nullable NodeId lastRelay;
  private boolean succeeded;
  private long nextRoundNanos = Long.MIN_VALUE;

  SuccessorProbe(FollowerTracker<?> followers, BlockedLeaderDetector detector) {
    this.followers = followers;
    this.detector = detector;
  }

  /** Sends the pings that are due. Returns a successor that reaches a quorum, or null. */
  @Nullable NodeId poll(Now now, Effects out) {
    List<NodeId> successors = detector.possibleSuccessors(now);
    NodeId confirmed =
        successors.stream().filter(each -> reachesQuorum(each, now)).findFirst().orElse(null);
    if (!successors.isEmpty() && now.monotonicNanos() >= nextRoundNanos) {
      // The best successor may have lost the same links as the leader, so each gets a turn.
      int last = successors.indexOf(lastRelay);
      startRound(successors.get((last + 1) % successors.size()), now, out);
    }
    succeeded |= confirmed != null;
    return confirmed;
  }

  private boolean reachesQuorum(NodeId relay, Now now) {
    TreeSet<NodeId> voters = reached.get(relay);
    return voters != null && detector.successorCanCommitWith(relay, voters, now);
  }

  private void startRound(NodeId relay, Now now, Effects out) {
    nextRoundNanos = now.monotonicNanos() + INTERVAL_NANOS;
    lastRelay = relay;
    reached.put(relay, new TreeSet<>());
    for (FollowerProgress each : followers.all()) {
      if (!followers.isAlive(each.node(), now)) {
        IndirectPing ping = new IndirectPing(IndirectPing.Hop.LEADER_TO_RELAY, each.node());
        out.send(new Outgoing(relay, ping));
      }
    }
  }

  boolean hasSucceeded() {
    return succeeded;
  }

  /** Discards the replies once the leader is no longer blocked. */
  void reset() {
    reached.clear();
    lastRelay = null;
    succeeded = false;
  }

  void onReached(NodeId relay, NodeId target) {
    TreeSet<NodeId> voters = reached.get(relay);
    if (voters != null) {
      voters.add(target);
    }
  }
}
