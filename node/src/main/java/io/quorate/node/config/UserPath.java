// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.config;

import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Interprets user-supplied paths. An existing file with the literal name always takes precedence,
 * so directories with unusual names keep working.
 */
public final class UserPath {
  private static final String HOME = "~";

  private UserPath() {}

  /** Converts text to a path, expanding a leading {@code ~/} to the user's home directory. */
  public static Path of(String text) {
    Path home = Path.of(System.getProperty("user.home", ""));
    if (!home.isAbsolute() || !(text.equals(HOME) || text.startsWith("~/"))) {
      return Path.of(text);
    }
    return Files.exists(Path.of(HOME))
        ? Path.of(text)
        : home.resolve(text.substring(1).replaceFirst("^/+", ""));
  }

  /** Describes a likely syntax mistake in a path, or returns null if there is none. */
  static @Nullable String findMistake(String text) {
    if (text.matches("(?s)['‘’“”„«»].*['‘’“”«»]")) {
      return "has quotes that would become part of the path. Use straight double quotes, or none";
    }
    if (text.endsWith(";")) {
      return "ends with a semicolon that would become part of the path. Remove it";
    }
    return text.chars().anyMatch(Character::isISOControl)
        ? "contains a control character, such as a newline or tab. Double each backslash, or use /"
        : null;
  }
}
