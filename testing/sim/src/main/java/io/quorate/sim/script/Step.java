// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.script;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * A line of a scenario file.
 *
 * @param location the file and line number
 * @param text the line with its trailing comment, which describes it in failure messages
 * @param body the lines that are indented below it
 */
record Step(String location, String text, List<Step> body) {

  /** Spaces separate words, except between quotes or parentheses. */
  private static final Pattern WORD = Pattern.compile("\"[^\"]*\"|(?:\\([^)]*\\)|\\S)+");

  static List<String> split(String text) {
    return WORD.matcher(text).results().map(MatchResult::group).toList();
  }

  List<String> words() {
    return split(text.replaceFirst("#.*", ""));
  }
}
