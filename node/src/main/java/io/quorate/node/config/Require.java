// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.config;

import java.time.Duration;

/** Precondition checks for settings records. Error messages include the setting's key. */
public final class Require {
  private Require() {}

  /** Throws {@link IllegalArgumentException} with the given message if {@code holds} is false. */
  public static void that(boolean holds, String message) {
    if (!holds) {
      throw new IllegalArgumentException(message);
    }
  }

  /** Checks that a number is between {@code min} and {@code max}, inclusive. */
  public static void between(long value, long min, long max, String key) {
    that(
        value >= min && value <= max,
        key + " must be between " + min + " and " + max + ", was " + value);
  }

  /** Checks that a duration is between {@code min} and {@code max}, inclusive. */
  public static void between(Duration value, Duration min, Duration max, String key) {
    that(
        value.compareTo(min) >= 0 && value.compareTo(max) <= 0,
        key
            + " must be between "
            + Quantities.format(min)
            + " and "
            + Quantities.format(max)
            + ", was "
            + Quantities.format(value));
  }

  /** Checks that a size is between {@code min} and {@code max}, inclusive. */
  public static void between(DataSize value, DataSize min, DataSize max, String key) {
    that(
        value.compareTo(min) >= 0 && value.compareTo(max) <= 0,
        key + " must be between " + min + " and " + max + ", was " + value);
  }
}
