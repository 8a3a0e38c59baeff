// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.config;

import java.time.Duration;

/** An inclusive range of durations, such as {@code 150 ms .. 300 ms}. */
public record DurationRange(Duration min, Duration max) {
  /** Checks that {@code min} is neither negative nor greater than {@code max}. */
  public DurationRange {
    if (min.isNegative() || min.compareTo(max) > 0) {
      throw new IllegalArgumentException(
          "a duration range must satisfy 0 <= min <= max, was " + min + " .. " + max);
    }
  }

  @Override
  public String toString() {
    return Quantities.format(min) + " .. " + Quantities.format(max);
  }
}
