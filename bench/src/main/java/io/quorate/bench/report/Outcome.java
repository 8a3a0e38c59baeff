// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import io.quorate.bench.compare.Run;
import io.quorate.bench.compare.Sweep;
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
 * @param table the terminal table, ending with a newline
 * @param problems descriptions of the failures, if any
 */
public record Outcome(String json, String page, String table, List<String> problems) {
  /** Copies the list. */
  public Outcome {
    problems = List.copyOf(problems);
  }

  /**
   * Evaluates the runs.
   *
   * @param against a baseline {@code results.json}, or null for none
   * @param made when the comparison ended
   * @throws IllegalArgumentException if the baseline is not comparable
   */
  public static Outcome of(Sweep sweep, List<Run> runs, @Nullable Path against, Instant made) {
    String json = Results.text(sweep, runs, made);
    Against since = against == null ? null : Against.of(against, json);
    List<String> problems = new ArrayList<>();
    for (Run run : runs) {
      String contender = run.measured().contender();
      run.measured().verdict().problems().forEach(each -> problems.add(contender + ": " + each));
      if (!run.measured().verdict().good() && run.measured().verdict().problems().isEmpty()) {
        problems.add(contender + ": the history is wrong");
      }
    }
    String table = ResultsTable.of(json);
    if (since != null) {
      problems.addAll(since.regressions());
      table += "\n" + since.render();
    }
    return new Outcome(json, Page.of(json, since), table, problems);
  }

  /**
   * Validates a baseline before the runs, which can take hours.
   *
   * @throws IllegalArgumentException if the baseline is not comparable
   */
  public static void check(Sweep sweep, Path against) {
    Against.check(against, Results.text(sweep, List.of(), Instant.EPOCH));
  }

  /** Returns 1 if a check failed or a metric regressed, and 0 otherwise. */
  public int exitCode() {
    return problems.isEmpty() ? 0 : 1;
  }

  /**
   * Writes {@code report.html}, {@code results.json} and the raw latency histogram of each run, as
   * {@code <contender>-<run>.hgrm}.
   */
  public void write(Path folder, List<Run> runs) throws IOException {
    Files.createDirectories(folder);
    Files.writeString(folder.resolve("results.json"), json);
    Files.writeString(folder.resolve("report.html"), page);
    for (int i = 0; i < runs.size(); i++) {
      Run run = runs.get(i);
      Path file = folder.resolve(run.measured().contender() + "-" + (i + 1) + ".hgrm");
      try (PrintStream out =
          new PrintStream(Files.newOutputStream(file), false, StandardCharsets.UTF_8)) {
        run.measured().calls().latencies().outputPercentileDistribution(out, 1e6);
      }
    }
  }
}
