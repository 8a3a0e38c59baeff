// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import com.fasterxml.jackson.databind.JsonNode;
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

  /** Formats a JSON number with its unit. */
  static String withUnit(JsonNode value, String unit) {
    return withUnit(value.decimalValue(), unit);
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
  static String formatRange(JsonNode value, String unit) {
    String median = withUnit(round(value.get("median").doubleValue()), unit);
    BigDecimal min = round(value.get("min").doubleValue());
    BigDecimal max = round(value.get("max").doubleValue());
    return min.compareTo(max) == 0
        ? median
        : "%s (%s–%s)".formatted(median, formatNumber(min), formatNumber(max));
  }

  /** Returns a suffix such as " at clients 64", or an empty string if there is no sweep. */
  static String atPoint(JsonNode root, String point) {
    return point.isEmpty() ? "" : " at " + sweptName(root) + " " + point;
  }

  /** Returns the name of the swept value. The option {@code clients} counts callers. */
  static String sweptName(JsonNode root) {
    return root.at("/sweep/option").textValue().replace("clients", "callers");
  }
}
