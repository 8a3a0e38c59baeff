// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.error.Overloaded;
import java.time.Duration;

/**
 * Decides when a queue in the client refuses new calls because they would wait too long.
 *
 * <p>A long queue alone is not a reason, because a batch, a fixed number of callers or a pause also
 * causes one. Shedding starts only if the queue keeps growing while results arrive. A batch that is
 * submitted call by call does that too, so it is admitted while all of it can complete within one
 * timeout. Not thread-safe.
 */
final class LoadShedder {

  private static final long PERIOD_NANOS = 250_000_000;

  /** Limits the effect of a pause on the measured rate. */
  private static final long PERIOD_NANOS_MAX = 2_000_000_000;

  private static final double DECAY = 0.75;
  private static final int GROWING_PERIODS = 3;

  // Shedding needs a wait of a third of the timeout. It then keeps the wait at a tenth, so that the
  // queue drains soon after the overload ends.
  private static final int START_DIVISOR = 3;
  private static final int HOLD_DIVISOR = 10;

  /** A shorter wait may be the normal latency of the group. */
  private static final long WAIT_NANOS_MIN = 500_000_000;

  /** Bounds the memory of a growing queue if the group is fast or the timeout is long. */
  private static final int PENDING_MAX = 1 << 18;

  private final Backlog backlog;
  private final int batchPendingMax;
  private long periodStartNanos;
  private int periodResults;
  private double recentResults;
  private double recentNanos;
  private long peak;
  private long previousPeak;
  private int growingPeriods;
  private long sheddingUntilNanos = Long.MIN_VALUE;

  /**
   * Creates a shedder that treats fewer than {@code batchPendingMax} pending calls as a possible
   * batch.
   */
  LoadShedder(Backlog.Totals totals, int batchPendingMax) {
    this.backlog = new Backlog(totals);
    this.batchPendingMax = Math.min(batchPendingMax, PENDING_MAX);
  }

  static Overloaded error() {
    return new Overloaded(
        "the call was not sent, because calls arrive faster than the group completes them."
            + " Reduce the load, or use submitAll for a batch",
        Duration.ofMillis(100));
  }

  /** Returns true if a new call may join {@code pending} incomplete ones. */
  boolean admits(long pending, long timeoutNanos, long nowNanos) {
    if (pending == 0) {
      return true;
    }
    boolean shedding = nowNanos < sheddingUntilNanos;
    if (shedding
        || (growingPeriods >= GROWING_PERIODS
            && pending > peak
            && !isTemporary(pending, timeoutNanos, nowNanos))) {
      // The share of a session varies, so the wait of a long queue can exceed its estimate by half.
      boolean holds = shedding || backlog.isOverloaded(nowNanos);
      long allowedNanos = timeoutNanos / (holds ? HOLD_DIVISOR : START_DIVISOR);
      if (exceeds(pending, Math.max(WAIT_NANOS_MIN, allowedNanos))) {
        sheddingUntilNanos = nowNanos + PERIOD_NANOS_MAX;
        backlog.onShed(timeoutNanos, nowNanos);
        return false;
      }
    }
    peak = shedding ? pending : Math.max(peak, pending);
    return true;
  }

  private boolean isTemporary(long pending, long timeoutNanos, long nowNanos) {
    return pending < batchPendingMax && backlog.isTemporary(timeoutNanos, nowNanos);
  }

  /** Records that calls join {@code pending} incomplete ones, even if they needed no admission. */
  void onCalls(int count, long pending, long nowNanos) {
    if (pending == 0) {
      periodStartNanos = nowNanos;
      periodResults = 0;
      forgetGrowth(nowNanos);
    }
    backlog.onCalls(count);
  }

  void onResult(long pending, long nowNanos) {
    backlog.onResult();
    periodResults++;
    long elapsedNanos = nowNanos - periodStartNanos;
    if (elapsedNanos < PERIOD_NANOS) {
      return;
    }
    recentResults = recentResults * DECAY + periodResults;
    recentNanos = recentNanos * DECAY + (double) Math.min(elapsedNanos, PERIOD_NANOS_MAX);
    periodStartNanos = nowNanos;
    periodResults = 0;
    if (!exceeds(pending, WAIT_NANOS_MIN)) {
      forgetGrowth(nowNanos);
    } else if (peak > previousPeak) {
      previousPeak = peak;
      growingPeriods++;
    }
  }

  private boolean exceeds(long pending, long waitNanos) {
    return pending >= PENDING_MAX
        || (double) pending * recentNanos > (double) waitNanos * recentResults;
  }

  private void forgetGrowth(long nowNanos) {
    backlog.restart(nowNanos);
    peak = 0;
    previousPeak = 0;
    growingPeriods = 0;
  }
}
