// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.check;

import java.util.List;

/** The result of checking a history. Only {@link Passed} is a success. */
public sealed interface Verdict {

  /** Returns true if the property was shown to hold. */
  default boolean passed() {
    return this instanceof Passed;
  }

  /** Returns a full, human-readable description. */
  String text();

  /**
   * The property holds.
   *
   * @param operations the number of operations checked
   * @param keys the number of distinct keys
   * @param steps the number of search steps
   */
  record Passed(String property, int operations, int keys, long steps) implements Verdict {
    @Override
    public String text() {
      return property + ": holds for " + operations + " operations on " + keys + " keys";
    }
  }

  /**
   * The property is violated.
   *
   * @param window the operations that demonstrate the violation
   * @param text a description, with a diagram if one is available
   */
  record Violated(String property, List<Operation> window, String text) implements Verdict {}

  /** The check reached its limits without a result. This counts as a failure. */
  record Undecided(String property, String text) implements Verdict {}
}
