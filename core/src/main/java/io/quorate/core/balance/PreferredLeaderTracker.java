// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.balance;

import io.quorate.api.NodeId;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a preferred replica has been healthy for long enough to receive leadership. A
 * replica's waiting period doubles whenever a transfer to it fails or it loses leadership quickly.
 * Followers also track leader changes, so the backoff still applies after a new leader is elected.
 * Not thread-safe.
 */
public final class PreferredLeaderTracker {
  /**
   * The maximum time between two leadership offers from a candidate before its waiting period
   * restarts. The value tolerates one lost message.
   */
  private static final long GAP_MAX_NANOS = LeaderBalanceMessage.INTERVAL_NANOS * 5 / 2;

  private static final int DOUBLINGS_MAX = 6;

  /**
   * How long a member must remain the leader before its backoff is reset, as a multiple of {@link
   * LeaderPreference#delay}.
   */
  private static final int STABLE_TERM_DELAYS = 30;

  /**
   * An uninterrupted series of leadership offers from one candidate. {@code commitSlot} is the
   * leader's commit slot when the latest offer arrived.
   */
  private record Streak(long dueNanos, long lastNanos, long commitSlot) {
    boolean isCurrent(long nowNanos) {
      return nowNanos - lastNanos <= GAP_MAX_NANOS;
    }
  }

  private final long delayNanos;
  private final Map<NodeId, Streak> streaks = new TreeMap<>();
  private final Map<NodeId, Integer> backoffExponents = new TreeMap<>();
  private @Nullable NodeId leader;
  private long leaderSinceNanos;

  /**
   * The target of the last leadership transfer. Its backoff was increased when the transfer
   * started, and must not be increased again if it leads only briefly.
   */
  private @Nullable NodeId target;

  public PreferredLeaderTracker(Duration delay) {
    this.delayNanos = delay.toNanos();
  }

  /**
   * Records the current leader. On a leader change, the previous leader's backoff is reset if it
   * led for long enough, and increased otherwise.
   */
  public void onLeader(NodeId next, long nowNanos) {
    NodeId previous = leader;
    if (next.equals(previous)) {
      return;
    }
    if (previous != null && nowNanos - leaderSinceNanos >= STABLE_TERM_DELAYS * delayNanos) {
      backoffExponents.remove(previous);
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
   * Records a candidate's offer to take over leadership. A follower always trails a busy leader
   * slightly, so the candidate counts as caught up if it has all entries that were committed when
   * it made its previous offer.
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
            : nowNanos + (delayNanos << backoffExponents.getOrDefault(node, 0));
    streaks.put(node, new Streak(dueNanos, nowNanos, commitSlot));
    return nowNanos >= dueNanos;
  }

  /**
   * Returns true if a candidate that matches the filter is about to become eligible for leadership.
   */
  public boolean isAnyDueSoon(Predicate<NodeId> filter, long nowNanos) {
    return streaks.entrySet().stream()
        .filter(entry -> filter.test(entry.getKey()))
        .map(Map.Entry::getValue)
        .anyMatch(streak ->
            streak.isCurrent(nowNanos)
                && Math.abs(streak.dueNanos - nowNanos) <= LeaderBalanceMessage.INTERVAL_NANOS);
  }

  /**
   * Records the start of a leadership transfer. The target's backoff is increased now, and is reset
   * only if the target then remains the leader for long enough.
   */
  public void onTransfer(NodeId node) {
    target = node;
    backOff(node);
    resetWaitingPeriods();
  }

  /**
   * Resets the waiting period of every candidate. It starts again with the candidate's next offer.
   */
  public void resetWaitingPeriods() {
    streaks.clear();
  }

  /** Discards the backoff of replicas that have left the group. */
  public void retain(Predicate<NodeId> isMember) {
    backoffExponents.keySet().removeIf(node -> !isMember.test(node));
  }

  private void backOff(NodeId node) {
    backoffExponents.put(node, Math.min(backoffExponents.getOrDefault(node, 0) + 1, DOUBLINGS_MAX));
  }
}
