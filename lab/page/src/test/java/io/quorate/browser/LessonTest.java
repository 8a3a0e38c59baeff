// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.sim.rule.Rule;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@ResourceLock(DisabledRuleRunner.LOCK)
class LessonTest {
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
                """
                time 1s
                # ask at 1s: Who?
                # - a [raft n1 leads]
                # - b [raft n2 leads]
                # until 2s: So.
                """,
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
    assertThatThrownBy(() -> lesson.correctOptions(runs))
        .hasMessageContaining("raft, which this lesson does not");
  }

  @ParameterizedTest
  @CsvSource({"majority, 1", "old-leader, 0"})
  void releasedLessonsAcceptTheirIntendedAnswers(String name, int answer) {
    LessonFileValidator.validate(BuiltInLessons.released(name));
    Lesson lesson = Lesson.parse(BuiltInLessons.released(name));

    assertThat(lesson.correctOptions(BuiltInLessons.record(lesson)))
        .isNotEmpty()
        .allMatch(correct -> correct.contains(answer));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "'# titel: B' | line 2: \"titel\" is not a lesson keyword",
        "'# aks at 2s: Who?' | line 2: \"aks at 2s\" is not a lesson keyword",
        "'# title: B' | line 2: \"title\" is already set on line 1",
        "nodes 3;nodes 5 | line 3: \"nodes\" is already set on line 2",
        "'# - n1 [raft n1 leads]' | line 2: this answer has no question",
        "'# until 2s: So.' | line 2: \"until\" has no question",
        "'# ask at 1s: A?;# ask at 2s: B?' | line 3: the previous question has no end",
        "'# play to 2s: A;# play to 1s: B' | \"B\" ends before it starts",
        "'# play to 2s: A;# point at: moon' | cannot point at \"moon\"",
      })
  void rejectsUnknownDuplicateAndMisplacedLines(String lines, String error) {
    assertThatThrownBy(
            () -> LessonFileValidator.validate("# title: A\n" + lines.replace(';', '\n')))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith(error);
  }

  @Test
  void acceptsOrdinaryComments() {
    String text = "# title: A\r\n# Note: for week 3\r\n## todo: more\r\n# https://example.org\r\n";
    LessonFileValidator.validate(text);

    assertThat(Lesson.parse(text).title()).isEqualTo("A");
  }

  @Test
  void rejectsFileAboveTheSizeLimit() {
    assertThat(Lesson.parse(" ".repeat(Lesson.CHARACTERS_MAX)).steps()).isEmpty();
    assertThatThrownBy(() -> Lesson.parse(" ".repeat(Lesson.CHARACTERS_MAX + 1)))
        .hasMessageContaining("65537 characters, but the limit is 65536");
  }
}
