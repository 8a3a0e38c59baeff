// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.sleep;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Detects that this process or a peer cannot keep up with its groups. Starting or waking more
 * groups would then cause elections, which keep groups from sleeping and so sustain the overload.
 * Thread-safe.
 */
public final class CongestionDetector {
  private static final int GROUPS_MIN = 32;
  private static final long GAP_MIN_NANOS = 250_000_000;
  private static final long GAP_MAX_NANOS = 2_000_000_000;

  /** A heartbeat and its response pass through four queues, each of which can stall for a gap. */
  private static final int GAP_FACTOR = 4;

  private static final long HOLD_NANOS = 1_000_000_000;

  private static final int AWAKE_MIN = 128;
  private static final int HANDSHAKES_MAX = 32;
  private static final long DELAY_MIN_NANOS = 2_000_000_000;
  private static final long DELAY_PER_REPLICA_NANOS = 4_000_000;
  private static final long DELAY_MAX_NANOS = 30_000_000_000L;
  private static final long TIMEOUT_PER_GROUP_NANOS = 300_000;
  private static final long TIMEOUT_MAX_NANOS = 5_000_000_000L;

  private final AtomicInteger awakeReplicas = new AtomicInteger();
  private final Set<Object> handshakes = ConcurrentHashMap.newKeySet();
  private volatile long peerDelayNanos;
  private volatile long peerUntilNanos = Long.MIN_VALUE;
  private volatile long gapDelayNanos;
  private volatile long gapDelayUntilNanos = Long.MIN_VALUE;
  private volatile long untilNanos = Long.MIN_VALUE;

  /** Records the time between two heartbeats on a stream that the given number of groups share. */
  public void onHeartbeat(long gapNanos, int groups, long nowNanos) {
    if (groups >= GROUPS_MIN && gapNanos >= GAP_MIN_NANOS) {
      long delayNanos = GAP_FACTOR * Math.min(gapNanos, GAP_MAX_NANOS);
      if (delayNanos >= minDelayNanos(nowNanos)) {
        gapDelayNanos = delayNanos;
        gapDelayUntilNanos = nowNanos + delayNanos;
      }
      untilNanos = nowNanos + HOLD_NANOS + Math.min(gapNanos, HOLD_NANOS);
    }
  }

  /** Returns true if a heartbeat was recently late. */
  public boolean hadGap(long nowNanos) {
    return nowNanos < untilNanos;
  }

  /** Counts a handshake on a shared connection, until the returned action has run at least once. */
  public Runnable onHandshake() {
    Object handshake = new Object();
    handshakes.add(handshake);
    return () -> handshakes.remove(handshake);
  }

  /**
   * Returns true if another replica should not start yet. New groups have no heartbeats whose gaps
   * could reveal an overload. Their handshakes pile up instead, time out, and are repeated.
   */
  public boolean shouldDelayStart(long nowNanos) {
    return hadGap(nowNanos) || handshakes.size() >= HANDSHAKES_MAX;
  }

  /**
   * Returns how long a message may wait behind those of other groups, or 0 under normal load. A
   * standing queue causes no gap between heartbeats, so many awake replicas count as congestion
   * too. The delay grows with their number, which bounds their total rate of elections.
   */
  public long ownDelayNanos(long nowNanos) {
    int awake = awakeReplicas.get();
    return awake < AWAKE_MIN && !hadGap(nowNanos)
        ? 0
        : Math.min(
            Math.max(awake * DELAY_PER_REPLICA_NANOS, minDelayNanos(nowNanos)), DELAY_MAX_NANOS);
  }

  /** On a slow machine, the gaps show a longer queue than the number of replicas suggests. */
  private long minDelayNanos(long nowNanos) {
    return nowNanos < gapDelayUntilNanos ? gapDelayNanos : DELAY_MIN_NANOS;
  }

  /** Records the {@link #ownDelayNanos} of a peer, whose leaders may pause their heartbeats. */
  public synchronized void onPeerDelay(long delayNanos, long nowNanos) {
    if (delayNanos > 0
        && (delayNanos >= peerDelayNanos || nowNanos >= peerUntilNanos - DELAY_MIN_NANOS)) {
      peerDelayNanos = Math.min(delayNanos, DELAY_MAX_NANOS);
      // The report must outlast the pauses that have already begun, and the wait for the next
      // report.
      peerUntilNanos = nowNanos + peerDelayNanos / 2 + DELAY_MIN_NANOS;
    }
  }

  /** Returns the longest delay of this process and its peers. */
  public long delayNanos(long nowNanos) {
    return Math.max(ownDelayNanos(nowNanos), nowNanos < peerUntilNanos ? peerDelayNanos : 0);
  }

  /**
   * Returns the least silence after which a process is overdue. The cost of a false alarm grows
   * with the number of groups that it wakes.
   */
  public long processTimeoutNanos(int groups, long nowNanos) {
    return Math.min(
        Math.max(groups * TIMEOUT_PER_GROUP_NANOS, delayNanos(nowNanos)), TIMEOUT_MAX_NANOS);
  }

  /** Registers a replica, which does not count as awake yet. */
  public Registration register() {
    return new Registration();
  }

  /** One replica's share of the load. */
  public final class Registration {
    private boolean awake;
    private boolean closed;

    private Registration() {}

    public synchronized void setAwake(boolean awake) {
      if (!closed && this.awake != awake) {
        this.awake = awake;
        awakeReplicas.addAndGet(awake ? 1 : -1);
      }
    }

    /** Stops counting the replica, even if its loop is still running. */
    public synchronized void close() {
      setAwake(false);
      closed = true;
    }
  }
}
