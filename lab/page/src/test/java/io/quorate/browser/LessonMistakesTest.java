// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LessonMistakesTest {
  private static final Path ROOT = Path.of(System.getProperty("quorate.root"));
  private static final String LESSON =
      """
      # title: Why a majority?
      # run: raft
      time 2s
      nodes 5
      at 650ms partition n1+n2
      # play from: 600ms
      # play to 690ms: The network splits.
      #   It has two sides.
      # ask at 690ms: Can n1 commit x=1?
      # - Yes [raft n1 commits]
      # - No [raft n1 commits nothing]
      # until 800ms: A commit needs 3 of the 5 servers.
      # point at: n1 entry 4, n2 entry 4
      """;

  /** Each case replaces one line of the lesson. Line 14 is appended. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          1  | # Title: Why                 | expected "# title: TEXT"
          1  | # title Why                  | expected "# title: TEXT"
          1  | # titel: Why                 | "titel" is not a lesson keyword
          2  | # run raft                   | expected "# run: PROTOCOLS"
          2  | # run: zab                   | "zab" is not a known protocol
          2  | # run: ,                     | expected "# run: PROTOCOLS"
          3  | time 600s                    | the lab supports scenarios of up to 300s
          4  | nodes many                   | nodes must be a number
          5  | at 7000ms crash n1           | the fault at 7s is skipped
          5  | at 1s store-outage # a note  | store-outage applies only to S3
          5  | quorum 2                     | the lab does not support "quorum"
          5  | features sleep               | the lab does not support "features"
          5  | nodes 4                      | nodes is also set on line 4
          6  | # play from: 3s              | 3s is outside the scenario, which ends at 2s
          6  | # point at: n1               | "point at" must follow a step
          7  | # play to 690ms It splits.   | expected "# play to TIME: TEXT"
          7  | # Play to 690ms: It splits.  | expected "# play to TIME: TEXT"
          7  | # play to 690: It splits.    | "690" is not a valid duration
          7  | # play to 500ms: It splits.  | this step ends before it starts
          8  | #  It has two sides.         | "It" is not a lesson keyword
          8  | #   play to 700ms: More.     | this line would continue the previous one
          9  | # ask at -1s: Can it?        | -1s is outside the scenario
          11 | # - No [raft n7 commits nothing] | this scenario has no server n7
          11 | # - No [vsr n1 commits]      | the condition is about vsr, but this scenario runs raft
          11 | # - No [raft wins]           | "raft wins" is not a valid condition
          11 | # - No                       | an answer must end with a condition
          11 | # until 700ms: Because.      | a question needs at least two answers
          12 | # until 600ms: Because.      | the question must end after its start at 690ms
          12 | # until 3s: Because.         | 3s is outside the scenario
          13 | # point at n1 entry 4        | expected "# point at: TARGETS"
          13 | # point at: n8 entry 4       | this scenario has no server n8
          13 | # point at: bucket           | the bucket belongs to s3
          13 | # point at: moon             | cannot point at "moon"
          14 | # point at: n1               | point at is also set on line 13
          14 | # title: Again               | title is also set on line 1
          14 | # Without: seal              | expected "# without: RULE"
          14 | # without: luck              | unknown rule "luck"
          14 | # without: seal              | "seal" is a rule of s3, but this scenario runs raft
          14 | # ask at 1s: Who?            | this question has no end
          14 | # - n1 [raft n1 leads]       | this line has no question
          14 | # until 1s: Because.         | this line has no question
          """)
  void mistakeIsReportedWithItsLine(int number, String line, String message) {
    List<String> lines = new ArrayList<>(List.of(LESSON.split("\n", -1)));
    lines.set(number - 1, line);

    for (String separator : List.of("\n", "\r\n", "\r")) {
      assertThat(Lesson.mistakes(String.join(separator, lines)))
          .singleElement()
          .asString()
          .startsWith("line " + number + ": " + message);
    }
  }

  @Test
  void mistakesAreSortedByLineAndDoNotStopALink() {
    String text = LESSON.replace("# title:", "# Title:") + "at 3s heal";

    assertThat(Lesson.mistakes(text))
        .extracting(message -> message.split(":")[0])
        .containsExactly("line 1", "line 14");
    assertThat(Lesson.parse(text).steps()).hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "# run raft",
        "# run raft vsr",
        "# Title: Mine",
        "# play to 1s Text",
        "# without seal"
      })
  void onlyDirectiveOfAFileMayBeTheMistake(String line) {
    assertThat(Lesson.mistakes(line)).singleElement().asString().startsWith("line 1: expected");
  }

  @Test
  void indentedAnswerDoesNotChangeThePreviousOne() {
    assertThat(Lesson.mistakes(LESSON.replace("# until", "#   - Maybe [raft n2 commits]\n# until")))
        .containsExactly("line 12: this line would continue the previous one. Indent it less");
  }

  @Test
  void textAfterAPlainCommentIsNotDropped() {
    assertThat(Lesson.mistakes(LESSON + "## a note\n#   More text."))
        .singleElement()
        .asString()
        .startsWith("line 15: ");
  }

  @Test
  void acceptsCommentsIndentationAndAddedServers() {
    String text =
        "\uFEFF"
            + LESSON.indent(2)
            + "## todo: more\n#\nat 1s add n6\n# play to 2s: A\n# point at: n6";

    assertThat(Lesson.mistakes(text)).isEmpty();
    assertThat(Lesson.parse(text).steps()).hasSize(3);
  }

  @Test
  void commentsOfAPlainScenarioAreFreeText() {
    String scenario = "# Run this with raft. Note:\n# - it has a list\nnodes 3\n";

    assertThat(Lesson.mistakes(scenario)).isEmpty();
    assertThat(Lesson.mistakes("# without: sync\n" + scenario)).isEmpty();
    assertThat(Lesson.mistakes("# run: raft\n# titel: A\n" + scenario)).hasSize(1);
  }

  @Test
  void exampleOfTheManualHasNoMistakes() throws IOException {
    String page = Files.readString(ROOT.resolve("docs/learning/lab.md"));

    assertThat(Stream.of(page.split("```")).filter(block -> block.startsWith("\n# title:")))
        .singleElement()
        .satisfies(example -> assertThat(Lesson.mistakes(example)).isEmpty());
  }
}
