// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol.viewchange;

import io.quorate.core.protocol.Now;
import io.quorate.core.quorum.AdaptiveTimeout;
import io.quorate.core.quorum.QuiescenceTracker;
import io.quorate.vsr.VsrConfig;
import java.util.random.RandomGenerator;

/**
 * The view-change timer, which detects a failed primary. The timeout is randomized on each reset
 * and doubles after each failed view change.
 */
final class ViewChangeTimer {
  /** Maximum number of times the timeout doubles. */
  private static final int BACKOFF_DOUBLINGS_MAX = 4;

  private final VsrConfig config;
  private final AdaptiveTimeout timeout;
  private final RandomGenerator random;
  private long deadlineNanos = Long.MAX_VALUE;
  private long lastContactNanos;
  private long followingSinceNanos;
  private long lastHeartbeatNanos;
  private long lastHeartbeatView;
  private int failures;

  ViewChangeTimer(VsrConfig config, AdaptiveTimeout timeout, RandomGenerator random) {
    this.config = config;
    this.timeout = timeout;
    this.random = random;
  }

  /**
   * Starts the timer. If lease reads are enabled, the replica assumes that it heard from the
   * primary just before restarting, because it may have granted a lease then.
   */
  void start(Now now) {
    lastContactNanos =
        config.safeguards().leaseReads()
            ? now.monotonicNanos()
            : now.monotonicNanos() - timeout.limitNanos();
    restart(now);
  }

  /** Resets the timer to a new random timeout. */
  void restart(Now now) {
    long min =
        timeout.backOff(timeout.minNanos(now), Math.min(failures, BACKOFF_DOUBLINGS_MAX), now);
    deadlineNanos = now.monotonicNanos() + random.nextLong(min, 2 * min);
  }

  long deadlineNanos() {
    return deadlineNanos;
  }

  /**
   * Returns true if the primary has been silent long enough for this replica to join another
   * replica's view change.
   */
  boolean isPrimaryUnresponsive(Now now) {
    return now.monotonicNanos() - lastContactNanos >= timeout.minNanos(now);
  }

  /** Returns true if the primary has been silent for longer than any view-change timeout. */
  boolean isPrimaryLost(Now now) {
    return now.monotonicNanos() - lastHeartbeatNanos >= timeout.limitNanos();
  }

  /** Extends the deadline if a heartbeat may have arrived while this process was paused. */
  void extendAfterProcessPause(Now now) {
    long nowNanos = now.monotonicNanos();
    if (nowNanos >= deadlineNanos
        && timeout.isTimerLate(deadlineNanos, now)
        && nowNanos - lastContactNanos < timeout.limitNanos()) {
      deadlineNanos = nowNanos + config.timing().heartbeatInterval().toNanos();
    }
  }

  /** Increases the backoff and resets the timer when this replica enters a new view. */
  void onViewEntered(Now now) {
    failures++;
    lastContactNanos = now.monotonicNanos();
    restart(now);
  }

  /** Resets the backoff because the view has a working primary. */
  void resetBackoff() {
    failures = 0;
  }

  /** Resets the backoff and the timer when this replica becomes a backup. */
  void onBecomeBackup(Now now) {
    failures = 0;
    followingSinceNanos = now.monotonicNanos();
    restart(now);
  }

  /**
   * Records a message from the primary and resets the timer.
   *
   * @param pauseNanos the extra delay before the primary's next heartbeat
   */
  void onPrimaryContact(long view, long pauseNanos, Now now) {
    long pause = Math.min(pauseNanos, QuiescenceTracker.MAX_PAUSE.toNanos());
    lastContactNanos = now.monotonicNanos() + pause;
    if (lastHeartbeatView == view) {
      timeout.recordHeartbeat(now.monotonicNanos() - lastHeartbeatNanos, now);
    }
    lastHeartbeatView = view;
    lastHeartbeatNanos = lastContactNanos;
    restart(now);
    deadlineNanos += pause;
  }

  /**
   * Speeds up failover when the primary's process dies. A backup that loses its connection to the
   * primary starts or joins a view change immediately. If the primary is alive, its heartbeats soon
   * resume.
   *
   * <p>The disconnect is ignored unless this replica has followed the primary for a full
   * view-change timeout, so that flapping connections do not keep the group without a primary. It
   * is also ignored if lease reads are enabled, because the primary may still hold a lease.
   */
  void onDisconnected(Now now) {
    long nowNanos = now.monotonicNanos();
    if (!config.safeguards().leaseReads()
        && nowNanos - followingSinceNanos >= config.viewChangeTimeoutMaxNanos()) {
      lastContactNanos = nowNanos - timeout.limitNanos();
      deadlineNanos = nowNanos;
    }
  }

  void onPrimaryAlive(long atNanos) {
    if (atNanos > lastHeartbeatNanos) {
      deadlineNanos += atNanos - lastHeartbeatNanos;
      lastHeartbeatNanos = atNanos;
      lastContactNanos = atNanos;
    }
  }
}
