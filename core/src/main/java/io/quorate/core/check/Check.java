// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.check;

import java.util.Locale;

/**
 * Assertions that are always enabled. A failure halts the replica, so use them only to detect bugs.
 * Anything that a peer, disk or user can legitimately cause must be handled instead.
 */
public final class Check {
  private Check() {}

  /** Throws {@link InvariantViolation} if the condition is false. */
  public static void that(boolean condition, String message) {
    if (!condition) {
      throw new InvariantViolation(message);
    }
  }

  /** Checks an invariant, and formats the message only on failure. */
  public static void that(boolean condition, String format, long a) {
    if (!condition) {
      throw new InvariantViolation(String.format(Locale.ROOT, format, a));
    }
  }

  /** Checks an invariant, and formats the message only on failure. */
  public static void that(boolean condition, String format, long a, long b) {
    if (!condition) {
      throw new InvariantViolation(String.format(Locale.ROOT, format, a, b));
    }
  }

  /** Checks an invariant, and formats the message only on failure. */
  public static void that(boolean condition, String format, long a, long b, long c) {
    if (!condition) {
      throw new InvariantViolation(String.format(Locale.ROOT, format, a, b, c));
    }
  }

  /** Checks an invariant, and formats the message only on failure. */
  public static void that(boolean condition, String format, Object a, Object b) {
    if (!condition) {
      throw new InvariantViolation(String.format(Locale.ROOT, format, a, b));
    }
  }
}
