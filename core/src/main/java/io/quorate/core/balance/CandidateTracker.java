// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.balance;

import io.quorate.api.NodeId;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tracks how long each candidate for leadership has been healthy, and how long it has to wait. The
 * wait doubles after each failed transfer and each short term as leader. Followers track these
 * terms too, so the backoff applies whichever replica is elected next. Not thread-safe.
 */
public final class CandidateTracker {
  /** The longest allowed gap between a candidate's offers. It tolerates one lost message. */
  private static final long GAP_MAX_NANOS = BalanceMessage.INTERVAL_NANOS * 5 / 2;

  private static final int DOUBLINGS_MAX = 6;

  /** How long a member must lead to reset its backoff, as a multiple of the delay. */
  private static final int STABLE_TERM_DELAYS = 30;

  /** An uninterrupted series of offers, with the leader's commit slot at the latest one. */
  private record Streak(long dueNanos, long lastNanos, long commitSlot) {
    boolean isCurrent(long nowNanos) {
      return nowNanos - lastNanos <= GAP_MAX_NANOS;
    }
  }

  private final long delayNanos;
  private final Map<NodeId, Streak> streaks = new TreeMap<>();
  private final Map<NodeId, Integer> doublings = new TreeMap<>();
  private @Nullable NodeId leader;
  private long leaderSinceNanos;

  /** The target of the last transfer, whose wait was already doubled when the transfer started. */
  private @Nullable NodeId target;

  public CandidateTracker(Duration delay) {
    this.delayNanos = delay.toNanos();
  }

  /** Records the current leader. If it has changed, updates the backoff of the previous one. */
  public void onLeader(NodeId next, long nowNanos) {
    NodeId previous = leader;
    if (next.equals(previous)) {
      return;
    }
    if (previous != null && nowNanos - leaderSinceNanos >= STABLE_TERM_DELAYS * delayNanos) {
      doublings.remove(previous);
    } else if (previous != null && !previous.equals(target)) {
      backOff(previous);
    }
    if (!next.equals(target)) {
      target = null;
    }
    leader = next;
    leaderSinceNanos = nowNanos;
  }

  /**
   * Records an offer. A candidate is caught up if it has everything that was committed at the time
   * of its previous offer, because a follower always trails a busy leader slightly.
   *
   * @param slot the candidate's last stored and applied slot
   * @param commitSlot the leader's commit slot
   * @return true if the candidate has been healthy and caught up for long enough
   */
  public boolean onOffer(NodeId node, long slot, long commitSlot, long nowNanos) {
    Streak streak = streaks.get(node);
    long dueNanos =
        streak != null && streak.isCurrent(nowNanos) && slot >= streak.commitSlot
            ? streak.dueNanos
            : nowNanos + (delayNanos << doublings.getOrDefault(node, 0));
    streaks.put(node, new Streak(dueNanos, nowNanos, commitSlot));
    return nowNanos >= dueNanos;
  }

  /** Returns true if a candidate that matches the filter is about to finish its wait. */
  public boolean isAnyDueSoon(Predicate<NodeId> filter, long nowNanos) {
    return streaks.entrySet().stream()
        .filter(entry -> filter.test(entry.getKey()))
        .map(Map.Entry::getValue)
        .anyMatch(streak ->
            streak.isCurrent(nowNanos)
                && Math.abs(streak.dueNanos - nowNanos) <= BalanceMessage.INTERVAL_NANOS);
  }

  /** Records a transfer. It counts as failed until the target has led for long enough. */
  public void onTransfer(NodeId node) {
    target = node;
    backOff(node);
    restartWaits();
  }

  /** Makes all candidates wait again from their next offer. */
  public void restartWaits() {
    streaks.clear();
  }

  /** Discards the backoff of replicas that have left the group. */
  public void retain(Predicate<NodeId> isMember) {
    doublings.keySet().removeIf(node -> !isMember.test(node));
  }

  private void backOff(NodeId node) {
    doublings.put(node, Math.min(doublings.getOrDefault(node, 0) + 1, DOUBLINGS_MAX));
  }
}
