// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.sim.rule.Rule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class LessonTest {
  private static final Path LESSONS =
      Path.of(System.getProperty("quorate.root"), "lab/page/src/main/web/lessons");

  /**
   * The zero-based options that each lesson's text assumes to be correct, with all rules enabled. A
   * timing change could make another option correct and contradict the text.
   */
  private static final Map<String, String> EXPECTED_OUTCOMES =
      Map.ofEntries(
          entry("first", "[[0]]"),
          entry("majority", "[[1]]"),
          entry("terms", "[[1]]"),
          entry("old-leader", "[[0], [0]]"),
          entry("fences", "[[2], [1]]"),
          entry("reads", "[[1]]"),
          entry("figure8", "[[1], [0]]"),
          entry("old-terms", "[[1]]"),
          entry("longest-wins", "[[1]]"),
          entry("longest-log", "[[1]]"),
          entry("any-value", "[[1]]"),
          entry("bridge", "[[2]]"),
          entry("lost-answer", "[[1]]"),
          entry("frozen", "[[0]]"),
          entry("no-seal", "[[1]]"),
          entry("slow-disk", "[[0]]"),
          entry("twice", "[[0]]"),
          entry("one-left", "[[2]]"),
          entry("cost", "[[2]]"));

  static Stream<String> names() throws IOException {
    return Files.readAllLines(LESSONS.resolve("list.txt")).stream();
  }

  static Lesson lesson(String name) throws IOException {
    return Lesson.parse(Files.readString(LESSONS.resolve(name + ".txt")));
  }

  static Stream<String> lessonsWithDisabledRule() throws IOException {
    List<String> names = new ArrayList<>();
    for (String name : names().toList()) {
      if (lesson(name).without() != null) {
        names.add(name);
      }
    }
    return names.stream();
  }

  @Test
  void allLessonsAreListed() throws IOException {
    try (Stream<Path> files = Files.list(LESSONS)) {
      assertThat(files.map(file -> file.getFileName().toString().replace(".txt", "")))
          .containsExactlyInAnyOrderElementsOf(Stream.concat(names(), Stream.of("list")).toList());
    }
  }

  @ParameterizedTest
  @MethodSource("names")
  void outcomesMatchLessonText(String name) throws IOException {
    Lesson lesson = lesson(name);
    Map<String, ScenarioRecording> runs = new LinkedHashMap<>();
    for (String protocol : lesson.protocols()) {
      ScenarioRecording run = ScenarioRecording.of(protocol, lesson.script());
      assertThat(run.failure()).isNull();
      runs.put(protocol, run);
    }
    assertThat(lesson.title()).isNotEmpty();
    assertThat(lesson.about()).isNotEmpty();
    assertThat(lesson.questions()).isNotEmpty();
    assertThat(lesson.outcomes(runs)).hasToString(EXPECTED_OUTCOMES.get(name));
  }

  /** Disabling a lesson's rule must cause a violation and change the correct answers. */
  @ParameterizedTest
  @MethodSource("lessonsWithDisabledRule")
  void disablingRuleCausesViolationAndChangesOutcomes(String name) throws IOException {
    Lesson lesson = lesson(name);
    Map<String, ScenarioRecording> runs = new LinkedHashMap<>();
    lesson.protocols().forEach(each -> runs.put(each, ScenarioRecording.of(each, lesson.script())));
    List<List<Integer>> withRule = lesson.outcomes(runs);

    String without =
        DisabledRuleRunner.outcomes(
            Objects.requireNonNull(lesson.without()), names().toList().indexOf(name));

    assertThat(without)
        .as("correct options with the rule disabled (null if there was no violation)")
        .isNotNull()
        .matches("\\[(\\[\\d\\](, )?)+\\]")
        .isNotEqualTo(withRule.toString());
  }

  @Test
  void ruleIsDisabledOnlyForItsProtocols() {
    Lesson lesson = Lesson.parse("# without: seal\nnodes 3\n");

    assertThat(lesson.without()).isEqualTo(Rule.SEAL);
    assertThat(lesson.disableRule("raft")).isNull();
    assertThat(Rule.SEAL.isOff()).isFalse();
    assertThat(lesson.disableRule("s3")).isEqualTo(Rule.SEAL);
    assertThat(Rule.SEAL.isOff()).isTrue();
    Rule.leaveOut(null);
  }

  @Test
  void questionsAreReadFromComments() {
    Lesson lesson =
        Lesson.parse(
            """
            # title: A title
            # about: One line,
            #   and another.
            # run: vsr, raft
            nodes 5
            # ask at 2s: What then?
            # - this [raft n1 leads]
            # - that [vsr nobody commits]
            # until 3s: Because.
            """);
    assertThat(lesson.title()).isEqualTo("A title");
    assertThat(lesson.about()).isEqualTo("One line, and another.");
    assertThat(lesson.protocols()).containsExactly("vsr", "raft");
    Lesson.Question question = lesson.questions().getFirst();
    assertThat(question.askNanos()).isEqualTo(2_000_000_000);
    assertThat(question.untilNanos()).isEqualTo(3_000_000_000L);
    assertThat(question.text()).isEqualTo("What then?");
    assertThat(question.explanation()).isEqualTo("Because.");
    assertThat(question.options()).extracting(Lesson.Option::text).containsExactly("this", "that");
  }

  @Test
  void reportsInvalidLessons() {
    List<List<String>> wrong =
        List.of(
            List.of("# ask at 1s: What?", "has no end"),
            List.of("# ask at 1s: What?\n# until 2s: So.", "two options"),
            List.of("# ask at 1s: What?\n# - this", "must end with a condition"),
            List.of(
                "# ask at 1s: What?\n# - this [raft wins]",
                "\"raft wins\" is not a valid condition"),
            List.of("# run: zab", "\"zab\" is not a known protocol"),
            List.of("# without: luck", "unknown rule \"luck\""),
            List.of("# run: raft\n# without: seal", "is a rule of s3, but this scenario runs raft"),
            List.of("time 600s", "scenarios of up to 300s"),
            List.of(
                "time 1s\n"
                    + "# ask at 1s: Who?\n"
                    + "# - a [raft n1 leads]\n"
                    + "# - b [raft n2 leads]\n"
                    + "# until 2s: So.",
                "ends after the scenario"),
            List.of("nodes many", "line 1"));
    for (List<String> each : wrong) {
      assertThatThrownBy(() -> Lesson.parse(each.getFirst()))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining(each.getLast());
    }
  }

  @Test
  void rejectsConditionForProtocolThatDoesNotRun() {
    Lesson lesson =
        Lesson.parse(
            """
            time 100ms
            # run: vsr
            # ask at 10ms: Who?
            # - this [raft n1 leads]
            # - that [vsr n1 leads]
            # until 20ms: Because.
            """);
    Map<String, ScenarioRecording> runs =
        Map.of("vsr", ScenarioRecording.of("vsr", lesson.script()));
    assertThatThrownBy(() -> lesson.outcomes(runs)).hasMessageContaining("raft, which it does not");
  }

  @ParameterizedTest
  @CsvSource({"longest-log, n2, n1", "longest-wins, n1, n3"})
  void logLengthsMatchLessonText(String name, String longer, String later) throws IOException {
    ReplicaView one = whenAsked(name, longer);
    ReplicaView other = whenAsked(name, later);

    assertThat(one.last()).isGreaterThan(other.last());
    assertThat(one.epochAt(one.last())).isLessThan(other.epochAt(other.last()));
  }

  @ParameterizedTest
  @CsvSource({"figure8, n3, 194", "old-terms, n3, 197", "lost-answer, n2, 48", "no-seal, n2, 55"})
  void slotNumbersMatchLessonText(String name, String replica, long last) throws IOException {
    assertThat(whenAsked(name, replica).last()).isEqualTo(last);
  }

  private static ReplicaView whenAsked(String name, String replica) throws IOException {
    Lesson lesson = lesson(name);
    return ScenarioRecording.of(lesson.protocols().getFirst(), lesson.script())
        .replicaAt(replica, lesson.questions().getFirst().askNanos());
  }
}
