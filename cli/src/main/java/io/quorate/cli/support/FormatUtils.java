// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.support;

import io.quorate.api.Role;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Formats values for human-readable output. */
public final class FormatUtils {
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
    StringBuilder line = new StringBuilder();
    text.codePoints()
        .forEach(letter -> {
          boolean plain = Character.getType(letter) != Character.FORMAT;
          if (plain && !Character.isISOControl(letter)) {
            line.appendCodePoint(letter);
          } else {
            line.append(String.format(Locale.ROOT, "\\u%04x", letter));
          }
        });
    return line.toString();
  }

  /** Formats an integer with thousands separators. */
  public static String formatCount(long count) {
    return String.format(Locale.ROOT, "%,d", count);
  }

  /** Quotes a command-line argument for a POSIX shell, if it needs quotes. */
  public static String shellQuote(String text) {
    return text.matches("[\\w./:=,@%+-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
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
