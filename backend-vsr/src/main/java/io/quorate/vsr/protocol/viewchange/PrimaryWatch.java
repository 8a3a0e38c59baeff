// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol.viewchange;

import io.quorate.core.protocol.Now;
import io.quorate.core.quorum.AdaptiveTimeout;
import io.quorate.core.quorum.Quiescence;
import io.quorate.vsr.VsrConfig;
import java.util.random.RandomGenerator;

/**
 * For how long this replica waits for a primary before it asks for another view: for a time drawn
 * anew each time, and twice as long after each view that failed.
 */
final class PrimaryWatch {
  /** Failed views after which the wait no longer grows. */
  private static final int BACK_OFF_MAX = 4;

  private final VsrConfig config;
  private final AdaptiveTimeout patience;
  private final RandomGenerator random;
  private long deadlineNanos = Long.MAX_VALUE;
  private long quietSinceNanos;
  private long followsSinceNanos;
  private long heardNanos;
  private long heardView;
  private int failures;

  PrimaryWatch(VsrConfig config, AdaptiveTimeout patience, RandomGenerator random) {
    this.config = config;
    this.patience = patience;
    this.random = random;
  }

  /** After a restart. Whoever may have promised a lease just before has heard its primary then. */
  void start(Now now) {
    quietSinceNanos =
        config.safeguards().leaseReads()
            ? now.monotonicNanos()
            : now.monotonicNanos() - patience.mostNanos();
    restart(now);
  }

  /** Waits for as long again. */
  void restart(Now now) {
    long min = patience.minNanos(now) << Math.min(failures, BACK_OFF_MAX);
    deadlineNanos = now.monotonicNanos() + random.nextLong(min, 2 * min);
  }

  /** When the wait ends. */
  long deadlineNanos() {
    return deadlineNanos;
  }

  /** Whether the primary has been silent for so long that others may be right to miss it. */
  boolean isQuiet(Now now) {
    return now.monotonicNanos() - quietSinceNanos >= patience.minNanos(now);
  }

  /** Waits a little more if the primary may have spoken while this replica could not run. */
  void allowForOversleeping(Now now) {
    long nowNanos = now.monotonicNanos();
    if (nowNanos >= deadlineNanos
        && patience.overslept(deadlineNanos, now)
        && nowNanos - quietSinceNanos < patience.mostNanos()) {
      deadlineNanos = nowNanos + config.timing().heartbeatInterval().toNanos();
    }
  }

  /** A later view was entered: the last one has failed. */
  void onView(Now now) {
    failures++;
    quietSinceNanos = now.monotonicNanos();
    restart(now);
  }

  /** This view has a primary. */
  void succeed() {
    failures = 0;
  }

  /** This replica follows the primary of its view. */
  void follow(Now now) {
    failures = 0;
    followsSinceNanos = now.monotonicNanos();
    restart(now);
  }

  /**
   * The primary spoke.
   *
   * @param pauseNanos how much later than usual it will speak again
   */
  void hear(long view, long pauseNanos, Now now) {
    long pause = Math.min(pauseNanos, Quiescence.LONGEST.toNanos());
    quietSinceNanos = now.monotonicNanos() + pause;
    if (heardView == view) {
      patience.heard(now.monotonicNanos() - heardNanos, now);
    }
    heardView = view;
    heardNanos = quietSinceNanos;
    restart(now);
    deadlineNanos += pause;
  }

  /**
   * The connection to the primary that is followed broke. If its process has died, nobody needs to
   * wait for its silence: whoever lost its connection asks for the next view at once, and agrees
   * with others who do. A living primary is heard again before long. Counts only for a primary that
   * was followed for a while, so that connections which break again and again leave the group a
   * primary in between; and not where leases rest on the wait.
   */
  void onDisconnected(Now now) {
    long nowNanos = now.monotonicNanos();
    if (!config.safeguards().leaseReads()
        && nowNanos - followsSinceNanos >= config.patienceMaxNanos()) {
      quietSinceNanos = nowNanos - patience.mostNanos();
      deadlineNanos = nowNanos;
    }
  }
}
