// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser;

import io.quorate.browser.Lesson.Option;
import io.quorate.browser.Lesson.Question;
import io.quorate.browser.Lesson.Step;
import io.quorate.browser.LessonDirective.Kind;
import io.quorate.sim.fault.ScriptDurations;
import io.quorate.sim.rule.Rule;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads a {@link Lesson}. It throws if the lesson cannot run, and reports every other mistake to
 * its caller. All messages start with a line number.
 */
final class LessonParser {
  private final String script;
  private final Consumer<String> mistakes;
  private final LessonScenario scenario;
  private final Map<Kind, ScriptLine> seen = new HashMap<>();
  private final List<Question> questions = new ArrayList<>();
  private final List<Step> steps = new ArrayList<>();
  private final List<Option> options = new ArrayList<>();
  private String title = "";
  private String about = "";
  private List<String> protocols = List.of("raft", "vsr", "s3");
  private @Nullable Rule without;
  private long startNanos = -1;

  /** The question whose {@code until} has not been read yet. */
  private @Nullable LessonDirective question;

  private long askNanos;

  LessonParser(String script, Consumer<String> mistakes) {
    this.script = script;
    this.mistakes = mistakes;
    this.scenario = new LessonScenario(script, mistakes);
  }

  Lesson parse() {
    List<LessonDirective> directives = LessonDirective.read(scenario.lines(), mistakes);
    // These two may stand anywhere, but the other directives are checked against them.
    directives.stream().filter(LessonParser::isReadFirst).forEach(this::read);
    directives.stream().filter(each -> !isReadFirst(each)).forEach(this::read);
    if (question != null) {
      throw question.line().error(missingEnd());
    }
    scenario.checkStoreFaults(protocols, mistakes);
    return new Lesson(title, about, protocols, without, script, startNanos, steps, questions);
  }

  private static boolean isReadFirst(LessonDirective directive) {
    return directive.kind() == Kind.RUN || directive.kind() == Kind.PLAY_FROM;
  }

  private void read(LessonDirective directive) {
    checkPosition(directive);
    String text = directive.text();
    try {
      switch (directive.kind()) {
        case TITLE -> title = text;
        case ABOUT -> about = text;
        case RUN -> readProtocols(text);
        case WITHOUT -> readRule(text);
        case PLAY_FROM -> startNanos = parseTime(text);
        case PLAY_TO -> addStep(parseTime(directive.time()), text);
        case POINT_AT -> highlight(directive);
        case ASK_AT -> {
          askNanos = parseTime(directive.time());
          question = directive;
        }
        case ANSWER -> addOption(directive);
        case UNTIL -> finishQuestion(directive);
      }
    } catch (IllegalArgumentException e) {
      throw directive.line().error(String.valueOf(e.getMessage()));
    }
  }

  /** Reports a directive that is repeated or misplaced. */
  private void checkPosition(LessonDirective directive) {
    Kind kind = directive.kind();
    if (kind == Kind.ANSWER || kind == Kind.UNTIL) {
      if (question == null) {
        report(directive, "this line has no question. Add " + Kind.ASK_AT.syntax() + " before it");
      }
      return;
    }
    boolean isStep = kind == Kind.PLAY_TO || kind == Kind.ASK_AT;
    if (question != null && (isStep || kind == Kind.POINT_AT)) {
      report(question, missingEnd());
    }
    if (isStep) {
      seen.remove(Kind.POINT_AT);
      return;
    }
    ScriptLine first = seen.put(kind, directive.line());
    if (first != null) {
      report(
          directive,
          kind.keyword + " is also set on line " + first.number() + ". Remove one of them");
    }
  }

  private static String missingEnd() {
    return "this question has no end. Add " + Kind.UNTIL.syntax() + " after its answers";
  }

