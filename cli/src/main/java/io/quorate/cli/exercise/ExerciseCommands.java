// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.exercise;

import io.quorate.bench.FileErrors;
import io.quorate.cli.support.CommandException;
import io.quorate.cli.support.CommandGroup;
import io.quorate.cli.support.Subcommand;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code quorate exercise}: creates and grades the Raft exercise. */
@Command(
    name = "exercise",
    description = "Creates and grades an exercise in which you implement Raft.",
    subcommands = {ExerciseCommands.New.class, GradeCommand.class})
public final class ExerciseCommands extends CommandGroup {
  @Command(name = "new", description = "Creates a Raft project with the rules left out.")
  static final class New extends Subcommand {
    @Parameters(paramLabel = "<directory>", description = "A new or empty directory.")
    private Path directory;

    @Override
    public Integer call() {
      try {
        ExerciseTemplate.create(directory);
      } catch (IOException e) {
        throw CommandException.failed(
            "cannot create the exercise in " + directory + ": " + FileErrors.reason(e));
      }
      out().println("Read   " + directory.resolve("README.md"));
      out().println("Edit   " + directory.resolve(ExerciseTemplate.RULES));
      out().println("Grade  " + GradeCommand.commandFor(directory) + " --stage election");
      return 0;
    }
  }
}
