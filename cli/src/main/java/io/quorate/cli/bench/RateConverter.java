// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.bench;

import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a rate in calls per second, such as {@code 200} or {@code 200/s}. */
final class RateConverter implements ITypeConverter<Integer> {
  private static final Pattern PER_SECOND =
      Pattern.compile("\\s*/\\s*(s|sec|second)$", Pattern.CASE_INSENSITIVE);

  @Override
  public Integer convert(String value) {
    String number = PER_SECOND.matcher(value.strip()).replaceFirst("");
    try {
      return Integer.valueOf(number);
    } catch (NumberFormatException e) {
      throw new TypeConversionException(
          "\""
              + value
              + "\" is not a valid rate. Specify the number of calls per second, such as 200/s");
    }
  }
}
