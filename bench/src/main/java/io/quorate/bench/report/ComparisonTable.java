// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.bench.TextTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Renders results for a terminal, with a column per contender and a row per metric. For a parameter
 * sweep, the table has a row per parameter value and shows only the three main metrics.
 */
final class ComparisonTable {
  static final String SKIPPED = "not checked";

  private ComparisonTable() {}

  /** A table row with its title and cells. */
  record Line(String title, List<String> cells) {}

  /**
   * Renders the content of {@code results.json} as a table. The returned text ends with a newline.
   */
  static String render(JsonNode root, boolean verbose) {
    StringBuilder text = new StringBuilder();
    if (root.has("sweep")) {
      text.append(renderSweep(root));
      if (verbose) {
        root.at("/sweep/points")
            .forEach(point -> text.append('\n').append(allMetrics(root, point.asText())));
      }
    } else {
      text.append(verbose ? allMetrics(root, "") : formatTable(mainMetrics(root, "")));
    }
    text.append(describeError(root)).append('\n');
    RunWarnings.formatAll(root).forEach(sentence -> text.append(sentence).append('\n'));
    return text.toString();
  }

  static String describeError(JsonNode root) {
    int rounds = root.at("/options/repeat").asInt();
    return rounds > 1
        ? "Means of "
            + rounds
            + " rounds, with 95% confidence intervals."
            + (rounds < 4 ? " To narrow them, pass '--repeat 6'." : "")
        : "Only one round was run, so the margin of error is unknown.";
  }

  /** Returns the throughput ratios, which are more precise than the throughputs themselves. */
  static Optional<Line> ratios(List<JsonNode> rows) {
    return rows.size() < 2
        ? Optional.empty()
        : Optional.of(
            line(
                "throughput relative to " + rows.getFirst().get("contender").asText(),
                rows,
                row -> row.has("ratio") ? MeanEstimate.read(row.get("ratio")).format("") : "-"));
  }

  static Line tolerance(JsonNode root, List<JsonNode> rows) {
    return line(FailureTolerance.TITLE, rows, row -> FailureTolerance.describe(root, row));
  }

  static List<Line> mainMetrics(JsonNode root, String point) {
    List<JsonNode> table = RunAggregator.rowsAt(root, point);
    List<Line> lines = new ArrayList<>();
    lines.add(line("", table, row -> row.get("contender").textValue()));
    ratios(table).ifPresent(lines::add);
    for (Metric metric : Metric.summary(root)) {
      lines.add(line(metric.title(), table, row -> formatCell(row, metric)));
    }
    lines.add(tolerance(root, table));
    lines.add(
        line(
            "history check",
            table,
            row ->
                RunAggregator.isReference(row)
                    ? SKIPPED
                    : row.at("/history/good").booleanValue() ? "passed" : "FAILED"));
    return lines;
  }

  private static String allMetrics(JsonNode root, String point) {
    List<JsonNode> table = RunAggregator.rowsAt(root, point);
    List<Line> lines = new ArrayList<>();
    lines.add(
        line(
            ReportNumberFormatter.atPoint(root, point).strip(),
            table,
            row -> row.get("contender").textValue()));
    lines.add(line("durability", table, row -> row.get("durability").textValue()));
    lines.add(tolerance(root, table));
    ratios(table).ifPresent(lines::add);
    for (Metric metric : Metric.ALL) {
      if (anyHas(table, metric.key())) {
        lines.add(line(metric.title(), table, row -> formatCell(row, metric)));
      }
    }
    lines.addAll(historyCheckRows(table));
    return formatTable(lines);
  }

  /** Returns one row for each history check. */
  static List<Line> historyCheckRows(Iterable<JsonNode> table) {
    return List.of(
        line("history: calls checked", table, row -> formatCount(row, "checked")),
        line("history: linearizable", table, row -> formatYesNo(row, "linearizable")),
        line("acknowledged writes lost", table, row -> formatCount(row, "lost")),
        line("duplicates", table, row -> formatCount(row, "duplicates")),
        line("replicas agree", table, row -> formatYesNo(row, "statesAgree")));
  }

  private static String renderSweep(JsonNode root) {
    List<Line> lines = new ArrayList<>();
    lines.add(
        new Line(
            ReportNumberFormatter.sweptName(root),
            RunAggregator.names(RunAggregator.rowsAt(root, root.at("/sweep/points/0").asText()))));
    for (JsonNode point : root.at("/sweep/points")) {
      List<JsonNode> rows = RunAggregator.rowsAt(root, point.asText());
      Stream.concat(ratios(rows).stream(), Stream.of(tolerance(root, rows)))
          .forEach(line -> lines.add(new Line(point.asText() + ": " + line.title, line.cells)));
    }
    for (Metric metric : Metric.ofSweep(root)) {
      for (JsonNode point : root.at("/sweep/points")) {
        lines.add(
            line(
                point.asText() + ": " + metric.title(),
                RunAggregator.rowsAt(root, point.asText()),
                row ->
                    formatCell(row, metric)
                        + (row.at("/history/good").booleanValue() ? "" : " FAILED")));
      }
    }
    return formatTable(lines);
  }

  /** Returns true if any row has the given metric. */
  static boolean anyHas(Iterable<JsonNode> table, String key) {
    for (JsonNode row : table) {
      if (row.get("figures").has(key)) {
        return true;
      }
    }
    return false;
  }

  /** Formats a metric's mean and margin of error. Returns a dash if the metric does not apply. */
  static String formatCell(JsonNode row, Metric metric) {
    JsonNode of = row.get("figures").get(metric.key());
    return of == null ? "-" : metric.estimate(of).format(metric.unit());
  }

  private static String formatCount(JsonNode row, String field) {
    return isSkipped(row, field)
        ? SKIPPED
        : ReportNumberFormatter.formatNumber(row.get("history").get(field).longValue());
  }

  private static String formatYesNo(JsonNode row, String field) {
    if (isSkipped(row, field)) {
      return SKIPPED;
    }
    return row.get("history").get(field).booleanValue() ? "yes" : "NO";
  }

  private static Line line(
      String title, Iterable<JsonNode> table, Function<JsonNode, String> cell) {
    List<String> cells = new ArrayList<>();
    table.forEach(row -> cells.add(cell.apply(row)));
    return new Line(title, cells);
  }

  /** Aligns the columns and underlines the header. */
  static String formatTable(List<Line> lines) {
    List<List<String>> rows = new ArrayList<>();
    lines.forEach(
        line -> rows.add(Stream.concat(Stream.of(line.title), line.cells.stream()).toList()));
    List<String> table = TextTable.align(rows);
    table.add(1, "-".repeat(table.getFirst().length()));
    return String.join("\n", table) + "\n";
  }

  private static boolean isSkipped(JsonNode row, String field) {
    return row.at("/history/skipped").valueStream().anyMatch(name -> name.asText().equals(field));
  }
}
