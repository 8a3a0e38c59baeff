// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.fault;

import io.quorate.core.time.DurationUnit;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses and formats durations in scripts: {@code 2s}, {@code 1.5s}, {@code 300ms}, {@code 20us}.
 */
public final class ScriptDurations {
  private static final Map<String, Long> UNITS = units();
  private static final Pattern TIME = Pattern.compile("([+-]?[0-9.]+)\\s*(\\p{L}+)");
  private static final Pattern SPACED =
      Pattern.compile(
          "([0-9])\\s+(" + String.join("|", UNITS.keySet()) + ")(?=\\s|$)",
          Pattern.CASE_INSENSITIVE);

  private ScriptDurations() {}

  private static Map<String, Long> units() {
    Map<String, Long> units = new TreeMap<>();
    DurationUnit.ALL.forEach(unit -> unit.names().forEach(name -> units.put(name, unit.nanos())));
    return units;
  }

  /** Formats a duration so that {@link #parseNanos} parses it without loss. */
  public static String format(long nanos) {
    if (nanos % 1_000_000_000 == 0) {
      return nanos / 1_000_000_000 + "s";
    }
    if (nanos % 1_000_000 == 0) {
      return nanos / 1_000_000 + "ms";
    }
    return nanos % 1_000 == 0 ? nanos / 1_000 + "us" : nanos + "ns";
  }

  /**
   * Parses a duration into nanoseconds.
   *
   * @throws IllegalArgumentException if the text is not a duration
   */
  public static long parseNanos(String text) {
    Matcher matcher = TIME.matcher(text.strip());
    Long factor = matcher.matches() ? UNITS.get(matcher.group(2).toLowerCase(Locale.ROOT)) : null;
    if (factor != null) {
      try {
        String number = matcher.group(1);
        long nanos =
            number.contains(".")
                ? Math.round(Double.parseDouble(number) * factor)
                : Math.multiplyExact(Long.parseLong(number), factor);
        // Math.round returns Long.MAX_VALUE if the duration is too large.
        if (nanos != Long.MAX_VALUE) {
          return nanos;
        }
      } catch (NumberFormatException | ArithmeticException e) {
        throw invalidDuration(text);
      }
    }
    throw invalidDuration(text);
  }

  private static IllegalArgumentException invalidDuration(String text) {
    return new IllegalArgumentException(
        "\"" + text + "\" is not a valid duration; use a value such as 2s, 1.5s or 300ms");
  }

  /** Removes the spaces between numbers and their time units. */
  static String removeSpaceBeforeUnits(String line) {
    return SPACED.matcher(line).replaceAll("$1$2");
  }
}
