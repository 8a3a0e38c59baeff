// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.support;

import java.util.Optional;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** An inclusive range of seeds or command indexes. */
public record LongRange(long first, long last) {
  /** Parses {@code 7} or {@code 1..1000}, or returns empty if the text is not a valid range. */
  public static Optional<LongRange> parse(String text) {
    int dots = text.indexOf("..");
    try {
      long first = Long.parseLong((dots < 0 ? text : text.substring(0, dots)).strip());
      long last = dots < 0 ? first : Long.parseLong(text.substring(dots + 2).strip());
      // The count is not positive if it overflows.
      return Optional.of(new LongRange(first, last))
          .filter(range -> first <= last && range.count() > 0);
    } catch (NumberFormatException e) {
      return Optional.empty();
    }
  }

  public long count() {
    return last - first + 1;
  }

  /** Parses the value of {@code --seed}. */
  public static final class SeedConverter implements ITypeConverter<LongRange> {
    @Override
    public LongRange convert(String value) {
      String problem = "\"" + value + "\" must be a seed such as 7, or a range such as 1..1000";
      return parse(value).orElseThrow(() -> new TypeConversionException(problem));
    }
  }
}
