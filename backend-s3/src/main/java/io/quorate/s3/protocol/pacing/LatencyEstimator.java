// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.pacing;

import java.util.Arrays;

/** Estimates request latency from the last {@value #SAMPLES} samples of one request type. */
public final class LatencyEstimator {
  private static final int SAMPLES = 256;

  /** Minimum number of samples needed to estimate tail latency. */
  private static final int SAMPLES_MIN = 20;

  /**
   * The number of new samples after which the percentiles are recomputed. Tail latency changes
   * slowly, so they need not be updated for every sample.
   */
  private static final int RECOMPUTE_INTERVAL = 16;

  private static final int TIMEOUT_FACTOR = 4;

  private final long[] samples = new long[SAMPLES];
  private long count;
  private long computedAt = -1;
  private long hedgeDelayNanos;
  private long p99;

  /** Adds a latency sample. */
  public void add(long nanos) {
    samples[(int) (count % SAMPLES)] = nanos;
    count++;
  }

  /**
   * Returns the delay after which a duplicate (hedged) request should be sent, or {@link
   * Long#MAX_VALUE} if there are too few samples. The delay is the p97 latency, but at least twice
   * the median, which avoids needless duplicates when latencies vary little. Hedging at this
   * threshold adds 3 to 5% more PUTs.
   */
  public long hedgeDelayNanos() {
    updatePercentiles();
    return hedgeDelayNanos;
  }

  /** Returns the p99 latency, or {@link Long#MAX_VALUE} if there are too few samples. */
  public long p99Nanos() {
    updatePercentiles();
    return p99;
  }

  /** Returns a request timeout of four times the p99 latency, clamped to the given bounds. */
  public long timeoutNanos(long minNanos, long maxNanos) {
    long tailLatency = p99Nanos();
    if (tailLatency == Long.MAX_VALUE) {
      tailLatency = maxSample();
    }
    return tailLatency >= maxNanos / TIMEOUT_FACTOR
        ? maxNanos
        : Math.max(minNanos, TIMEOUT_FACTOR * tailLatency);
  }

  private void updatePercentiles() {
    boolean fresh = computedAt >= 0 && count - computedAt < RECOMPUTE_INTERVAL;
    if (fresh) {
      return;
    }
    if (count < SAMPLES_MIN) {
      hedgeDelayNanos = Long.MAX_VALUE;
      p99 = Long.MAX_VALUE;
      return;
    }
    int size = (int) Math.min(count, SAMPLES);
    long[] sorted = Arrays.copyOf(samples, size);
    Arrays.sort(sorted);
    hedgeDelayNanos = Math.max(sorted[(int) Math.ceil(size * 0.97) - 1], 2 * sorted[size / 2]);
    p99 = sorted[(int) Math.ceil(size * 0.99) - 1];
    computedAt = count;
  }

  private long maxSample() {
    long highest = 0;
    for (int i = 0; i < Math.min(count, SAMPLES); i++) {
      highest = Math.max(highest, samples[i]);
    }
    return highest;
  }
}
