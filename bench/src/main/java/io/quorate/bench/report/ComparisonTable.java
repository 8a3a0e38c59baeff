// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import static io.quorate.bench.report.ReportNumberFormatter.formatNumber;

import io.quorate.bench.TextTable;
import io.quorate.bench.compare.HistoryValidationResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Renders results for a terminal, with a column per contender and a row per metric. For a parameter
 * sweep, the table has a row per parameter value and shows only the three main metrics.
 */
final class ComparisonTable {
  static final String SKIPPED = "not checked";

  private ComparisonTable() {}

  /**
   * Renders the content of {@code results.json} as a table. The returned text ends with a newline.
   */
  static String render(Results results, boolean verbose) {
    StringBuilder text = new StringBuilder();
    if (results.isSweep()) {
      text.append(renderSweep(results));
      if (verbose) {
        results.points().forEach(point -> text.append('\n').append(allMetrics(results, point)));
      }
    } else {
      text.append(
          verbose ? allMetrics(results, "") : TextTable.underlined(mainMetrics(results, "")));
    }
    text.append(describeError(results)).append('\n');
    RunWarnings.formatAll(results).forEach(sentence -> text.append(sentence).append('\n'));
    return text.toString();
  }

  static String describeError(Results results) {
    int rounds = results.options().repeat();
    return rounds > 1
        ? "Means of "
            + rounds
            + " rounds, with 95% confidence intervals."
            + (rounds < 4 ? " To narrow them, pass '--repeat 6'." : "")
        : "Only one round was run, so the margin of error is unknown.";
  }

  /** Returns the throughput ratios, which are more precise than the throughputs themselves. */
  static Optional<List<String>> ratios(List<ResultRow> rows) {
    return rows.size() < 2
        ? Optional.empty()
        : Optional.of(
            TextTable.row(
                "throughput relative to " + rows.getFirst().contender(),
                rows,
                row ->
                    row.ratio() == null
                        ? "-"
                        : MeanEstimate.stored(row.ratio().mean(), row.ratio().error()).format("")));
  }

  static List<String> tolerance(Results results, List<ResultRow> rows) {
    return TextTable.row(
        FailureTolerance.TITLE, rows, row -> FailureTolerance.describe(results, row));
  }

  static List<List<String>> mainMetrics(Results results, String point) {
    List<ResultRow> table = results.rowsAt(point);
    List<List<String>> lines = new ArrayList<>();
    lines.add(TextTable.row("", table, ResultRow::contender));
    ratios(table).ifPresent(lines::add);
    for (Metric metric : Metric.summary(results)) {
      lines.add(TextTable.row(metric.title(), table, row -> formatCell(row, metric)));
    }
    lines.add(tolerance(results, table));
    lines.add(
        TextTable.row(
            "history check",
            table,
            row -> row.isReference() ? SKIPPED : row.history().passed() ? "passed" : "FAILED"));
    return lines;
  }

  private static String allMetrics(Results results, String point) {
    List<ResultRow> table = results.rowsAt(point);
    List<List<String>> lines = new ArrayList<>();
    lines.add(TextTable.row(results.atPoint(point).strip(), table, ResultRow::contender));
    lines.add(TextTable.row("durability", table, ResultRow::durability));
    lines.add(tolerance(results, table));
    ratios(table).ifPresent(lines::add);
    for (Metric metric : Metric.ALL) {
      if (table.stream().anyMatch(row -> row.has(metric.key()))) {
        lines.add(TextTable.row(metric.title(), table, row -> formatCell(row, metric)));
      }
    }
    lines.addAll(historyCheckRows(table));
    return TextTable.underlined(lines);
  }

  /** Returns one row for each history check. */
  static List<List<String>> historyCheckRows(List<ResultRow> table) {
    return List.of(
        checkLine("history: calls checked", table, "checked", each -> formatNumber(each.checked())),
        checkLine(
            "history: linearizable", table, "linearizable", each -> yesNo(each.linearizable())),
        checkLine("acknowledged writes lost", table, "lost", each -> formatNumber(each.lost())),
        checkLine("duplicates", table, "duplicates", each -> formatNumber(each.duplicates())),
        checkLine("replicas agree", table, "statesAgree", each -> yesNo(each.statesAgree())));
  }

  private static List<String> checkLine(
      String title,
      List<ResultRow> table,
      String check,
      Function<HistoryValidationResult, String> cell) {
    return TextTable.row(
        title,
        table,
        row -> row.history().skipped().contains(check) ? SKIPPED : cell.apply(row.history()));
  }

  private static String yesNo(boolean passed) {
    return passed ? "yes" : "NO";
  }

  private static String renderSweep(Results results) {
    List<List<String>> lines = new ArrayList<>();
    lines.add(
        TextTable.row(
            results.sweptName(),
            results.rowsAt(results.points().getFirst()),
            ResultRow::contender));
    for (String point : results.points()) {
      List<ResultRow> rows = results.rowsAt(point);
      int first = lines.size();
      ratios(rows).ifPresent(lines::add);
      lines.add(tolerance(results, rows));
      lines
          .subList(first, lines.size())
          .forEach(line -> line.set(0, point + ": " + line.getFirst()));
    }
    for (Metric metric : Metric.ofSweep(results)) {
      for (String point : results.points()) {
        lines.add(
            TextTable.row(
                point + ": " + metric.title(),
                results.rowsAt(point),
                row -> formatCell(row, metric) + (row.history().passed() ? "" : " FAILED")));
      }
    }
    return TextTable.underlined(lines);
  }

  /** Formats a metric's mean and margin of error. Returns a dash if the metric does not apply. */
  static String formatCell(ResultRow row, Metric metric) {
    ResultRow.Statistics of = row.figures().get(metric.key());
    return of == null ? "-" : metric.estimate(of).format(metric.unit());
  }
}
