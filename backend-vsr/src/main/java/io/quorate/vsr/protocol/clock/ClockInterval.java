// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol.clock;

import io.quorate.core.check.Check;
import java.util.List;

/** A range of clock offsets in nanoseconds. Both bounds are inclusive. */
record ClockInterval(long low, long high) {
  ClockInterval {
    Check.that(low <= high, "invalid interval %s..%s", low, high);
  }

  boolean has(long value) {
    return value >= low && value <= high;
  }

  long middle() {
    return low + (high - low) / 2;
  }

  /**
   * The interval on which the most sources agree (Marzullo 1984), and the number of those sources.
   */
  record Overlap(ClockInterval interval, int sources) {}

  /**
   * Returns the range contained in the largest number of intervals. Ties go to the lowest range.
   *
   * @param sources at least one interval
   */
  static Overlap agreement(List<ClockInterval> sources) {
    ClockInterval best = sources.get(0);
    int most = 0;
    for (ClockInterval candidate : sources) {
      // The best overlap always starts at the lower bound of some interval.
      int count = 0;
      long high = Long.MAX_VALUE;
      for (ClockInterval other : sources) {
        if (other.has(candidate.low)) {
          count++;
          high = Math.min(high, other.high);
        }
      }
      if (count > most || (count == most && candidate.low < best.low)) {
        most = count;
        best = new ClockInterval(candidate.low, high);
      }
    }
    return new Overlap(best, most);
  }
}
