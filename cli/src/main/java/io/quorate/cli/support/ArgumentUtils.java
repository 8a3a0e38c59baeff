// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.support;

import io.quorate.api.NodeId;
import io.quorate.node.config.DataSize;
import io.quorate.node.config.Quantities;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine.TypeConversionException;

/** Parses and validates command-line arguments. An invalid argument causes exit status 2. */
public final class ArgumentUtils {
  private ArgumentUtils() {}

  /**
   * Runs a parser. If it throws {@link IllegalArgumentException}, reports a usage error that starts
   * with the given prefix.
   */
  public static <T> T parse(String prefix, Supplier<T> parser) {
    try {
      return parser.get();
    } catch (IllegalArgumentException | ArithmeticException e) {
      throw CommandException.usageError(prefix + e.getMessage());
    }
  }

  /** Parses the name of a replica that was passed to an option. */
  public static NodeId parseNodeId(String option, String name) {
    return parse(option + ": ", () -> NodeId.of(name));
  }

  /** Checks the value of {@code --port}. */
  public static void checkPort(int port) {
    if (port < 0 || port > 65_535) {
      throw CommandException.usageError("--port must be between 0 and 65535, was " + port);
    }
  }

  /** Converts a duration such as {@code 500ms} for picocli. */
  public static Duration parseDuration(String text) {
    return convert(() -> Quantities.duration(text));
  }

  /** Converts a size such as {@code 1MiB} for picocli. */
  static DataSize parseSize(String text) {
    return convert(() -> Quantities.size(text));
  }

  private static <T> T convert(Supplier<T> parser) {
    try {
      return parser.get();
    } catch (IllegalArgumentException e) {
      throw new TypeConversionException(e.getMessage());
    }
  }

  /** Parses an HTTP or HTTPS URL, or returns empty if the text is not one. */
  public static Optional<URI> parseUrl(String text) {
    try {
      return Optional.of(new URI(text))
          .filter(uri -> uri.getHost() != null && text.matches("https?:.*"));
    } catch (URISyntaxException e) {
      return Optional.empty();
    }
  }
}
