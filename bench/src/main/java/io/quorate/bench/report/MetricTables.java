// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import io.quorate.bench.TextTable;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** Renders the tables of the HTML report, with a column per contender. */
final class MetricTables {
  private final Results results;
  private final HtmlBuilder html;

  MetricTables(Results results, HtmlBuilder html) {
    this.results = results;
    this.html = html;
  }

  /** Renders the main metrics, the recommendation and any warnings. */
  void renderSummary() {
    String point = WinnerSelector.peakPoint(results.table());
    List<ResultRow> rows = results.rowsAt(point);
    html.open("div", "id", "summary");
    openTable("Summary" + results.atPoint(point), rows);
    ComparisonTable.ratios(rows).ifPresent(this::appendLine);
    for (Metric metric : Metric.summary(results)) {
      appendMetricRow(metric.title(), "", rows, metric);
    }
    appendLine(ComparisonTable.tolerance(results, rows));
    html.openRow("history check");
    for (ResultRow row : rows) {
      boolean good = row.history().passed();
      if (row.isReference()) {
        html.textElement("td", ComparisonTable.SKIPPED);
      } else {
        html.textElement("td", good ? "passed" : "FAILED", "class", good ? "passed" : "bad");
      }
    }
    html.closeLine();
    html.closeTable();
    html.open("ul", "class", "recommendation");
    RecommendationGenerator.generate(results).forEach(sentence -> html.textElement("li", sentence));
    html.closeLine();
    Stream.concat(ReportNotes.warnings(results).stream(), RunWarnings.formatAll(results).stream())
        .forEach(warning -> html.textElement("p", warning, "class", "caution"));
    html.textElement("p", ReportNotes.describeHistoryCheck(results), "class", "note").closeLine();
  }

  /**
   * Renders all metrics. For a parameter sweep, renders an overview followed by a collapsed table
   * for each parameter value.
   */
  void renderAll() {
    if (!results.isSweep()) {
      renderPoint("");
      return;
    }
    List<String> points = results.points();
    openTable("By " + results.sweptName(), results.rowsAt(points.getFirst()));
    for (Metric metric : Metric.ofSweep(results)) {
      for (String point : points) {
        appendMetricRow(point + ": " + metric.title(), "", results.rowsAt(point), metric);
      }
    }
    html.closeTable();
    for (String point : points) {
      html.open("details").textElement("summary", "All metrics" + results.atPoint(point));
      renderPoint(point);
      html.closeLine();
    }
  }

  private void renderPoint(String point) {
    List<ResultRow> rows = results.rowsAt(point);
    openTable("All metrics" + results.atPoint(point), rows);
    appendTextRow("durability", rows, ResultRow::durability);
    appendTextRow("settings", rows, row -> results.runs().get(row.shown()).settings());
    appendTextRow("warnings", rows, row -> String.join("; ", row.remarks()));
    ComparisonTable.ratios(rows).ifPresent(this::appendLine);
    for (Metric metric : Metric.ALL) {
      if (rows.stream().anyMatch(row -> row.has(metric.key()))) {
        appendMetricRow(metric.title(), metric.meaning(), rows, metric);
      }
    }
    for (List<String> line : ComparisonTable.historyCheckRows(rows)) {
      String title = line.getFirst();
      html.openRow(title);
      for (String cell : line.subList(1, line.size())) {
        boolean neutral = title.contains("checked") || cell.equals(ComparisonTable.SKIPPED);
        String style = cell.equals("yes") || cell.equals("0") ? "yes" : "bad";
        html.textElement("td", cell, "class", neutral ? "value" : style);
      }
      html.closeLine();
    }
    html.closeTable();
  }

  private void openTable(String caption, List<ResultRow> rows) {
    String legend = ComparisonTable.describeError(results) + " ★ best, or tied for best";
    html.openTable(caption).textElement("span", legend, "class", "range").close();
    html.header(TextTable.row("", rows, ResultRow::contender));
  }

  private void appendLine(List<String> line) {
    html.row(line, "class", "wraps");
  }

  private void appendTextRow(String title, List<ResultRow> rows, Function<ResultRow, String> text) {
    if (!rows.stream().map(text).allMatch(String::isEmpty)) {
      html.row(TextTable.row(title, rows, text), "class", "text");
    }
  }

  private void appendMetricRow(
      String title, String explanation, List<ResultRow> rows, Metric metric) {
    html.open("tr").open("th", "scope", "row").text(title);
    if (!explanation.isEmpty()) {
      html.textElement("span", explanation, "class", "meaning");
    }
    html.close();
    List<ResultRow> winners = new MetricRanking(results, rows, metric).winners();
    rows.forEach(row -> appendCell(row, metric, winners.contains(row)));
    html.closeLine();
  }

  private void appendCell(ResultRow row, Metric metric, boolean best) {
    ResultRow.Statistics value = row.figures().get(metric.key());
    if (value == null) {
      html.open("td").textElement("span", "–", "aria-hidden", "true");
      html.textElement("span", "does not apply", "class", "hidden").close();
      return;
    }
    html.open(
        "td",
        "class",
        best ? "best" : "value",
        "data-point",
        row.point(),
        "data-contender",
        row.contender(),
        "data-figure",
        metric.key());
    MeanEstimate estimate = metric.estimate(value);
    html.text(estimate.formatMean(metric.unit()));
    if (!estimate.formatInterval().isEmpty()) {
      html.textElement("span", estimate.formatInterval(), "class", "range");
    }
    html.close();
  }
}
