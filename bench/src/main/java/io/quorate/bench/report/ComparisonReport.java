// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import io.quorate.bench.compare.HistoryValidationResult;
import io.quorate.bench.compare.ParameterSweep;
import io.quorate.bench.compare.RunResult;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The results of a comparison in all output formats.
 *
 * @param json the content of {@code results.json}
 * @param page the content of {@code report.html}
 * @param markdown the content of {@code summary.md}
 * @param summary the terminal table of the main metrics, ending with a newline
 * @param table the terminal table of all metrics, ending with a newline
 * @param advice the notes and recommendation that follow either table
 * @param problems descriptions of the failures, if any
 */
public record ComparisonReport(
    String json,
    String page,
    String markdown,
    String summary,
    String table,
    String advice,
    List<String> problems) {

  /**
   * Renders results, and their changes since a baseline if there is one.
   *
   * @throws IllegalArgumentException if the results and the baseline have no contender in common
   */
  public static ComparisonReport of(Results results, @Nullable SavedResults baseline) {
    List<String> problems = new ArrayList<>();
    for (ResultRun run : results.runs()) {
      String prefix = run.contender() + ": ";
      HistoryValidationResult history = run.history();
      history.problems().forEach(problem -> problems.add(prefix + problem));
      if (!history.passed() && history.problems().isEmpty()) {
        problems.add(prefix + WinnerSelector.describeViolations(history));
      }
    }
    BaselineComparison changes = baseline == null ? null : BaselineComparison.of(baseline, results);
    String suffix = OverloadSection.text(results);
    if (changes != null) {
      problems.addAll(changes.regressions());
      suffix += "\n" + changes.render();
    }
    return new ComparisonReport(
        ResultsJson.write(results),
        HtmlReport.render(results, changes),
        MarkdownSummary.render(results, suffix, problems),
        ComparisonTable.render(results, false) + suffix + matrixText(results, false),
        ComparisonTable.render(results, true) + suffix + matrixText(results, true),
        advice(results),
        problems);
  }

  private static String matrixText(Results results, boolean verbose) {
    FaultMatrixSection section = results.faults().orElse(null);
    if (section == null) {
      return "";
    }

    String text =
        verbose ? section.text(true) : section.title() + "\n" + section.longPauses(false).text();
    return "\n" + text + FaultMatrixSection.CAVEAT + "\n";
  }

  private static String advice(Results results) {
    List<String> lines = new ArrayList<>(ReportNotes.describeSetup(results));
    ReportNotes.warnings(results).forEach(warning -> lines.add("Warning: " + warning));
    List<String> recommendation = RecommendationGenerator.generate(results);
    if (!recommendation.isEmpty()) {
      lines.add("\nRecommendation");
      recommendation.forEach(sentence -> lines.add("  " + sentence));
    }
    return String.join("\n", lines) + "\n";
  }

  /** Returns the output for a terminal. */
  public String text(boolean verbose) {
    return (verbose ? table : summary) + "\n" + advice;
  }

  /**
   * Validates a baseline up front, so that a mismatch is not discovered only after hours of
   * benchmark runs.
   *
   * @throws IllegalArgumentException if the baseline is not comparable
   */
  public static void check(ParameterSweep sweep, SavedResults baseline) {
    BaselineComparison.check(
        baseline, Results.of(sweep, List.of(), null, List.of(), null, Instant.EPOCH));
  }

  /** Returns 1 if a check failed or a metric regressed, and 0 otherwise. */
  public int exitCode() {
    return problems.isEmpty() ? 0 : 1;
  }

  /**
   * Writes {@code report.html}, {@code summary.md}, {@code results.json} and the raw latency
   * histogram of each run, as {@code <contender>-<run>.hgrm}.
   */
  public void write(Path directory, List<RunResult> runs) throws IOException {
    Files.createDirectories(directory);
    Files.writeString(directory.resolve("results.json"), json);
    Files.writeString(directory.resolve("report.html"), page);
    Files.writeString(directory.resolve("summary.md"), markdown);
    for (int i = 0; i < runs.size(); i++) {
      RunResult run = runs.get(i);
      Path file = directory.resolve(run.contender() + "-" + (i + 1) + ".hgrm");
      try (PrintStream out =
          new PrintStream(Files.newOutputStream(file), false, StandardCharsets.UTF_8)) {
        run.calls().latencies().outputPercentileDistribution(out, 1e6);
        if (out.checkError()) {
          throw new IOException("cannot write " + file + ". Check the free space");
        }
      }
    }
  }
}
