// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.support;

import io.quorate.api.Role;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;

/** Formats values for human-readable output. */
public final class FormatUtils {
  private static final Pattern UNINDENTED_LINE = Pattern.compile("\n(?=\\S)");

  private FormatUtils() {}

  /** Formats a role in lowercase. */
  public static String formatRole(Role role) {
    return role.name().toLowerCase(Locale.ROOT);
  }

  /** Formats a byte count with a suitable binary unit. */
  public static String formatBytes(long bytes) {
    String[] units = {"B", "KiB", "MiB", "GiB", "TiB"};
    double value = bytes;
    int unit = 0;
    while (value >= 1024 && unit < units.length - 1) {
      value /= 1024;
      unit++;
    }
    return unit == 0
        ? bytes + " B"
        : String.format(Locale.ROOT, value < 10 ? "%.1f %s" : "%.0f %s", value, units[unit]);
  }

  /** Formats a duration with a single unit, such as {@code 3 s}. */
  public static String formatDuration(Duration time) {
    if (time.toDays() > 1) {
      return time.toDays() + " days";
    }
    if (time.toHours() > 1) {
      return time.toHours() + " h";
    }
    if (time.toMinutes() > 1) {
      return time.toMinutes() + " min";
    }
    return time.toSeconds() > 1 ? time.toSeconds() + " s" : time.toMillis() + " ms";
  }

  /**
   * Escapes control and format characters, so that untrusted text stays on one line and cannot
   * inject terminal escape sequences.
   */
  public static String escapeControlCharacters(String text) {
    return escape(text, FormatUtils::isControl);
  }

  /** Like {@link #escapeControlCharacters}, but keeps line breaks and tabs. */
  static String escapeLines(String text) {
    return escape(
        text.replace(System.lineSeparator(), "\n"),
        each -> each != '\n' && each != '\t' && isControl(each));
  }

  /** Escapes a message and indents its continuation lines, which could look like new messages. */
  public static String escapeMessage(String text) {
    return UNINDENTED_LINE.matcher(escapeLines(text)).replaceAll("\n  ");
  }

  /** Replaces the selected code points with their JSON escape sequences. */
  static String escape(String text, IntPredicate selected) {
    StringBuilder result = new StringBuilder(text.length());
    text.codePoints()
        .forEach(codePoint -> {
          if (selected.test(codePoint)) {
            for (char unit : Character.toChars(codePoint)) {
              result.append("\\u").append(HexFormat.of().toHexDigits(unit));
            }
          } else {
            result.appendCodePoint(codePoint);
          }
        });
    return result.toString();
  }

  private static boolean isControl(int codePoint) {
    return switch (Character.getType(codePoint)) {
      case Character.CONTROL, Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR -> true;
      // The zero-width non-joiner and joiner are part of ordinary Persian text and of emoji.
      case Character.FORMAT -> codePoint != 0x200c && codePoint != 0x200d;
      default -> false;
    };
  }

  /** Formats an integer with thousands separators. */
  public static String formatCount(long count) {
    return String.format(Locale.ROOT, "%,d", count);
  }

  /**
   * Wraps text at spaces and indents the continuation lines. A word that exceeds the width, such as
   * a long path, stays intact.
   */
  public static List<String> wrap(String prefix, String text, int maxWidth) {
    List<String> lines = new ArrayList<>();
    StringBuilder line = new StringBuilder(prefix);
    for (String word : text.strip().split("\\s+", -1)) {
      if (line.length() > prefix.length() && line.length() + word.length() > maxWidth) {
        lines.add(line.toString().stripTrailing());
        line = new StringBuilder(" ".repeat(prefix.length() + 2));
      }
      line.append(word).append(' ');
    }
    lines.add(line.toString().stripTrailing());
    return lines;
  }
}
