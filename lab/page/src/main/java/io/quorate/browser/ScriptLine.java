// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * A line of a lesson file without its surrounding spaces.
 *
 * @param number the position in the file, starting at 1
 */
record ScriptLine(int number, String text) {
  /** Splits a file as {@code SimScript} does, so that both report the same line numbers. */
  static List<ScriptLine> split(String script) {
    List<ScriptLine> lines = new ArrayList<>();
    for (String text : script.replace('\uFEFF', ' ').replace('\u00A0', ' ').split("\r\n|\r|\n")) {
      lines.add(new ScriptLine(lines.size() + 1, text.trim()));
    }
    return lines;
  }

  /** Returns the first word in lower case, or an empty string for a comment. */
  String keyword() {
    return text.split("[\\s#]", 2)[0].toLowerCase(Locale.ROOT);
  }

  String message(String problem) {
    return "line " + number + ": " + problem;
  }

  IllegalArgumentException error(String problem) {
    return new IllegalArgumentException(message(problem));
  }
}