  private long parseTime(String text) {
    long nanos = ScriptDurations.parseNanos(text);
    if (nanos < 0 || nanos > scenario.timeNanos()) {
      throw new IllegalArgumentException(
          text
              + " is outside the scenario, which ends at "
              + ScriptDurations.format(scenario.timeNanos())
              + ". Change it, or increase the \"time\" setting");
    }
    return nanos;
  }

  private void readProtocols(String text) {
    protocols = List.of(text.split("[,\\s]+")).stream().distinct().toList();
    if (protocols.isEmpty()) {
      throw new IllegalArgumentException("expected " + Kind.RUN.syntax());
    }
    protocols.forEach(SeedRunner::backend);
  }

  private void readRule(String text) {
    Rule rule = Rule.named(text);
    if (protocols.stream().noneMatch(rule.protocols()::contains)) {
      throw new IllegalArgumentException(
          "\"" + rule.word() + "\" is a rule of " + notRun(String.join(" and ", rule.protocols())));
    }
    without = rule;
  }

  private String notRun(String protocol) {
    return protocol + ", but this scenario runs " + String.join(", ", protocols);
  }

  private void addStep(long untilNanos, String text) {
    long fromNanos = steps.isEmpty() ? startNanos : steps.getLast().untilNanos();
    if (untilNanos < fromNanos) {
      throw new IllegalArgumentException(
          "this step ends before it starts. Use a time of "
              + ScriptDurations.format(fromNanos)
              + " or later");
    }
    steps.add(new Step(untilNanos, text, -1, List.of()));
  }

  private void highlight(LessonDirective directive) {
    if (steps.isEmpty()) {
      throw new IllegalArgumentException("\"point at\" must follow a step");
    }
    List<String> targets = List.of(directive.text().split(",\\s*"));
    for (String target : targets) {
      if (!target.matches("(n[1-9]|bucket)( entry [0-9]{1,9})?")) {
        throw new IllegalArgumentException(
            "cannot point at \"" + target + "\". List targets such as: n1, n2 entry 3");
      }
      checkServer(directive, target.split(" ")[0]);
      if (target.startsWith("bucket") && !protocols.contains("s3")) {
        report(directive, "the bucket belongs to " + notRun("s3"));
      }
    }
    Step last = steps.removeLast();
    steps.add(new Step(last.untilNanos(), last.text(), last.question(), targets));
  }

  private void addOption(LessonDirective directive) {
    String text = directive.text();
    int open = text.lastIndexOf('[');
    if (open < 0 || !text.endsWith("]")) {
      throw new IllegalArgumentException(
          "an answer must end with a condition, such as [raft n2 leads]");
    }
    QuizAnswerCondition condition =
        QuizAnswerCondition.parse(text.substring(open + 1, text.length() - 1));
    if (!protocols.contains(condition.protocol())) {
      throw new IllegalArgumentException("the condition is about " + notRun(condition.protocol()));
    }
    checkServer(directive, condition.words()[0]);
    options.add(new Option(text.substring(0, open).trim(), condition));
  }

  private void checkServer(LessonDirective directive, String word) {
    if (word.matches("n[1-9]") && !scenario.hasServer(word)) {
      report(directive, "this scenario has no server " + word);
    }
  }

  private void finishQuestion(LessonDirective until) {
    if (question == null) {
      return;
    }
    long untilNanos = parseTime(until.time());
    if (options.size() < 2) {
      throw new IllegalArgumentException("a question needs at least two answers before \"until\"");
    }
    if (untilNanos <= askNanos) {
      throw new IllegalArgumentException(
          "the question must end after its start at " + ScriptDurations.format(askNanos));
    }
    steps.add(new Step(untilNanos, question.text(), questions.size(), List.of()));
    questions.add(
        new Question(askNanos, untilNanos, question.text(), List.copyOf(options), until.text()));
    options.clear();
    question = null;
  }

  private void report(LessonDirective directive, String problem) {
    mistakes.accept(directive.line().message(problem));
  }
}
