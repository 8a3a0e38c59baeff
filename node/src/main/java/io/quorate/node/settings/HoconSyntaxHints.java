// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.settings;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Detects common HOCON syntax mistakes and suggests corrections. */
final class HoconSyntaxHints {
  private static final Pattern QUOTED = Pattern.compile("\"(\\\\.|[^\"\\\\])*\"");

  /** The line number of a mistake and the suggested correction. */
  record SyntaxHint(int line, String message) {}

  /** A pattern for a mistake and its message, in which {@code %s} is the matched text. */
  private record ErrorPattern(Pattern pattern, String message) {
    ErrorPattern(String pattern, String message) {
      this(Pattern.compile(pattern), message);
    }
  }

  private static final List<ErrorPattern> PATTERNS =
      List.of(
          new ErrorPattern("([“”„‟«»])", "use straight quotes (\") instead of %s"),
          new ErrorPattern("[=:]\\s*(\\w+://[^\\s,}]*)", "a URL must be quoted: \"%s\""),
          new ErrorPattern(
              "[=:{,]\\s*((?:\\[[0-9a-fA-F:.%]+\\]|[\\w.-]+):\\d{1,5})\\b",
              "an address must be quoted: \"%s\""),
          new ErrorPattern(
              "(\\\\)",
              "a backslash must be escaped inside quotes, as in \"C:\\\\data\". You can also use /"
                  + " in paths"),
          new ErrorPattern(
              "(\\w[\\w.-]*)\\s*:\\s*$", "a section must be enclosed in braces: %s { ... }"),
          new ErrorPattern(
              "[=:]\\s*(\\d+,\\d+)",
              "the number %s contains a comma. Use a decimal point and no thousands"
                  + " separator"));

  private HoconSyntaxHints() {}

  /**
   * Looks for a common mistake in the line that failed to parse and in the previous line, where the
   * error may have started.
   *
   * @param line the line number, starting at 1; less than 1 if unknown
   * @return the mistake, or null if none is recognized
   */
  static @Nullable SyntaxHint find(String text, int line) {
    List<String> lines = text.lines().toList();
    for (int i = line; i > Math.max(0, line - 2); i--) {
      if (i <= lines.size()) {
        String found = find(lines.get(i - 1));
        if (found != null) {
          return new SyntaxHint(i, found);
        }
      }
    }
    return null;
  }

  private static @Nullable String find(String line) {
    String open = QUOTED.matcher(line).replaceAll("\"\"").replaceFirst("#.*", "");
    for (ErrorPattern candidate : PATTERNS) {
      Matcher matcher = candidate.pattern().matcher(open);
      if (matcher.find()) {
        return candidate.message().formatted(matcher.group(1));
      }
    }
    return null;
  }
}
