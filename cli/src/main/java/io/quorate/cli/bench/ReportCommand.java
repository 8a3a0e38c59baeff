// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.bench;

import io.quorate.bench.FileErrors;
import io.quorate.bench.report.ComparisonReport;
import io.quorate.bench.report.SavedResults;
import io.quorate.cli.support.ArgumentUtils;
import io.quorate.cli.support.CommandException;
import io.quorate.cli.support.Subcommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Renders or compares the results that {@code quorate compare} has saved. */
@Command(
    name = "report",
    description = {
      "Shows or compares saved results of 'quorate compare'.",
      "",
      "Given two files, shows the changes from the first to the second. Exits with"
          + " status 1 if a history check failed, or if both runs used the same options and"
          + " the second shows a regression."
    },
    sortOptions = false)
public final class ReportCommand extends Subcommand {
  @Parameters(
      index = "0",
      paramLabel = "RESULTS",
      description = "A results.json file, or the directory that contains it.")
  private Path first;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "NEWER",
      description = "A second results file to compare with the first.")
  private @Nullable Path second;

  @Option(
      names = "--output",
      defaultValue = "report.html",
      paramLabel = "FILE",
      description = "HTML file to write (default: ${DEFAULT-VALUE}).")
  private Path output;

  @Option(names = "--verbose", description = "Print all metrics.")
  private boolean verbose;

  @Override
  public Integer call() throws IOException {
    ComparisonReport report = ArgumentUtils.parse("", this::load);
    out().print(report.text(verbose));
    out().flush();
    try {
      Files.writeString(output, report.page());
    } catch (IOException e) {
      throw new IOException(
          "cannot write "
              + output
              + ": "
              + FileErrors.reason(e)
              + ". Pass --output with a file in a writable directory",
          e);
    }
    report.problems().forEach(err()::println);
    err().println("report: " + output);
    return report.exitCode();
  }

  private ComparisonReport load() {
    if (output.toString().endsWith(".json")) {
      throw CommandException.usageError("--output must be an HTML file, was " + output);
    }
    SavedResults older = SavedResults.read(first);
    return second == null
        ? ComparisonReport.of(older.results(), null)
        : ComparisonReport.of(SavedResults.read(second).results(), older);
  }
}
