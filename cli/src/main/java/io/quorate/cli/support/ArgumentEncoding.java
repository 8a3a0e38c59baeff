// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.support;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.ParseResult;

/**
 * Rejects arguments that could not be decoded. Java replaces invalid bytes with U+FFFD, which would
 * turn different keys or file names into the same one.
 */
final class ArgumentEncoding {
  private static final char REPLACEMENT = '\uFFFD';

  private ArgumentEncoding() {}

  /** Checks the arguments of this process, and those that were read from an {@code @file}. */
  static void check(ParseResult parsed) {
    check(parsed.originalArgs());
    for (String argument : parsed.expandedArgs()) {
      if (isSuspect(argument) && !parsed.originalArgs().contains(argument)) {
        throw CommandException.usageError(
            "an argument file contains bytes that are not UTF-8. Save the file as UTF-8");
      }
    }
  }

  static void check(List<String> arguments) {
    if (arguments.stream().anyMatch(ArgumentEncoding::isSuspect)) {
      String charset = System.getProperty("sun.jnu.encoding", "UTF-8");
      check(arguments, Charset.forName(charset, StandardCharsets.UTF_8), readCommandLine());
    }
  }

  /**
   * Accepts U+FFFD only if the user typed it, for example to delete a key that contains it.
   *
   * @param commandLine the undecoded arguments of the JVM, each followed by a zero byte
   */
  static void check(List<String> arguments, Charset charset, byte[] commandLine) {
    String[] typed = asLatin1(commandLine).split("\0", -1);
    int first = typed.length - 1 - arguments.size();
    for (int i = 0; i < arguments.size(); i++) {
      String argument = arguments.get(i);
      if (isSuspect(argument)
          && (first < 0 || !typed[first + i].equals(asLatin1(argument.getBytes(charset))))) {
        throw CommandException.usageError(
            "argument "
                + (i + 1)
                + " is not valid "
                + charset
                + " text. Set LC_ALL to an installed locale that matches your input; 'locale -a'"
                + " lists them");
      }
    }
  }

  private static boolean isSuspect(String argument) {
    return argument.indexOf(REPLACEMENT) >= 0;
  }

  private static String asLatin1(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  private static byte[] readCommandLine() {
    try {
      return Files.readAllBytes(Path.of("/proc/self/cmdline"));
    } catch (IOException e) {
      return new byte[0]; // Only Linux has this file. Elsewhere, every U+FFFD is rejected.
    }
  }
}
