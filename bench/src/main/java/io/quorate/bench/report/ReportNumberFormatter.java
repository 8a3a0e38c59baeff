// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.List;
import java.util.Locale;

/** Formats the numbers in {@code results.json} for display. */
final class ReportNumberFormatter {
  private ReportNumberFormatter() {}

  /** Formats a value with its unit: {@code 1.63 ms}, {@code $0.0021}, {@code 33,646}. */
  static String withUnit(BigDecimal value, String unit) {
    String digits = formatNumber(value);
    return switch (unit) {
      case "" -> digits;
      case "$" -> "$" + digits;
      default -> digits + " " + unit;
    };
  }

  /** Formats a rounded value with its unit, and without trailing zeros. */
  static String withUnit(double value, String unit) {
    return withUnit(BigDecimal.valueOf(value).stripTrailingZeros(), unit);
  }

  /** Formats a number with thousands separators. */
  static String formatNumber(BigDecimal value) {
    String format = "%,." + Math.max(0, value.scale()) + "f";
    return String.format(Locale.ROOT, format, value);
  }

  /** Formats a number with thousands separators. */
  static String formatNumber(long value) {
    return formatNumber(BigDecimal.valueOf(value));
  }

  /** Formats a rounded value with thousands separators, and without trailing zeros. */
  static String formatNumber(double value) {
    return withUnit(value, "");
  }

  /** Joins words as in {@code a, b and c}. */
  static String joinWithAnd(List<String> words) {
    return join(words, " and ");
  }

  /** Joins words as in {@code a, b or c}. */
  static String joinWithOr(List<String> words) {
    return join(words, " or ");
  }

  private static String join(List<String> words, String last) {
    return words.size() < 2
        ? String.join("", words)
        : String.join(", ", words.subList(0, words.size() - 1))
            + last
            + words.get(words.size() - 1);
  }

  /** Rounds a measurement whose error is unknown to two digits, or to three if the first is 1. */
  static BigDecimal round(double value) {
    boolean leadingOne = BigDecimal.valueOf(value).unscaledValue().toString().startsWith("1");
    return new BigDecimal(value, new MathContext(leadingOne ? 3 : 2)).stripTrailingZeros();
  }

  /** Formats a median as {@code 34,000 (24,000–36,000)}. Omits the range if its ends are equal. */
  static String formatRange(ResultRow.Statistics value, String unit) {
    String median = withUnit(round(value.median()), unit);
    BigDecimal min = round(value.min());
    BigDecimal max = round(value.max());
    return min.compareTo(max) == 0
        ? median
        : "%s (%s–%s)".formatted(median, formatNumber(min), formatNumber(max));
  }
}
