// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.bench;

import io.quorate.node.config.Quantities;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * Parses the option values of {@code compare}. Invalid values cause an {@link
 * IllegalArgumentException}.
 */
final class CompareOptionParser {
  private CompareOptionParser() {}

  static void requireKnown(String kind, List<String> names, List<String> known) {
    for (String name : names) {
      if (!known.contains(name)) {
        throw new IllegalArgumentException(
            "unknown " + kind + " \"" + name + "\". Use one of: " + String.join(", ", known));
      }
    }
  }

  static int parseReadPercent(String text) {
    try {
      return Integer.parseInt(text.replaceFirst("%$", "").strip());
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(
          "--reads must be a percentage such as 30%, was \"" + text + "\"", e);
    }
  }

  static Duration parseRoundTrip(String text) {
    try {
      return switch (text) {
        case "zones" -> Duration.ofMillis(2);
        case "regions" -> Duration.ofMillis(60);
        default -> Quantities.duration(text);
      };
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "--rtt must be 'zones', 'regions' or a duration such as 10ms, was \"" + text + "\"", e);
    }
  }

  static <E extends Enum<E>> E parseEnum(String option, String text, E[] values) {
    List<String> names =
        Arrays.stream(values)
            .map(value -> value.name().toLowerCase(Locale.ROOT).replace('_', '-'))
            .toList();
    int index = names.indexOf(text);
    if (index < 0) {
      String others = String.join(", ", names.subList(0, names.size() - 1));
      throw new IllegalArgumentException(
          option + " must be " + others + " or " + names.getLast() + ", was \"" + text + "\"");
    }
    return values[index];
  }
}
