// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser;

import io.quorate.sim.rule.Rule;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A simulator scenario with explanations and questions. These are written as comments, so that
 * {@code ./quorate sim --scenario} can run the same file:
 *
 * <pre>
 * # title: Why a majority?
 * # about: Five replicas keep one log.
 * #   An indented line continues the previous one.
 * # run: raft, vsr
 * nodes 5
 * at 2s partition n1+n2 for 3s
 * # play from: 1s
 * # play to 2s: The network is about to be partitioned.
 * # point at: n1, n2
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
 * @param startNanos the time at which playback starts, or -1 to let the page choose
 */
public record Lesson(
    String title,
    String about,
    List<String> protocols,
    @Nullable Rule without,
    String script,
    long startNanos,
    List<Step> steps,
    List<Question> questions) {

  /**
   * The maximum number of characters in a lesson or scenario. The limit ensures that it fits into a
   * shareable URL.
   */
  static final int CHARACTERS_MAX = 65_536;

  /**
   * One step of a lesson: an interval of the simulation, and the text or question shown during it.
   *
   * @param question the index of the step's question, or -1 if it has none
   * @param highlights the servers and entries to highlight when the step ends
   */
  public record Step(long untilNanos, String text, int question, List<String> highlights) {}

  /**
   * A multiple-choice question. Playback pauses until the student predicts the outcome, and then
   * continues to reveal it.
   */
  public record Question(
      long askNanos, long untilNanos, String text, List<Option> options, String explanation) {}

  /** A possible answer, and the condition under which it is correct. */
  public record Option(String text, QuizAnswerCondition condition) {}

  /**
   * Parses a lesson, and tolerates the mistakes that do not prevent it from running, because a
   * student cannot fix a link that an earlier release created.
   *
   * @throws IllegalArgumentException if the lesson cannot run
   */
  public static Lesson parse(String text) {
    return parse(text, _ -> {});
  }

  /** Returns the mistakes in a file in the order of their lines, up to the first fatal one. */
  static List<String> mistakes(String text) {
    List<String> mistakes = new ArrayList<>();
    try {
      parse(text, mistakes::add);
    } catch (IllegalArgumentException e) {
      mistakes.add(String.valueOf(e.getMessage()));
    }
    return mistakes.stream().distinct().sorted(Comparator.comparingInt(Lesson::lineOf)).toList();
  }

  private static int lineOf(String message) {
    return message.startsWith("line ") ? Integer.parseInt(message.split("[ :]", 3)[1]) : 0;
  }

  private static Lesson parse(String text, Consumer<String> mistakes) {
    if (text.length() > CHARACTERS_MAX) {
      throw new IllegalArgumentException(
          "the file has "
              + text.length()
              + " characters, but the limit is "
              + CHARACTERS_MAX
              + ". Shorten it, or split it into several lessons");
    }
    return new LessonParser(text, mistakes).parse();
  }

  /**
   * Disables the protocol rule named in this lesson's {@code without} directive. If the rule does
   * not apply to the given protocol, all rules are enabled.
   *
   * @return the disabled rule, or null if all rules are enabled
   */
  @Nullable Rule disableRule(String protocol) {
    Rule rule = without != null && without.protocols().contains(protocol) ? without : null;
    Rule.leaveOut(rule);
    return rule;
  }

  /** Returns the indexes of the correct options for each question. */
  List<List<Integer>> correctOptions(Map<String, ScenarioRecording> runs) {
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

  /** Serializes this lesson as JSON for the web page. */
  String toJson() {
    List<Object> questionsJson = new ArrayList<>();
    for (Question question : questions) {
      Map<String, Object> each = new LinkedHashMap<>();
      each.put("askNanos", question.askNanos());
      each.put("untilNanos", question.untilNanos());
      each.put("text", question.text());
      each.put("options", question.options().stream().map(Option::text).toList());
      each.put("why", question.explanation());
      questionsJson.add(each);
    }
    Map<String, Object> all = new LinkedHashMap<>();
    all.put("title", title);
    all.put("about", about);
    all.put("protocols", protocols);
    all.put("without", without == null ? "" : without.word());
    all.put("rules", rules());
    all.put("questions", questionsJson);
    all.put("startNanos", startNanos);
    all.put(
        "steps",
        steps.stream()
            .map(
                step -> List.of(step.untilNanos(), step.text(), step.question(), step.highlights()))
            .toList());
    return JsonWriter.write(all);
  }

  /** Returns the rules that can be disabled in this lesson's protocols. */
  private List<Object> rules() {
    List<Object> all = new ArrayList<>();
    for (Rule rule : Rule.values()) {
      if (protocols.stream().anyMatch(rule.protocols()::contains)) {
        all.add(Map.of("word", rule.word(), "heading", rule.heading(), "instead", rule.instead()));
      }
    }
    return all;
  }
}
