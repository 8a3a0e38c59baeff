// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.exercise;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.bench.FileErrors;
import io.quorate.bench.Launcher;
import io.quorate.cli.exercise.Grader.FailedRun;
import io.quorate.cli.support.CommandException;
import io.quorate.cli.support.LongRange;
import io.quorate.cli.support.Subcommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate exercise grade}: compiles an exercise and runs its stages in order. */
@Command(
    name = "grade",
    sortOptions = false,
    description = "Compiles an exercise and tests it in the simulator.",
    footer = {"", "Exits with status 1 if a test fails. Without --json, it stops at that test."})
final class GradeCommand extends Subcommand {

  @Parameters(
      paramLabel = "<directory|file>",
      description =
          "The directory of the exercise, or only its Raft.java, which is then graded with"
              + " Quorate's own copy of the other files.")
  private Path exercise;

  @Option(
      names = "--stage",
      paramLabel = "<name>",
      description =
          "The last stage to grade: election, replication, recovery or figure8 (the default).")
  private @Nullable String lastStage;

  @Option(
      names = "--test",
      paramLabel = "<name>",
      description = "Run only the test that a failure names.")
  private @Nullable String onlyTest;

  @Option(
      names = "--seed",
      paramLabel = "<n|a..b>",
      defaultValue = "1..5",
      converter = LongRange.SeedConverter.class,
      description = "The seeds with which each test runs; default ${DEFAULT-VALUE}.")
  private LongRange seeds;

  @Option(
      names = "--json",
      description = "Run all tests, and print each result in one JSON object.")
  private boolean json;

  static String commandFor(Path directory) {
    return "./quorate exercise grade " + Launcher.quote(directory.toString());
  }

  @Override
  public Integer call() throws InterruptedException {
    List<Stage> stages = selectStages();
    try (Submission submission = Submission.compile(exercise, err())) {
      if (json) {
        ObjectNode report = Grader.runAll(stages, submission, seeds);
        out().println(report);
        return report.get("passed").asBoolean() ? 0 : 1;
      }
      if (submission == null) {
        throw CommandException.failed("the exercise does not compile. Fix the errors above");
      }
      return gradeUntilFailure(stages, submission) ? 0 : 1;
    } catch (IOException e) {
      throw CommandException.failed("cannot grade " + exercise + ": " + FileErrors.reason(e));
    }
  }

  private List<Stage> selectStages() {
    rejectCombination("--stage", "--test");
    if (onlyTest != null) {
      var names = Stage.ALL.stream().flatMap(stage -> stage.tests().stream()).map(Stage.Test::name);
      requireKnown("--test", onlyTest, names.toList());
      return Stage.only(onlyTest);
    }
    List<String> names = Stage.ALL.stream().map(Stage::name).toList();
    String last = Objects.requireNonNullElse(lastStage, names.getLast());
    requireKnown("--stage", last, names);
    return Stage.ALL.subList(0, names.indexOf(last) + 1);
  }

  private static void requireKnown(String option, String value, List<String> names) {
    if (!names.contains(value)) {
      throw CommandException.usageError(
          option + ": \"" + value + "\" is unknown; available: " + String.join(", ", names));
    }
  }

  private boolean gradeUntilFailure(List<Stage> stages, Submission submission)
      throws IOException, InterruptedException {
    for (Stage stage : stages) {
      for (Stage.Test test : stage.tests()) {
        FailedRun failed = Grader.run(stage, test, submission, seeds);
        if (failed != null) {
          out().println(stage.name() + ": FAILED in test " + test.name());
          report(test, failed, submission);
          return false;
        }
      }
      out().println(Objects.requireNonNullElse(onlyTest, stage.name()) + ": passed");
    }
    return true;
  }

  private void report(Stage.Test test, FailedRun run, Submission submission) throws IOException {
    Failure failure = run.failure();
    out().println();
    out().println("Scenario  " + test.description());
    out().println("Violated  " + failure.property());
    out().println("Because   " + failure.explanation());
    out().println();
    if (!failure.trace().isEmpty()) {
      failure.shortTrace().forEach(out()::println);
      out().println();
      run.backend().describeServers().forEach(out()::println);
      out().println();
      out().println("Trace     " + Files.write(submission.traceFile(), failure.fullTrace()));
    }
    String options = " --test " + test.name() + " --seed " + run.seed();
    out().println("Replay    " + commandFor(exercise) + options);
  }
}
