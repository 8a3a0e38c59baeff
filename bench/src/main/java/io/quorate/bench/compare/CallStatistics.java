// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import org.HdrHistogram.Histogram;

/**
 * Throughput, latency and failures of a run, as observed by the clients.
 *
 * @param answered the number of calls completed within {@code measuredNanos}
 * @param latencies the latencies of these calls in nanoseconds
 * @param latenciesBeforeFault the latencies up to the fault; empty without a fault
 * @param indeterminate the number of calls with an unknown outcome
 * @param refused the number of calls that were definitely not applied
 * @param rejected the number of completed calls that the state machine rejected
 * @param gapNanos the longest time without a response after the fault; 0 without a fault
 * @param total the number of calls in the whole run, including the warm-up
 * @param firstError the message of the first failed call, or an empty string
 */
public record CallStatistics(
    long measuredNanos,
    long answered,
    Histogram latencies,
    Histogram latenciesBeforeFault,
    long indeterminate,
    long refused,
    long rejected,
    long gapNanos,
    ThroughputTimeline timeline,
    long total,
    String firstError) {

  /** Returns the number of commands and reads completed per second. */
  public double perSecond() {
    return answered * 1e9 / measuredNanos;
  }

  public double perCall(double total) {
    return answered == 0 ? 0 : total / answered;
  }
}
