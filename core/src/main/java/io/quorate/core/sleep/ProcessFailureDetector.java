// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.sleep;

import io.quorate.core.protocol.Now;
import io.quorate.core.quorum.AdaptiveTimeout;

/**
 * Decides whether a peer process has missed its heartbeats. The timeout grows if heartbeats have
 * recently been late, because a false alarm wakes every group. Not thread-safe.
 */
public final class ProcessFailureDetector {
  /** The interval at which a process sends heartbeats and calls {@link #check}. */
  public static final long INTERVAL_NANOS = 50_000_000;

  private static final long TIMEOUT_NANOS = 200_000_000;
  private static final long TIMEOUT_MAX_NANOS = 2_000_000_000;

  private final AdaptiveTimeout timeout =
      new AdaptiveTimeout(TIMEOUT_NANOS, TIMEOUT_NANOS, TIMEOUT_MAX_NANOS, INTERVAL_NANOS);
  private long heardNanos;
  private long checkedNanos;
  private boolean overdue;

  /** Creates a detector for a process that has just connected. */
  public ProcessFailureDetector(long nowNanos) {
    heardNanos = nowNanos;
    checkedNanos = nowNanos;
  }

  /** Records a heartbeat. Returns true if the process was overdue until now. */
  public boolean onHeartbeat(long nowNanos) {
    // A longer gap is an outage, which must not slow the detection of the next one.
    if (silentNanos(nowNanos) < TIMEOUT_MAX_NANOS) {
      timeout.recordHeartbeat(silentNanos(nowNanos), new Now(nowNanos, 0));
    }
    heardNanos = nowNanos;
    boolean resumed = overdue;
    overdue = false;
    return resumed;
  }

  /**
   * Returns true if the process has become overdue since the last call.
   *
   * @param timeoutMinNanos a lower bound for the timeout
   */
  public boolean check(long nowNanos, long timeoutMinNanos) {
    // If this process was paused, heartbeats may be unread. Count only the silence up to the
    // previous check.
    boolean paused = nowNanos - checkedNanos > 2 * INTERVAL_NANOS;
    long silentNanos = silentNanos(paused ? checkedNanos : nowNanos);
    checkedNanos = nowNanos;
    if (overdue
        || silentNanos < Math.max(timeoutMinNanos, timeout.minNanos(new Now(nowNanos, 0)))) {
      return false;
    }
    overdue = true;
    return true;
  }

  /** Returns true from a failed {@link #check} until the next heartbeat. */
  public boolean isOverdue() {
    return overdue;
  }

  /** Returns the time since the last heartbeat. */
  public long silentNanos(long nowNanos) {
    return nowNanos - heardNanos;
  }
}
