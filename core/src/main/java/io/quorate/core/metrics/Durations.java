// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.metrics;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * A latency histogram with fixed buckets, cumulative since startup. It supports one writer at a
 * time and concurrent readers. Recording neither locks nor allocates.
 */
public final class Durations {
  /**
   * The upper bounds of the buckets, in ascending order. Longer durations go to an overflow bucket.
   */
  public static final List<Duration> BOUNDS =
      List.of(
          Duration.ofNanos(100_000),
          Duration.ofNanos(250_000),
          Duration.ofNanos(500_000),
          Duration.ofMillis(1),
          Duration.ofNanos(2_500_000),
          Duration.ofMillis(5),
          Duration.ofMillis(10),
          Duration.ofMillis(25),
          Duration.ofMillis(50),
          Duration.ofMillis(100),
          Duration.ofMillis(250),
          Duration.ofMillis(500),
          Duration.ofSeconds(1),
          Duration.ofMillis(2_500),
          Duration.ofSeconds(5),
          Duration.ofSeconds(10));

  private static final long[] BOUND_NANOS = BOUNDS.stream().mapToLong(Duration::toNanos).toArray();

  /**
   * The array index that holds the sum of all durations. The elements before it hold the bucket
   * counts.
   */
  private static final int TOTAL = BOUND_NANOS.length + 1;

  private final AtomicLongArray counts = new AtomicLongArray(TOTAL + 1);

  /** Records a duration {@code times} times. A negative duration counts as zero. */
  public void add(long nanos, int times) {
    long taken = Math.max(0, nanos);
    int bound = 0;
    while (bound < BOUND_NANOS.length && taken > BOUND_NANOS[bound]) {
      bound++;
    }
    increment(bound, times);
    increment(TOTAL, taken * times);
  }

  private void increment(int at, long by) {
    counts.setRelease(at, counts.getPlain(at) + by);
  }

  /** Returns the number of recorded durations. */
  public long count() {
    return countWithin(BOUND_NANOS.length);
  }

  /**
   * Returns the number of durations up to and including the bound at this index of {@link #BOUNDS}.
   */
  public long countWithin(int bound) {
    long sum = 0;
    for (int i = 0; i <= bound; i++) {
      sum += counts.getAcquire(i);
    }
    return sum;
  }

  /**
   * Returns the smallest bucket bound that covers the given quantile, or the largest bound if none
   * does.
   */
  public Duration most(double quantile) {
    long wanted = (long) Math.ceil(count() * quantile);
    for (int i = 0; i < BOUNDS.size(); i++) {
      if (countWithin(i) >= wanted) {
        return BOUNDS.get(i);
      }
    }
    return BOUNDS.get(BOUNDS.size() - 1);
  }

  /** Returns the sum of all recorded durations. */
  public long totalNanos() {
    return counts.getAcquire(TOTAL);
  }
}
