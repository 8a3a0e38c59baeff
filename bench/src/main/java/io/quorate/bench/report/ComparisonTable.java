// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import static io.quorate.bench.report.ReportNumberFormatter.formatNumber;

import io.quorate.bench.compare.HistoryValidationResult;
import io.quorate.bench.report.ReportTable.Cell;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Builds a table of results, with a column per contender and a row per metric. */
final class ComparisonTable {
  private static final Cell SKIPPED = Cell.of("not checked", "value");
  private static final Cell ABSENT =
      new Cell(
          "-",
          "<td><span aria-hidden=\"true\">–</span><span class=\"hidden\">does not"
              + " apply</span></td>");

  private final Results results;
  private final List<ResultRow> rows;
  private final ReportTable table;

  private ComparisonTable(Results results, String point, ReportTable table) {
    this.results = results;
    this.rows = results.rowsAt(point);
    this.table = table;
  }

  private static ReportTable empty(String corner, Results results, String point) {
    return new ReportTable(corner, ResultRow.names(results.rowsAt(point)));
  }

  /** Renders the results for a terminal. The text ends with a newline. */
  static String render(Results results, boolean verbose) {
    List<ReportTable> tables = new ArrayList<>();
    if (results.isSweep()) {
      tables.add(sweep(results));
    } else if (!verbose) {
      tables.add(summary(results, ""));
    }
    if (verbose) {
      results.points().forEach(point -> tables.add(allMetrics(results, point, false)));
    }
    StringBuilder text =
        new StringBuilder(tables.stream().map(ReportTable::text).collect(Collectors.joining("\n")));
    text.append(describeError(results)).append('\n');
    RunWarnings.formatAll(results).forEach(sentence -> text.append(sentence).append('\n'));
    return text.toString();
  }

  static String describeError(Results results) {
    int rounds = results.options().repeat();
    if (rounds == 1) {
      return "Only one round was run, so the margin of error is unknown.";
    }
    return rounds < MeanEstimate.INTERVAL_ROUNDS_MIN
        ? "Means of 2 rounds, with both values. For confidence intervals, pass '--repeat 6'."
        : "Means of "
            + rounds
            + " rounds ± the 95% confidence interval, or (lowest to highest) if they vary widely.";
  }

  static ReportTable summary(Results results, String point) {
    var builder = new ComparisonTable(results, point, empty("", results, point));
    builder.addRatios("");
    Stream.of(
            Metric.PER_SECOND,
            Metric.P50,
            Metric.P99,
            Metric.GAP,
            Metric.REJECTED,
            Metric.CPU,
            Metric.MONTHLY_COST,
            Metric.IDLE_COST)
        .filter(results::has)
        .forEach(metric -> builder.addMetric("", metric.steady(results), ""));
    builder.addTolerance("");
    return builder.table.add(
        "history check",
        builder.rows,
        row ->
            row.isReference()
                ? SKIPPED
                : row.history().passed() ? Cell.of("passed", "passed") : Cell.of("FAILED", "bad"));
  }

  /**
   * Returns all metrics. Settings and warnings are too wide for a terminal, so they are optional.
   */
  static ReportTable allMetrics(Results results, String point, boolean withSettings) {
    var builder =
        new ComparisonTable(results, point, empty(results.atPoint(point).strip(), results, point));
    builder.addText("durability", ResultRow::durability, "text");
    if (withSettings) {
      builder.addText("settings", row -> results.runs().get(row.shown()).settings(), "text");
      builder.addText("warnings", row -> String.join("; ", row.remarks()), "text");
    }
    builder.addTolerance("");
    builder.addRatios("");
    for (Metric metric : Metric.values()) {
      if (builder.rows.stream().anyMatch(row -> row.has(metric))) {
        builder.addMetric("", metric, metric.meaning);
      }
    }
    builder.addCheck(
        "history: calls checked",
        "checked",
        each -> Cell.of(formatNumber(each.checked()), "value"));
    builder.addCheck("history: linearizable", "linearizable", each -> yesNo(each.linearizable()));
    builder.addCheck("acknowledged writes lost", "lost", each -> violations(each.lost()));
    builder.addCheck("duplicates", "duplicates", each -> violations(each.duplicates()));
    builder.addCheck("replicas agree", "statesAgree", each -> yesNo(each.statesAgree()));
    return builder.table;
  }

  /** Returns the three main metrics, with a row for each value of the swept parameter. */
  static ReportTable sweep(Results results) {
    ReportTable table = empty(results.sweptName(), results, results.points().getFirst());
    for (String point : results.points()) {
      var builder = new ComparisonTable(results, point, table);
      builder.addRatios(point + ": ");
      builder.addTolerance(point + ": ");
    }
    for (Metric metric : List.of(Metric.PER_SECOND, Metric.P50, Metric.P99)) {
      for (String point : results.points()) {
        new ComparisonTable(results, point, table)
            .addMetric(point + ": ", metric.steady(results), "");
      }
    }
    return table;
  }

  private void addText(String title, Function<ResultRow, String> text, String style) {
    if (!rows.stream().map(text).allMatch(String::isEmpty)) {
      table.add(title, rows, row -> Cell.of(text.apply(row), style));
    }
  }

  /** Adds the throughput ratios, which are more precise than the throughputs themselves. */
  private void addRatios(String prefix) {
    if (rows.size() > 1) {
      table.add(
          prefix + "throughput relative to " + rows.getFirst().contender(),
          rows,
          row ->
              cell(new HtmlBuilder().open("td", "class", "value"), row.formatRatio(results), ""));
    }
  }

  private void addTolerance(String prefix) {
    addText(
        prefix + FailureTolerance.TITLE, row -> FailureTolerance.describe(results, row), "value");
  }

  /** A row with a prefix belongs to a sweep, which has no other place for a failed check. */
  private void addMetric(String prefix, Metric metric, String meaning) {
    List<ResultRow> winners = new MetricRanking(results, rows, metric).winners();
    table.add(
        Cell.title(prefix + metric.title, meaning, "meaning"),
        rows,
        row -> {
          String failure = prefix.isEmpty() || row.history().passed() ? "" : " FAILED";
          if (row.has(metric)) {
            return valueCell(row, metric, winners.contains(row), failure);
          }
          return metric == Metric.MONTHLY_COST
                  && row.has(Metric.IDLE_COST)
                  && !results.reachesPricedRate(row)
              ? Cell.of("not reached", "value")
              : ABSENT;
        });
  }

  private Cell valueCell(ResultRow row, Metric metric, boolean best, String failure) {
    HtmlBuilder html =
        new HtmlBuilder()
            .open(
                "td",
                "class",
                best ? "best" : "value",
                "data-point",
                row.point(),
                "data-contender",
                row.contender(),
                "data-figure",
                metric.key);
    return cell(html, row.format(results, metric), failure);
  }

  /** Completes the open {@code td} element. */
  private static Cell cell(HtmlBuilder html, MeanEstimate.Text value, String failure) {
    html.text(value.mean()).span(value.spread(), "range");
    return new Cell(value.joined() + failure, html.span(failure, "bad").close().toString());
  }

  private void addCheck(String title, String check, Function<HistoryValidationResult, Cell> cell) {
    table.add(
        title,
        rows,
        row -> row.history().skipped().contains(check) ? SKIPPED : cell.apply(row.history()));
  }

  private static Cell yesNo(boolean passed) {
    return passed ? Cell.of("yes", "yes") : Cell.of("NO", "bad");
  }

  private static Cell violations(long count) {
    return Cell.of(formatNumber(count), count == 0 ? "yes" : "bad");
  }
}
