// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.time;

/**
 * A clock that advances with the monotonic clock and slews towards a reference clock by at most 1%
 * of the elapsed time. It converges on a correct reference, and measures intervals to within 1%
 * even if the reference jumps by years.
 *
 * <p>The time decreases only through {@link #setBack}. Not thread-safe.
 */
public final class SlewingClock {
  private static final long SLEW_DIVISOR = 100;

  private long timeNanos;
  private long readNanos;

  /**
   * Creates a clock.
   *
   * @param timeNanos the initial time
   * @param monotonicNanos the current monotonic time
   */
  public SlewingClock(long timeNanos, long monotonicNanos) {
    this.timeNanos = timeNanos;
    this.readNanos = monotonicNanos;
  }

  /** Advances the clock, slews it towards {@code referenceNanos}, and returns the new time. */
  public long slewTowards(long referenceNanos, long monotonicNanos) {
    long limit = run(monotonicNanos) / SLEW_DIVISOR;
    timeNanos += Math.max(-limit, Math.min(referenceNanos - timeNanos, limit));
    return timeNanos;
  }

  /** Advances the clock without a reference, and returns the time that has passed. */
  long run(long monotonicNanos) {
    long passed = Math.max(0, monotonicNanos - readNanos);
    readNanos += passed;
    timeNanos += passed;
    return passed;
  }

  void setBack(long nanos) {
    timeNanos -= nanos;
  }

  long timeNanos() {
    return timeNanos;
  }

  /** Advances the clock to at least {@code minNanos}, and returns the new time. */
  public long advanceTo(long minNanos) {
    timeNanos = Math.max(timeNanos, minNanos);
    return timeNanos;
  }
}
