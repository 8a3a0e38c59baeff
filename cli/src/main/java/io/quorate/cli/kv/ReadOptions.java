// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.kv;

import io.quorate.api.ReadConsistency;
import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The command-line option that selects the read consistency level. */
final class ReadOptions {
  @Option(
      names = "--consistency",
      paramLabel = "<mode>",
      defaultValue = "linearizable",
      converter = ConsistencyConverter.class,
      description =
          "Read consistency: linearizable (default), lease, bounded:<ms> (maximum staleness), or"
              + " local (any replica's state).")
  private ReadConsistency consistency = ReadConsistency.LINEARIZABLE;

  ReadConsistency consistency() {
    return consistency;
  }

  /** Parses a consistency mode. */
  static final class ConsistencyConverter implements ITypeConverter<ReadConsistency> {
    @Override
    public ReadConsistency convert(String value) {
      return switch (value) {
        case "linearizable" -> ReadConsistency.LINEARIZABLE;
        case "lease" -> ReadConsistency.LEASE;
        case "local" -> ReadConsistency.local(0);
        default -> parseBounded(value);
      };
    }

    private static ReadConsistency parseBounded(String value) {
      if (value.startsWith("bounded:")) {
        String bound = value.substring("bounded:".length());
        try {
          return ReadConsistency.bounded(Duration.ofMillis(Long.parseLong(bound)));
        } catch (IllegalArgumentException e) {
          throw new TypeConversionException(
              "\"" + value + "\" needs a positive number of milliseconds, such as bounded:500");
        }
      }
      throw new TypeConversionException(
          "\"" + value + "\" must be one of linearizable, lease, bounded:<ms>, local");
    }
  }
}
