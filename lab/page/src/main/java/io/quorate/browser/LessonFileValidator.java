// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Validates a lesson file, rejecting the unknown, duplicate and misplaced directives that {@link
 * Lesson#parse} would ignore. Lessons opened from a shared URL are not validated, because a student
 * cannot fix a URL that an earlier release created.
 */
final class LessonFileValidator {
  private static final Set<String> HEADERS =
      Set.of("title", "about", "run", "without", "play from");

  /**
   * Matches a lesson directive, such as {@code title:} or {@code ask at 2s:}. Comments that do not
   * match are treated as plain text.
   */
  private static final String DIRECTIVE = "[a-z]+( (at|to|from))?( [0-9][^:]*)?:(\\s.*)?";

  private final Map<String, Integer> firstLines = new HashMap<>();
  private final boolean isLesson;
  private boolean inQuestion;
  private int lineNumber;

  private LessonFileValidator(boolean isLesson) {
    this.isLesson = isLesson;
  }

  /** Throws {@link IllegalArgumentException} for the first problem in the file. */
  static void validate(String text) {
    Lesson.checkLength(text);
    String[] lines = text.split("\n", -1);
    boolean isLesson = false;
    for (String line : lines) {
      isLesson |=
          line.trim().matches("# *((title|about|run|without):|(ask at|play to|until) [0-9]).*");
    }
    LessonFileValidator validator = new LessonFileValidator(isLesson);
    for (String line : lines) {
      validator.check(line);
    }
    Lesson.parse(text);
  }

  private void check(String line) {
    lineNumber++;
    if (!isLesson || line.startsWith("#   ")) {
      return;
    }
    if (line.startsWith("#")) {
      checkComment(line.substring(1).trim());
      return;
    }
    String keyword = line.trim().split("[\\s#]", 2)[0].toLowerCase(Locale.ROOT);
    if (!keyword.isEmpty() && !keyword.equals("at") && !keyword.equals("when")) {
      requireUnique(keyword);
    }
  }

  private void checkComment(String comment) {
    String name = comment.substring(0, Math.max(0, comment.indexOf(':')));
    if (comment.startsWith("- ")) {
      require(inQuestion, "this answer has no question; add \"# ask at TIME:\" before it");
    } else if (HEADERS.contains(name)) {
      requireUnique(name);
    } else if (name.startsWith("until ")) {
      require(inQuestion, "\"until\" has no question; add \"# ask at TIME:\" before it");
      inQuestion = false;
    } else if (name.startsWith("ask at ") || name.startsWith("play to ")) {
      requireNoQuestion();
      inQuestion = name.startsWith("ask at ");
      firstLines.remove("point at");
    } else if (name.equals("point at")) {
      requireNoQuestion();
      requireUnique(name);
    } else {
      require(
          !comment.matches(DIRECTIVE),
          "\""
              + name
              + "\" is not a lesson keyword; use 'title', 'about', 'run', 'without', 'play"
              + " from', 'play to', 'point at', 'ask at' or 'until', or start a comment with"
              + " ##");
    }
  }

  private void requireNoQuestion() {
    require(
        !inQuestion,
        "the previous question has no end time; add \"# until TIME:\" before this line");
  }

  private void requireUnique(String name) {
    Integer first = firstLines.put(name, lineNumber);
    require(
        first == null, "\"" + name + "\" is already set on line " + first + "; remove one of them");
  }

  private void require(boolean condition, String problem) {
    if (!condition) {
      throw new IllegalArgumentException("line " + lineNumber + ": " + problem);
    }
  }
}
