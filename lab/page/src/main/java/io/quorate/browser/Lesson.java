// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser;

import io.quorate.sim.SimScript;
import io.quorate.sim.fault.ScriptDurations;
import io.quorate.sim.rule.Rule;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A scenario with questions in its comments, so that {@code ./quorate sim --scenario} runs the same
 * file:
 *
 * <pre>
 * # title: Why a majority?
 * # about: Five replicas keep one log.
 * #   An indented line continues the previous one.
 * # run: raft, vsr
 * nodes 5
 * at 2s partition n1+n2 for 3s
 * # ask at 2s: Who can still commit?
 * # - n1 and n2 [raft n1 commits]
 * # - the other three [raft n4 commits]
 * # until 4s: Three of five are a majority.
 * </pre>
 *
 * <p>{@code # without: sync} disables a rule; see {@link Rule}.
 *
 * @param protocols the protocols to run, in display order
 * @param without the disabled rule, or null if all rules are enabled
 * @param script the full scenario text
 */
public record Lesson(
    String title,
    String about,
    List<String> protocols,
    @Nullable Rule without,
    String script,
    List<Question> questions) {

  /** Limits the duration of a scenario, because the page keeps all events in memory. */
  private static final long TIME_MAX_NANOS = 300_000_000_000L;

  /** A multiple-choice question. Playback pauses for a prediction, then reveals the outcome. */
  public record Question(
      long askNanos, long untilNanos, String text, List<Option> options, String explanation) {}

  /** A possible answer, and the condition under which it is correct. */
  public record Option(String text, QuizAnswerCondition condition) {}

  /** Parses a lesson, or throws {@link IllegalArgumentException} if it is invalid. */
  public static Lesson parse(String text) {
    long nanos = SimScript.parse(text).timeNanos();
    if (nanos > TIME_MAX_NANOS) {
      throw new IllegalArgumentException(
          "the lab supports scenarios of up to "
              + ScriptDurations.text(TIME_MAX_NANOS)
              + ", but this one takes "
              + ScriptDurations.text(nanos)
              + ". Shorten it, or run it with ./quorate sim --scenario");
    }
    Lesson lesson = new LessonParser(text).lesson();
    for (Question question : lesson.questions) {
      if (question.untilNanos() > nanos) {
        throw new IllegalArgumentException(
            "\""
                + question.text()
                + "\" ends after the scenario; set \"time "
                + ScriptDurations.text(question.untilNanos())
                + "\" or more");
      }
    }
    return lesson;
  }

  /**
   * Disables this lesson's rule if the protocol has it, and otherwise enables all rules.
   *
   * @return the disabled rule, or null if all rules are enabled
   */
  @Nullable Rule disableRule(String protocol) {
    Rule rule = without != null && without.protocols().contains(protocol) ? without : null;
    Rule.leaveOut(rule);
    return rule;
  }

  /** Returns the indexes of the correct options for each question. */
  List<List<Integer>> outcomes(Map<String, ScenarioRecording> runs) {
    List<List<Integer>> all = new ArrayList<>();
    for (Question question : questions) {
      List<Integer> held = new ArrayList<>();
      for (int i = 0; i < question.options().size(); i++) {
        QuizAnswerCondition condition = question.options().get(i).condition();
        if (condition.holds(runs, question.askNanos(), question.untilNanos())) {
          held.add(i);
        }
      }
      all.add(held);
    }
    return all;
  }

  /** Serializes this lesson for the page. */
  String json() {
    List<Object> asked = new ArrayList<>();
    for (Question question : questions) {
      Map<String, Object> each = new LinkedHashMap<>();
      each.put("askNanos", question.askNanos());
      each.put("untilNanos", question.untilNanos());
      each.put("text", question.text());
      each.put("options", question.options().stream().map(Option::text).toList());
      each.put("why", question.explanation());
      asked.add(each);
    }
    Map<String, Object> all = new LinkedHashMap<>();
    all.put("title", title);
    all.put("about", about);
    all.put("protocols", protocols);
    all.put("without", without == null ? "" : without.word());
    all.put("rules", rules());
    all.put("questions", asked);
    return JsonWriter.write(all);
  }

  /** Returns the rules that can be disabled in this lesson's protocols. */
  private List<Object> rules() {
    List<Object> all = new ArrayList<>();
    for (Rule rule : Rule.values()) {
      if (isRun(rule)) {
        all.add(Map.of("word", rule.word(), "heading", rule.heading(), "instead", rule.instead()));
      }
    }
    return all;
  }

  private boolean isRun(Rule rule) {
    return protocols.stream().anyMatch(rule.protocols()::contains);
  }

  private static final class LessonParser {
    private final String script;
    private String title = "";
    private String about = "";
    private List<String> protocols = List.of("raft", "vsr", "s3");
    private @Nullable Rule without;
    private final List<Question> questions = new ArrayList<>();
    private String question = "";
    private long askNanos = -1;
    private List<Option> options = new ArrayList<>();

    LessonParser(String script) {
      this.script = script;
    }

    Lesson lesson() {
      for (String comment : comments()) {
        read(comment);
      }
      if (askNanos >= 0) {
        throw new IllegalArgumentException(
            "\""
                + question
                + "\" has no end time; add \"# until TIME: explanation\" after its options");
      }
      Lesson lesson = new Lesson(title, about, protocols, without, script, questions);
      if (without != null && !lesson.isRun(without)) {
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
    private List<String> comments() {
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

    private void read(String comment) {
      int colon = comment.indexOf(':');
      String word = colon < 0 ? "" : comment.substring(0, colon);
      String rest = comment.substring(colon + 1).trim();
      if (comment.startsWith("- ")) {
        options.add(option(comment.substring(2)));
      } else if (word.equals("title")) {
        title = rest;
      } else if (word.equals("about")) {
        about = rest;
      } else if (word.equals("run")) {
        protocols = List.of(rest.split("[,\\s]+"));
        protocols.forEach(SeedRunner::backend);
      } else if (word.equals("without")) {
        without = Rule.named(rest);
      } else if (word.startsWith("ask at ")) {
        askNanos = ScriptDurations.nanos(word.substring(7).trim());
        question = rest;
      } else if (word.startsWith("until ") && askNanos >= 0) {
        end(ScriptDurations.nanos(word.substring(6).trim()), rest);
      }
    }

    private void end(long untilNanos, String explanation) {
      if (options.size() < 2 || untilNanos <= askNanos) {
        throw new IllegalArgumentException(
            "\""
                + question
                + "\" needs at least two options, and an end time after its start time");
      }
      questions.add(new Question(askNanos, untilNanos, question, options, explanation));
      options = new ArrayList<>();
      askNanos = -1;
    }

    private Option option(String text) {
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
}
