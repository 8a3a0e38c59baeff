// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.time;

import java.util.OptionalLong;

/** Finds the time on which a majority of clocks agree. Rule: Take the time from a majority. */
final class MajorityTime {
  private static final long GAP_DIVISOR = 10;

  private MajorityTime() {}

  /**
   * Returns a reading that a majority confirms, which is at most the tolerance ahead of a correct
   * clock unless a majority is wrong. Prefers the first reading, and otherwise the latest.
   *
   * <p>A later clock also confirms a reading if their difference is small compared to the distance
   * from {@code currentNanos}. Clocks that are seconds apart thus still agree that a week has
   * passed.
   *
   * @param readings the clocks that are known, all read at the same moment
   * @param voters the number of clocks, including the unknown ones
   * @param toleranceNanos the largest difference between two clocks that agree
   */
  static OptionalLong find(long[] readings, int voters, long toleranceNanos, long currentNanos) {
    long latest = Long.MIN_VALUE;
    boolean firstConfirmed = false;
    for (long candidate : readings) {
      long slack = Math.max(0, candidate - currentNanos) / GAP_DIVISOR;
      int votes = 0;
      for (long other : readings) {
        long ahead = other - candidate;
        if (ahead >= -toleranceNanos && ahead <= toleranceNanos + slack) {
          votes++;
        }
      }
      if (votes > voters / 2) {
        latest = Math.max(latest, candidate);
        firstConfirmed |= candidate == readings[0];
      }
    }
    if (firstConfirmed && latest - readings[0] <= toleranceNanos) {
      return OptionalLong.of(readings[0]);
    }
    return latest == Long.MIN_VALUE ? OptionalLong.empty() : OptionalLong.of(latest);
  }
}
