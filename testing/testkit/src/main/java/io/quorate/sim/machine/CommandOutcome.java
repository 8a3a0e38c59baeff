// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.machine;

import java.io.Serializable;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The observable outcome of a command, excluding the new state.
 *
 * @param result the result, or null if the command threw
 * @param thrown the exception as text, or null if there was none
 * @param requests the timers, effects and events that it requested
 * @param comparesText whether exceptions with different texts count as different
 */
record CommandOutcome(
    byte @Nullable [] result, @Nullable String thrown, List<String> requests, boolean comparesText)
    implements Serializable {

  /**
   * Returns a copy that ignores exception text in comparisons, because a new version may change its
   * error messages.
   */
  CommandOutcome ignoringText() {
    return new CommandOutcome(result, thrown, requests, false);
  }

  /**
   * Returns the name of the component that differs from the other outcome, or null if they match.
   */
  @Nullable String findDifference(CommandOutcome other) {
    boolean sameException =
        comparesText && other.comparesText
            ? isSameException(thrown, other.thrown)
            : (thrown == null) == (other.thrown == null);
    if (!sameException) {
      return "exception";
    }
    if (!Arrays.equals(result, other.result)) {
      return "result";
    }
    return requests.equals(other.requests) ? null : "timer, effect or event";
  }

  /**
   * Compares two exception texts, allowing for a missing message. The JIT compiler drops the
   * message of frequent exceptions, such as a null dereference.
   */
  private static boolean isSameException(@Nullable String one, @Nullable String other) {
    if (one == null || other == null) {
      return one == null && other == null;
    }
    return one.equals(other) || one.startsWith(other + ": ") || other.startsWith(one + ": ");
  }

  /** Formats the part of this outcome that differs from the other one. */
  String formatDifference(CommandOutcome other, ValueFormatters formatters) {
    if (Arrays.equals(result, other.result)) {
      return requests.toString();
    }
    String text = format(formatters);
    if (result == null || other.result == null || !text.equals(other.format(formatters))) {
      return text;
    }
    // Truncating or decoding the results has hidden the difference.
    int from = Arrays.mismatch(result, other.result);
    return text
        + ", from byte "
        + from
        + ": "
        + ValueFormatters.BYTES.result().apply(Arrays.copyOfRange(result, from, result.length));
  }

  /** Formats this outcome for a report. */
  String format(ValueFormatters formatters) {
    return result == null ? String.valueOf(thrown) : formatters.result().apply(result);
  }
}
