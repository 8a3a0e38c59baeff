// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser;

import io.quorate.browser.Lesson.Option;
import io.quorate.browser.Lesson.Question;
import io.quorate.browser.Lesson.Step;
import io.quorate.sim.fault.ScriptDurations;
import io.quorate.sim.rule.Rule;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads a {@link Lesson} from the comments of a scenario. */
final class LessonParser {
  private final String script;
  private String title = "";
  private String about = "";
  private List<String> protocols = List.of("raft", "vsr", "s3");
  private @Nullable Rule without;
  private final List<Question> questions = new ArrayList<>();
  private final List<Step> steps = new ArrayList<>();
  private long startNanos = -1;
  private String question = "";
  private long askNanos = -1;
  private List<Option> options = new ArrayList<>();

  LessonParser(String script) {
    this.script = script;
  }

  Lesson parse() {
    for (String comment : extractComments()) {
      parseDirective(comment);
    }
    if (askNanos >= 0) {
      throw new IllegalArgumentException(
          "\""
              + question
              + "\" has no end time; add \"# until TIME: explanation\" after its options");
    }
    Lesson lesson =
        new Lesson(title, about, protocols, without, script, startNanos, steps, questions);
    if (without != null && !lesson.appliesToAnyProtocol(without)) {
      throw new IllegalArgumentException(
          "\""
              + without.word()
              + "\" is a rule of "
              + String.join(" and ", without.protocols())
              + ", but this scenario runs "
              + String.join(", ", protocols));
    }
    return lesson;
  }

  /** Returns the script's comments without their # prefix, with continuation lines joined. */
  private List<String> extractComments() {
    List<String> comments = new ArrayList<>();
    for (String line : script.split("\n", -1)) {
      if (line.startsWith("#   ") && !comments.isEmpty()) {
        comments.add(comments.removeLast() + " " + line.substring(1).trim());
      } else if (line.startsWith("#")) {
        comments.add(line.substring(1).trim());
      }
    }
    return comments;
  }

  private void parseDirective(String comment) {
    int colon = comment.indexOf(':');
    String word = colon < 0 ? "" : comment.substring(0, colon);
    String rest = comment.substring(colon + 1).trim();
    if (comment.startsWith("- ")) {
      options.add(parseOption(comment.substring(2)));
    } else if (word.equals("title")) {
      title = rest;
    } else if (word.equals("about")) {
      about = rest;
    } else if (word.equals("run")) {
      protocols = List.of(rest.split("[,\\s]+"));
      protocols.forEach(SeedRunner::backend);
    } else if (word.equals("without")) {
      without = Rule.named(rest);
    } else if (word.equals("play from")) {
      startNanos = ScriptDurations.parseNanos(rest);
    } else if (word.startsWith("play to ")) {
      addStep(ScriptDurations.parseNanos(word.substring(8).trim()), rest);
    } else if (word.equals("point at")) {
      highlight(rest);
    } else if (word.startsWith("ask at ")) {
      askNanos = ScriptDurations.parseNanos(word.substring(7).trim());
      question = rest;
    } else if (word.startsWith("until ") && askNanos >= 0) {
      finishQuestion(ScriptDurations.parseNanos(word.substring(6).trim()), rest);
    }
  }

  private void addStep(long untilNanos, String text) {
    long fromNanos = steps.isEmpty() ? startNanos : steps.getLast().untilNanos();
    if (untilNanos < fromNanos) {
      throw new IllegalArgumentException(
          "\""
              + text
              + "\" ends before it starts; use a time of "
              + ScriptDurations.format(fromNanos)
              + " or later");
    }
    steps.add(new Step(untilNanos, text, -1, List.of()));
  }

  private void highlight(String text) {
    List<String> targets = List.of(text.split(",\\s*"));
    if (steps.isEmpty()
        || !targets.stream()
            .allMatch(each -> each.matches("(n[1-9]|bucket)( entry [0-9]{1,9})?"))) {
      throw new IllegalArgumentException(
          "cannot point at \""
              + text
              + "\"; \"point at\" must follow a step and list its targets, for example: n1, n2"
              + " entry 3");
    }
    Step last = steps.removeLast();
    steps.add(new Step(last.untilNanos(), last.text(), last.question(), targets));
  }

  private void finishQuestion(long untilNanos, String explanation) {
    if (options.size() < 2 || untilNanos <= askNanos) {
      throw new IllegalArgumentException(
          "\"" + question + "\" needs at least two options, and an end time after its start time");
    }
    steps.add(new Step(untilNanos, question, questions.size(), List.of()));
    questions.add(new Question(askNanos, untilNanos, question, options, explanation));
    options = new ArrayList<>();
    askNanos = -1;
  }

  private Option parseOption(String text) {
    int open = text.lastIndexOf('[');
    if (open < 0 || !text.endsWith("]")) {
      throw new IllegalArgumentException(
          "\"" + text + "\" must end with a condition, such as [raft n2 leads]");
    }
    return new Option(
        text.substring(0, open).trim(),
        QuizAnswerCondition.parse(text.substring(open + 1, text.length() - 1)));
  }
}
