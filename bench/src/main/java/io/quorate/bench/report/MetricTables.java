// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Renders the tables of the HTML report, with a column per contender. */
final class MetricTables {
  private final JsonNode root;
  private final HtmlBuilder html;

  MetricTables(JsonNode root, HtmlBuilder html) {
    this.root = root;
    this.html = html;
  }

  /** Renders the main metrics, the recommendation and any warnings. */
  void renderSummary() {
    String point = WinnerSelector.peakPoint(root.get("table"));
    List<JsonNode> rows = RunAggregator.rowsAt(root, point);
    html.open("div", "id", "summary");
    openTable("Summary" + ReportNumberFormatter.atPoint(root, point), rows);
    ComparisonTable.ratios(rows).ifPresent(this::appendLine);
    for (Metric metric : Metric.summary(root)) {
      appendMetricRow(metric.title(), "", rows, metric);
    }
    appendLine(ComparisonTable.tolerance(root, rows));
    html.open("tr").textElement("th", "history check", "scope", "row");
    for (JsonNode row : rows) {
      boolean good = row.at("/history/good").booleanValue();
      if (RunAggregator.isReference(row)) {
        html.textElement("td", ComparisonTable.SKIPPED);
      } else {
        html.textElement("td", good ? "passed" : "FAILED", "class", good ? "passed" : "bad");
      }
    }
    html.closeLine();
    closeTable();
    html.open("ul", "class", "recommendation");
    RecommendationGenerator.generate(root).forEach(sentence -> html.textElement("li", sentence));
    html.closeLine();
    Stream.concat(ReportNotes.warnings(root).stream(), RunWarnings.formatAll(root).stream())
        .forEach(warning -> html.textElement("p", warning, "class", "caution"));
    html.textElement("p", ReportNotes.describeHistoryCheck(root), "class", "note").closeLine();
  }

  /**
   * Renders all metrics. For a parameter sweep, renders an overview followed by a collapsed table
   * for each parameter value.
   */
  void renderAll() {
    if (!root.has("sweep")) {
      renderPoint("");
      return;
    }
    List<String> points = root.at("/sweep/points").valueStream().map(JsonNode::asText).toList();
    openTable(
        "By " + ReportNumberFormatter.sweptName(root),
        RunAggregator.rowsAt(root, points.getFirst()));
    for (Metric metric : Metric.ofSweep(root)) {
      for (String point : points) {
        appendMetricRow(
            point + ": " + metric.title(), "", RunAggregator.rowsAt(root, point), metric);
      }
    }
    closeTable();
    for (String point : points) {
      html.open("details")
          .textElement("summary", "All metrics" + ReportNumberFormatter.atPoint(root, point));
      renderPoint(point);
      html.closeLine();
    }
  }

  private void renderPoint(String point) {
    List<JsonNode> rows = RunAggregator.rowsAt(root, point);
    openTable("All metrics" + ReportNumberFormatter.atPoint(root, point), rows);
    appendTextRow("durability", rows, row -> row.get("durability").textValue());
    appendTextRow(
        "settings",
        rows,
        row -> root.get("runs").get(row.get("shown").intValue()).get("settings").textValue());
    appendTextRow(
        "warnings",
        rows,
        row ->
            row.path("remarks")
                .valueStream()
                .map(JsonNode::asText)
                .collect(Collectors.joining("; ")));
    ComparisonTable.ratios(rows).ifPresent(this::appendLine);
    for (Metric metric : Metric.ALL) {
      if (ComparisonTable.anyHas(rows, metric.key())) {
        appendMetricRow(metric.title(), metric.meaning(), rows, metric);
      }
    }
    for (ComparisonTable.Line line : ComparisonTable.historyCheckRows(rows)) {
      html.open("tr").textElement("th", line.title(), "scope", "row");
      for (String cell : line.cells()) {
        boolean neutral = line.title().contains("checked") || cell.equals(ComparisonTable.SKIPPED);
        String style = cell.equals("yes") || cell.equals("0") ? "yes" : "bad";
        html.textElement("td", cell, "class", neutral ? "value" : style);
      }
      html.closeLine();
    }
    closeTable();
  }

  private void openTable(String caption, List<JsonNode> rows) {
    html.open("div", "class", "scroll", "tabindex", "0", "role", "region", "aria-label", caption);
    html.open("table").open("caption").text(caption);
    html.textElement(
            "span",
            ComparisonTable.describeError(root) + " ★ best, or tied for best",
            "class",
            "range")
        .close();
    html.open("thead").open("tr").textElement("th", "", "scope", "col");
    RunAggregator.names(rows).forEach(name -> html.textElement("th", name, "scope", "col"));
    html.close().close().open("tbody");
  }

  private void closeTable() {
    html.close().close().closeLine();
  }

  private void appendLine(ComparisonTable.Line line) {
    html.open("tr").textElement("th", line.title(), "scope", "row");
    line.cells().forEach(cell -> html.textElement("td", cell, "class", "wraps"));
    html.closeLine();
  }

  private void appendTextRow(String title, List<JsonNode> rows, Function<JsonNode, String> text) {
    if (!rows.stream().map(text).allMatch(String::isEmpty)) {
      html.open("tr").textElement("th", title, "scope", "row");
      rows.forEach(row -> html.textElement("td", text.apply(row), "class", "text"));
      html.closeLine();
    }
  }

  private void appendMetricRow(
      String title, String explanation, List<JsonNode> rows, Metric metric) {
    html.open("tr").open("th", "scope", "row").text(title);
    if (!explanation.isEmpty()) {
      html.textElement("span", explanation, "class", "meaning");
    }
    html.close();
    List<JsonNode> winners = new MetricRanking(root, rows, metric).winners();
    rows.forEach(row -> appendCell(row, metric, winners.contains(row)));
    html.closeLine();
  }

  private void appendCell(JsonNode row, Metric metric, boolean best) {
    JsonNode value = row.get("figures").get(metric.key());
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
        row.get("point").textValue(),
        "data-contender",
        row.get("contender").textValue(),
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
