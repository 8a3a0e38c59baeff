// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;

/** Formats the numbers in {@code results.json} for display, without adding or dropping digits. */
final class Words {
  private Words() {}

  /** Formats a value with its unit: {@code 1.63 ms}, {@code $0.0021}, {@code 33,646}. */
  static String figure(BigDecimal value, String unit) {
    String digits = number(value);
    return switch (unit) {
      case "" -> digits;
      case "$" -> "$" + digits;
      default -> digits + " " + unit;
    };
  }

  /** Formats a JSON number with its unit. */
  static String figure(JsonNode value, String unit) {
    return figure(value.decimalValue(), unit);
  }

  /** Formats a number with thousands separators. */
  static String number(BigDecimal value) {
    String format = "%,." + Math.max(0, value.scale()) + "f";
    return String.format(Locale.ROOT, format, value);
  }

  /** Formats a number with thousands separators. */
  static String number(long value) {
    return number(BigDecimal.valueOf(value));
  }

  /** Joins words as in {@code a, b and c}. */
  static String list(List<String> words) {
    return joined(words, " and ");
  }

  /** Joins words as in {@code a, b or c}. */
  static String choice(List<String> words) {
    return joined(words, " or ");
  }

  private static String joined(List<String> words, String last) {
    return words.size() < 2
        ? String.join("", words)
        : String.join(", ", words.subList(0, words.size() - 1))
            + last
            + words.get(words.size() - 1);
  }
}
