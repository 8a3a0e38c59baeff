// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import io.quorate.api.statemachine.ApplyContext;
import java.time.Duration;

/**
 * A replicated clock that does not run ahead of real time. Consensus time can jump when the leader
 * changes, so this clock counts only the time between commands of the same epoch.
 *
 * @param elapsedNanos the reading of this clock; the other components describe the last command
 */
record LeaseClock(long elapsedNanos, long index, long epoch, long timeNanos) {
  static final LeaseClock START = new LeaseClock(0, 0, 0, 0);

  /** The absence of a deadline. */
  static final long NONE = 0;

  /**
   * A recovery continues at an index that is its Unix time in microseconds. Otherwise, only
   * internal commands, such as those that open sessions, cause gaps. Mistaking these for a recovery
   * is safe.
   */
  private static final long RECOVERY_GAP = 100_000;

  /**
   * A gap that internal commands do not reach in practice. A recovery stays below it only within
   * ten seconds of the previous one, whose pause then continues.
   */
  private static final long CERTAIN_RECOVERY_GAP = 10_000_000;

  LeaseClock advance(ApplyContext context) {
    long passedNanos = index > 0 && context.epoch() == epoch ? context.timeNanos() - timeNanos : 0;
    return new LeaseClock(
        elapsedNanos + passedNanos, context.index(), context.epoch(), context.timeNanos());
  }

  /** Returns true for the first command after a restore or forced recovery. */
  boolean followsRecovery(ApplyContext context) {
    return context.epoch() != epoch && hasGapTo(context.index());
  }

  boolean hasCertainGapTo(long nextIndex) {
    return nextIndex - index > CERTAIN_RECOVERY_GAP;
  }

  boolean hasGapTo(long nextIndex) {
    return nextIndex - index > RECOVERY_GAP;
  }

  /**
   * Starts the countdown of an overdue lease unless it has a deadline, and returns the deadline. It
   * does not start at the renewal's own timestamp, which a leader that was paused may have read
   * before the client sent the renewal.
   */
  long countDown(Duration lease, long deadlineNanos) {
    return deadlineNanos == NONE ? elapsedNanos + LeaseTiming.countdownNanos(lease) : deadlineNanos;
  }

  /** Checking often limits how much of a countdown is lost when the leader changes. */
  long checkDelayNanos(Duration lease, long deadlineNanos) {
    long delayNanos = LeaseTiming.overdueNanos(lease);
    return deadlineNanos == NONE ? delayNanos : Math.min(delayNanos, deadlineNanos - elapsedNanos);
  }
}
