// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.config;

import io.quorate.core.time.DurationUnit;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses and formats durations and sizes. A unit is always required.
 *
 * <p>Typesafe Config cannot do this. It rejects {@code 1 min} and {@code 64 KB}, and reads {@code
 * 1.001 s} inexactly. The stored settings of a backend switch may contain any of them.
 */
public final class Quantities {
  private static final Pattern QUANTITY =
      Pattern.compile("([+-]?(?:[0-9]+(?:\\.[0-9]+)?|\\.[0-9]+))\\s*(\\S*)");

  /** Non-breaking and thin spaces, common in text pasted from web pages and word processors. */
  private static final Pattern SPACES = Pattern.compile("[\\u00A0\\u2009\\u202F]");

  /**
   * A unit and its value in nanoseconds or bytes. The first name is used for output. Names are
   * case-insensitive, so those of different units must differ in more than case.
   */
  private record Unit(long factor, List<String> names) {}

  private static final List<Unit> TIME =
      DurationUnit.ALL.stream().map(unit -> new Unit(unit.nanos(), unit.spellings())).toList();

  private static final List<Unit> SIZE =
      List.of(
          new Unit(1L, List.of("B", "byte", "bytes")),
          new Unit(1L << 10, List.of("KiB", "K", "Ki", "kibibyte", "kibibytes")),
          new Unit(1L << 20, List.of("MiB", "M", "Mi", "mebibyte", "mebibytes")),
          new Unit(1L << 30, List.of("GiB", "G", "Gi", "gibibyte", "gibibytes")),
          new Unit(1L << 40, List.of("TiB", "T", "Ti", "tebibyte", "tebibytes")),
          new Unit(1_000L, List.of("kB", "KB", "kilobyte", "kilobytes")),
          new Unit(1_000_000L, List.of("MB", "megabyte", "megabytes")),
          new Unit(1_000_000_000L, List.of("GB", "gigabyte", "gigabytes")),
          new Unit(1_000_000_000_000L, List.of("TB", "terabyte", "terabytes")));

  private Quantities() {}

  /** Parses a duration, or throws {@link IllegalArgumentException} if the text is invalid. */
  public static Duration duration(String text) {
    return Duration.ofNanos(parseQuantity(text, TIME, "a duration with a unit, such as 150 ms"));
  }

  /** Parses a size, or throws {@link IllegalArgumentException} if the text is invalid. */
  public static DataSize size(String text) {
    return new DataSize(parseQuantity(text, SIZE, "a size with a unit, such as 64 MiB"));
  }

  /**
   * Parses a range such as {@code 150 ms .. 300 ms}. Throws {@link IllegalArgumentException} if the
   * text is invalid.
   */
  static DurationRange parseRange(String text) {
    int dots = text.indexOf("..");
    if (dots < 0) {
      throw new IllegalArgumentException(
          "must be a range of durations, such as 150 ms .. 300 ms, was \"" + text + "\"");
    }
    Duration min = duration(text.substring(0, dots));
    Duration max = duration(text.substring(dots + 2));
    if (min.compareTo(max) > 0) {
      throw new IllegalArgumentException("must be an ascending range, was \"" + text + "\"");
    }
    return new DurationRange(min, max);
  }

  /** Writes a duration in the largest unit that fits without a fraction. */
  public static String format(Duration duration) {
    long nanos = duration.toNanos();
    for (Unit unit : TIME) {
      if (nanos != 0 && nanos % unit.factor() == 0) {
        return nanos / unit.factor() + " " + unit.names().get(0);
      }
    }
    return "0 s";
  }

  private static long parseQuantity(String input, List<Unit> units, String expected) {
    String text = SPACES.matcher(input).replaceAll(" ").strip();
    Matcher matcher = QUANTITY.matcher(text);
    if (!matcher.matches()) {
      boolean comma = text.matches("[0-9.]+,[0-9].*");
      throw new IllegalArgumentException(
          "must be "
              + expected
              + ", was \""
              + text
              + "\""
              + (comma ? ". Use a decimal point and no thousands separator" : ""));
    }
    String name = matcher.group(2);
    if (name.isEmpty()) {
      throw new IllegalArgumentException(
          "has no unit: must be " + expected + ", was \"" + text + "\"");
    }
    Unit unit = find(name, units);
    if (unit == null) {
      throw new IllegalArgumentException(
          "has the unknown unit \"" + name + "\": must be " + expected);
    }
    BigDecimal number = new BigDecimal(matcher.group(1));
    if (number.signum() < 0) {
      throw new IllegalArgumentException("cannot be negative, was \"" + text + "\"");
    }
    try {
      return number.multiply(BigDecimal.valueOf(unit.factor())).longValueExact();
    } catch (ArithmeticException e) {
      throw new IllegalArgumentException("is out of range, was \"" + text + "\"", e);
    }
  }

  private static @Nullable Unit find(String name, List<Unit> units) {
    for (Unit unit : units) {
      if (unit.names().stream().anyMatch(name::equalsIgnoreCase)) {
        return unit;
      }
    }
    return null;
  }
}
