// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.endpoint;

import java.util.random.RandomGenerator;

/**
 * A model of the delay of S3 requests: log-normal with a given median and p99, for any object size.
 * The values were chosen from the ranges that Amazon describes. Third parties report higher
 * latencies; see {@code docs/operating/s3.md}.
 */
public enum LatencyModel {
  /** No added latency. */
  NONE(0, 0, 0, 0),
  /** Models S3 Standard: tens of milliseconds, with a tail latency of 100 to 200 ms. */
  STANDARD(20, 120, 30, 160),
  /** Models S3 Express One Zone: single-digit milliseconds. */
  EXPRESS(4, 10, 5, 14);

  /** The 99th percentile of the standard normal distribution. */
  private static final double QUANTILE_99 = 2.326;

  private final double readMedianMs;
  private final double read99Ms;
  private final double writeMedianMs;
  private final double write99Ms;

  LatencyModel(double readMedianMs, double read99Ms, double writeMedianMs, double write99Ms) {
    this.readMedianMs = readMedianMs;
    this.read99Ms = read99Ms;
    this.writeMedianMs = writeMedianMs;
    this.write99Ms = write99Ms;
  }

  /** Returns a random latency for one request. */
  long sampleNanos(boolean write, RandomGenerator random) {
    double median = write ? writeMedianMs : readMedianMs;
    if (median == 0) {
      return 0;
    }
    double sigma = Math.log((write ? write99Ms : read99Ms) / median) / QUANTILE_99;
    return (long) (median * Math.exp(sigma * random.nextGaussian()) * 1e6);
  }
}
