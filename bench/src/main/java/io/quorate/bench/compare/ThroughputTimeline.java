// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import java.util.List;

/**
 * The throughput of a run in equal intervals. A final partial interval is omitted.
 *
 * @param intervalNanos length of an interval
 * @param answers number of calls completed in each interval
 * @param faultNanos time of the fault since the start, or -1 if there was none
 */
public record ThroughputTimeline(long intervalNanos, List<Long> answers, long faultNanos) {
  /** An empty timeline. */
  public static final ThroughputTimeline NONE =
      new ThroughputTimeline(ThroughputRecorder.INTERVAL_NANOS, List.of(), -1);

  /** Makes an immutable copy of the list. */
  public ThroughputTimeline {
    answers = List.copyOf(answers);
  }
}
