// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.mutant.RuleMutants;
import io.quorate.sim.rule.Rule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@ResourceLock(DisabledRuleRunner.LOCK)
class BuiltInLessonsTest {
  @AfterEach
  void enableAllRules() {
    Rule.leaveOut(null);
  }

  @Test
  void allLessonsAreListed() throws IOException {
    try (Stream<Path> files = Files.list(BuiltInLessons.LESSONS)) {
      assertThat(files.map(file -> file.getFileName().toString().replace(".txt", "")))
          .filteredOn(name -> !name.equals("list"))
          .containsExactlyInAnyOrderElementsOf(BuiltInLessons.names());
    }
  }

  @Tag("full")
  @ParameterizedTest
  @MethodSource("io.quorate.browser.BuiltInLessons#names")
  void answersHoldOnTwentySeeds(String name) {
    int index = BuiltInLessons.names().indexOf(name);
    Rule rule = BuiltInLessons.lesson(name).without();

    assertThat(new SeedIndependenceChecker().apply(index)).as(name).isNull();
    if (rule != null) {
      assertThat(RuleMutants.without(rule).runSeeds(SeedIndependenceChecker.class, index, 1))
          .as("%s without its rule", name)
          .isNull();
    }
  }

  /**
   * Compares the state at the end of each lesson step with a golden file. Lesson texts refer to
   * specific servers and entries, so a change in timing can make them wrong. Regenerate the file
   * with {@code -Dquorate.golden=write}, and check each changed step against its text.
   */
  @Test
  void everyStepEndsInTheStateThatItsTextDescribes() throws IOException {
    StringBuilder actual = new StringBuilder();
    for (String name : BuiltInLessons.names()) {
      Lesson lesson = BuiltInLessons.lesson(name);
      assertThat(Lesson.mistakes(lesson.script())).as(name).isEmpty();
      Map<String, ScenarioRecording> runs = BuiltInLessons.record(lesson);
      actual.append(name + ", answers with all rules " + lesson.correctOptions(runs) + "\n");
      for (ScenarioRecording run : runs.values()) {
        assertThat(run.failure()).as(name).isNull();
        for (Lesson.Step step : lesson.steps()) {
          List<String> replicas =
              run.replicas().stream()
                  .map(each -> describe(run, run.replicaAt(each, step.untilNanos())))
                  .toList();
          actual.append("  " + step.untilNanos() / 1_000_000 + "ms " + replicas + "\n");
        }
      }
    }
    Path golden = BuiltInLessons.RESOURCES.resolve("course-states.txt");
    if ("write".equals(System.getProperty("quorate.golden"))) {
      Files.writeString(golden, actual);
    }
    assertThat(golden).hasContent(actual.toString());
  }

  /**
   * Describes a replica's role, term and log, starting at slot 3. Uncommitted entries are marked
   * with a question mark, and compacted ones are dashes.
   */
  private static String describe(ScenarioRecording run, ReplicaView replica) {
    if (replica == null) {
      return "absent";
    }
    StringBuilder text =
        new StringBuilder(
            replica.processState().equals("up")
                ? replica.phase() + " " + replica.epoch()
                : replica.processState());
    for (long slot = 3; slot <= replica.lastSlot(); slot++) {
      text.append(' ')
          .append(slot < replica.first() ? "-" : run.label(replica.epochAt(slot), slot))
          .append(slot > replica.commit() ? "?" : "");
    }
    ReplicaDetails details = replica.details();
    Stream.of(
            details.value(),
            details.snapshot() == 0 ? "" : "snapshot " + details.snapshot(),
            details.voters(),
            details.removed() ? "removed" : "")
        .filter(detail -> !detail.isEmpty())
        .forEach(detail -> text.append(" (" + detail + ")"));
    return text.toString();
  }
}
