// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import io.quorate.bench.compare.ThroughputTimeline;
import java.util.List;
import java.util.OptionalDouble;

/**
 * Detects whether a contender was still warming up while it was measured. Compares the throughput
 * in the first and last thirds of the measurement period before the fault.
 */
final class WarmUpTrendDetector {
  /**
   * The throughput growth, in percent, at which a warning is shown. In a calibration with 88
   * fault-free runs of 3 to 20 s, throughput rose by more than this in 21 runs and fell by as much
   * in 9. Warm-up cannot explain a decrease, so a single warning may be noise. A threshold of 25%
   * flagged 15 increases and 6 decreases, so it was less sensitive and only slightly more precise.
   */
  static final int PERCENT_MIN = 15;

  /**
   * The minimum measurement period for detecting a trend. Each third of the period must last at
   * least one second, or a single pause would dominate the result.
   */
  private static final long MEASURED_MILLIS_MIN = 3000;

  /**
   * The minimum total number of responses in the first and last thirds of the measurement period.
   * With fewer responses, random variation alone can trigger the warning.
   */
  private static final long RESPONSES_MIN = 200;

  private WarmUpTrendDetector() {}

  /** Returns the growth in percent, which may be negative, or empty if there is too little data. */
  static OptionalDouble growthPercent(ThroughputTimeline timeline) {
    List<Long> answers = timeline.answers();
    double interval = timeline.intervalMillis();
    Double fault = timeline.faultMillis();
    int intervals =
        fault == null ? answers.size() : (int) Math.min(answers.size(), fault / interval);
    if (intervals * interval < MEASURED_MILLIS_MIN) {
      return OptionalDouble.empty();
    }
    int third = intervals / 3;
    long first = sum(answers.subList(0, third));
    long last = sum(answers.subList(intervals - third, intervals));
    return first + last < RESPONSES_MIN
        ? OptionalDouble.empty()
        : OptionalDouble.of((double) (last - first) / Math.max(1, first) * 100);
  }

  private static long sum(List<Long> answers) {
    return answers.stream().mapToLong(Long::longValue).sum();
  }
}
