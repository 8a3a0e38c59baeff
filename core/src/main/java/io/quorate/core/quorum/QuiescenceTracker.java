// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.quorum;

import io.quorate.core.protocol.Now;
import java.time.Duration;

/**
 * Reduces the heartbeat rate of an idle group, so that one process can host a thousand mostly idle
 * groups. After a period without activity, each heartbeat announces a pause before the next one.
 * Timeouts do not run during a pause, and any activity ends it.
 *
 * <p>A pause delays the detection of a leader whose machine has failed. A crashed process is still
 * detected through its closed connections. A leader creates a new instance for each epoch.
 */
public final class QuiescenceTracker {
  /**
   * The default extra heartbeat delay. It is zero, so an idle group keeps its normal heartbeat
   * rate.
   */
  public static final Duration NONE = Duration.ZERO;

  /**
   * The maximum extra delay between the heartbeats of an idle group. A longer delay would interfere
   * with consensus time and client timeouts.
   */
  public static final Duration MAX_PAUSE = Duration.ofSeconds(5);

  private static final int QUIET_INTERVALS = 20;

  private final long pauseNanos;
  private final long quietNanos;
  private long lastActivityNanos;
  private long pausedSinceNanos;
  private long pausedUntilNanos;

  /**
   * Creates an instance for a newly elected leader. The group is initially considered active.
   *
   * @param pauseNanos the pause to announce, or 0 to disable pauses
   * @param intervalNanos the heartbeat interval of an active group
   */
  public QuiescenceTracker(long pauseNanos, long intervalNanos, Now now) {
    this.pauseNanos = pauseNanos;
    this.quietNanos = QUIET_INTERVALS * intervalNanos;
    this.lastActivityNanos = now.monotonicNanos();
    this.pausedSinceNanos = now.monotonicNanos();
    this.pausedUntilNanos = now.monotonicNanos();
  }

  /** Records activity in the group, which restores the normal heartbeat interval. */
  public void recordActivity(Now now) {
    lastActivityNanos = now.monotonicNanos();
    pausedUntilNanos = Math.min(pausedUntilNanos, now.monotonicNanos());
  }

  /**
   * Delays the next heartbeat if the group has been idle long enough. Call this when sending
   * heartbeats.
   *
   * @param followersCaughtUp whether all live followers have the whole log and know that it is
   *     committed
   * @return the extra delay to announce to the followers, or 0 if the group is not idle
   */
  public long pauseIfIdle(boolean followersCaughtUp, Now now) {
    if (!followersCaughtUp) {
      recordActivity(now);
    }
    long nowNanos = now.monotonicNanos();
    if (pauseNanos == 0 || nowNanos - lastActivityNanos < quietNanos) {
      return 0;
    }
    pausedSinceNanos = nowNanos;
    pausedUntilNanos = nowNanos + pauseNanos;
    return pauseNanos;
  }

  /**
   * Returns the time at which the most recent heartbeat pause ends. Follower timeouts do not run
   * before that time.
   */
  public long pausedUntilNanos() {
    return pausedUntilNanos;
  }

  /**
   * Returns the time from which a follower's liveness timeout is measured.
   *
   * @param contactNanos the time of the follower's last message; a heartbeat pause extends the
   *     timeout only if the follower responded after the pause was announced
   */
  public long silentSinceNanos(long contactNanos) {
    return contactNanos < pausedSinceNanos
        ? contactNanos
        : Math.max(contactNanos, pausedUntilNanos);
  }
}
