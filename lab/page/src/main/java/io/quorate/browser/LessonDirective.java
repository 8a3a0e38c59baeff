// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A comment that belongs to a lesson, such as {@code # play to 2s: The network splits.}
 *
 * @param time the text between the keyword and the colon
 * @param text the text after the colon, including continuation lines
 */
record LessonDirective(ScriptLine line, Kind kind, String time, String text) {
  enum Kind {
    TITLE("title", ": TEXT"),
    ABOUT("about", ": TEXT"),
    RUN("run", ": PROTOCOLS"),
    WITHOUT("without", ": RULE"),
    PLAY_FROM("play from", ": TIME"),
    PLAY_TO("play to", " TIME: TEXT"),
    POINT_AT("point at", ": TARGETS"),
    ASK_AT("ask at", " TIME: QUESTION"),
    ANSWER("-", " ANSWER [CONDITION]"),
    UNTIL("until", " TIME: EXPLANATION");

    final String keyword;
    private final String arguments;

    Kind(String keyword, String arguments) {
      this.keyword = keyword;
      this.arguments = arguments;
    }

    String syntax() {
      return "\"# " + keyword + arguments + "\"";
    }
  }

  /** Matches narration in lower case, even if it is mistyped. */
  private static final String NARRATION =
      "#\\s*((title|about|play from|point at) *:.*|until [0-9][^ ]*:.*|title .*"
          + "|(play to|play from|ask at) [0-9].*)";

  /** Likewise for the directives that a scenario without narration may have. */
  private static final String SETTING =
      "#\\s*((run|without) *:.*|run (raft|vsr|paxos|s3)(,.*| (raft|vsr|paxos|s3).*)?|without"
          + " [a-z-]+)";

  /** Matches a step or an answer that is indented like the continuation of a text. */
  private static final String INDENTED =
      "# {3,}(- .*\\[.*]|point at:.*|(play to|ask at|until) [0-9][^ ]*:.*)";

  /**
   * Returns the directives of a file, and reports each comment that a lesson would lose. In a file
   * without narration, a comment is free text unless it looks like a directive.
   */
  static List<LessonDirective> read(List<ScriptLine> lines, Consumer<String> mistakes) {
    boolean hasNarration = lines.stream().anyMatch(line -> matches(line, NARRATION));
    boolean hasSettings = lines.stream().anyMatch(line -> matches(line, SETTING));
    lines.stream()
        .filter(line -> hasNarration && matches(line, INDENTED))
        .map(line -> line.message("this line would continue the previous one. Indent it less"))
        .forEach(mistakes);
    List<LessonDirective> directives = new ArrayList<>();
    for (ScriptLine comment : joinComments(lines)) {
      boolean isDirective =
          hasNarration
              || matches(comment, SETTING)
              || (hasSettings && comment.text().matches("# *[a-z]+: .*"));
      if (!isDirective || comment.text().startsWith("##")) {
        continue;
      }
      String text = comment.text().substring(1).trim();
      LessonDirective directive = parse(comment, text);
      if (directive == null) {
        mistakes.accept(comment.message(advice(text)));
      } else {
        directives.add(directive);
      }
    }
    return directives;
  }

  private static List<ScriptLine> joinComments(List<ScriptLine> lines) {
    List<ScriptLine> comments = new ArrayList<>();
    for (ScriptLine line : lines) {
      String text = line.text();
      if (text.startsWith("#   ")
          && !comments.isEmpty()
          && !comments.getLast().text().startsWith("##")) {
        ScriptLine start = comments.removeLast();
        comments.add(new ScriptLine(start.number(), start.text() + " " + text.substring(1).trim()));
      } else if (text.startsWith("#") && text.length() > 1) {
        comments.add(line);
      }
    }
    return comments;
  }

  private static @Nullable LessonDirective parse(ScriptLine line, String text) {
    if (text.startsWith("- ")) {
      return new LessonDirective(line, Kind.ANSWER, "", text.substring(2));
    }
    String[] parts = text.split(":", 2);
    for (Kind kind : Kind.values()) {
      boolean matches =
          kind.arguments.startsWith(":")
              ? parts[0].equals(kind.keyword)
              : parts[0].startsWith(kind.keyword + " ");
      if (matches && parts.length == 2) {
        String time = parts[0].substring(kind.keyword.length()).trim();
        return new LessonDirective(line, kind, time, parts[1].trim());
      }
    }
    return null;
  }

  private static String advice(String text) {
    List<String> keywords = new ArrayList<>();
    for (Kind kind : Kind.values()) {
      if (text.toLowerCase(Locale.ROOT).startsWith(kind.keyword)) {
        return "expected " + kind.syntax() + ". Check the case and the punctuation";
      }
      keywords.add(kind.keyword);
    }
    return "\""
        + text.split("[\\s:]", 2)[0]
        + "\" is not a lesson keyword ("
        + String.join(", ", keywords)
        + "). Indent by three spaces to continue a line, or start a comment with ##";
  }

  private static boolean matches(ScriptLine line, String pattern) {
    return line.text().toLowerCase(Locale.ROOT).matches(pattern);
  }
}
