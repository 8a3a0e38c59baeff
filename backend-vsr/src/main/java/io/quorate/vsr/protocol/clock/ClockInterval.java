// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol.clock;

import io.quorate.core.check.Check;
import java.util.List;

/** A range of clock offsets in nanoseconds. Both bounds are inclusive. */
record ClockInterval(long low, long high) {
  ClockInterval {
    Check.that(low <= high, "the interval's lower bound %s exceeds its upper bound %s", low, high);
  }

  boolean contains(long value) {
    return value >= low && value <= high;
  }

  long midpoint() {
    return low + (high - low) / 2;
  }

  /**
   * The interval on which the most clocks agree, and the number of clocks that agree on it
   * (Marzullo's algorithm).
   */
  record Overlap(ClockInterval interval, int sources) {}

  /**
   * Returns the range contained in the largest number of intervals. Ties go to the lowest range.
   *
   * @param sources at least one interval
   */
  static Overlap findBestOverlap(List<ClockInterval> sources) {
    ClockInterval best = sources.get(0);
    int bestCount = 0;
    for (ClockInterval candidate : sources) {
      // Only lower bounds need to be checked, because the range shared by the most intervals always
      // starts at one of them.
      int count = 0;
      long high = Long.MAX_VALUE;
      for (ClockInterval other : sources) {
        if (other.contains(candidate.low)) {
          count++;
          high = Math.min(high, other.high);
        }
      }
      if (count > bestCount || (count == bestCount && candidate.low < best.low)) {
        bestCount = count;
        best = new ClockInterval(candidate.low, high);
      }
    }
    return new Overlap(best, bestCount);
  }
}
