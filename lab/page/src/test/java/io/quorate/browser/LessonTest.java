// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.sim.rule.Rule;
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

  @ParameterizedTest
  @CsvSource({"majority, 1", "old-leader, 0"})
  void releasedLessonsAcceptTheirIntendedAnswers(String name, int answer) {
    assertThat(Lesson.mistakes(BuiltInLessons.released(name))).isEmpty();
    Lesson lesson = Lesson.parse(BuiltInLessons.released(name));

    assertThat(lesson.correctOptions(BuiltInLessons.record(lesson)))
        .isNotEmpty()
        .allMatch(correct -> correct.contains(answer));
  }

  @Test
  void rejectsFileAboveTheSizeLimit() {
    assertThat(Lesson.parse(" ".repeat(Lesson.CHARACTERS_MAX)).steps()).isEmpty();
    assertThatThrownBy(() -> Lesson.parse(" ".repeat(Lesson.CHARACTERS_MAX + 1)))
        .hasMessageContaining("65537 characters, but the limit is 65536");
  }
}
