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
  void summary() {
    String point = WinnerSelector.peakPoint(root.get("table"));
    List<JsonNode> rows = RunAggregator.rowsAt(root, point);
    html.open("div", "id", "summary");
    openTable("Summary" + ReportNumberFormatter.atPoint(root, point), rows);
    for (Metric metric : Metric.summary(root)) {
      metricRow(metric.title(), "", rows, metric);
    }
    html.open("tr").leaf("th", "history check", "scope", "row");
    for (JsonNode row : rows) {
      boolean good = row.at("/history/good").booleanValue();
      html.leaf("td", good ? "passed" : "FAILED", "class", good ? "passed" : "bad");
    }
    html.end();
    closeTable();
    html.open("ul", "class", "recommendation");
    RecommendationGenerator.of(root).forEach(sentence -> html.leaf("li", sentence));
    html.end();
    Stream.concat(ReportNotes.warnings(root).stream(), RunWarnings.sentences(root).stream())
        .forEach(warning -> html.leaf("p", warning, "class", "caution"));
    html.leaf("p", ReportNotes.history(root), "class", "note").end();
  }

  /**
   * Renders all metrics. For a parameter sweep, renders an overview followed by a collapsed table
   * for each parameter value.
   */
  void all() {
    if (!root.has("sweep")) {
      allAt("");
      return;
    }
    List<String> points = root.at("/sweep/points").valueStream().map(JsonNode::asText).toList();
    openTable(
        "By " + root.at("/sweep/option").textValue(),
        RunAggregator.rowsAt(root, points.getFirst()));
    for (Metric metric : Metric.ofSweep(root)) {
      for (String point : points) {
        metricRow(point + ": " + metric.title(), "", RunAggregator.rowsAt(root, point), metric);
      }
    }
    closeTable();
    for (String point : points) {
      html.open("details")
          .leaf("summary", "All metrics" + ReportNumberFormatter.atPoint(root, point));
      allAt(point);
      html.end();
    }
  }

  private void allAt(String point) {
    List<JsonNode> rows = RunAggregator.rowsAt(root, point);
    openTable("All metrics" + ReportNumberFormatter.atPoint(root, point), rows);
    textRow("durability", rows, row -> row.get("durability").textValue());
    textRow(
        "settings",
        rows,
        row -> root.get("runs").get(row.get("shown").intValue()).get("settings").textValue());
    textRow(
        "warnings",
        rows,
        row ->
            row.path("remarks")
                .valueStream()
                .map(JsonNode::asText)
                .collect(Collectors.joining("; ")));
    for (Metric metric : Metric.ALL) {
      if (ComparisonTable.anyHas(rows, metric.key())) {
        metricRow(metric.title(), metric.meaning(), rows, metric);
      }
    }
    for (ComparisonTable.Line line : ComparisonTable.checks(rows)) {
      html.open("tr").leaf("th", line.title(), "scope", "row");
      for (String cell : line.cells()) {
        boolean neutral = line.title().contains("checked") || cell.equals(ComparisonTable.SKIPPED);
        String style = cell.equals("yes") || cell.equals("0") ? "yes" : "bad";
        html.leaf("td", cell, "class", neutral ? "value" : style);
      }
      html.end();
    }
    closeTable();
  }

  private void openTable(String caption, List<JsonNode> rows) {
    html.open("div", "class", "scroll", "tabindex", "0", "role", "region", "aria-label", caption);
    html.open("table").open("caption").text(caption);
    html.leaf(
            "span",
            (root.at("/options/repeat").asInt() > 1
                    ? "Mean ± 95% confidence interval."
                    : "Only one round was run, so the margin of error is unknown.")
                + " ★ best, or tied for best",
            "class",
            "range")
        .close();
    html.open("thead").open("tr").leaf("th", "", "scope", "col");
    RunAggregator.names(rows).forEach(name -> html.leaf("th", name, "scope", "col"));
    html.close().close().open("tbody");
  }

  private void closeTable() {
    html.close().close().end();
  }

  private void textRow(String title, List<JsonNode> rows, Function<JsonNode, String> text) {
    if (!rows.stream().map(text).allMatch(String::isEmpty)) {
      html.open("tr").leaf("th", title, "scope", "row");
      rows.forEach(row -> html.leaf("td", text.apply(row), "class", "text"));
      html.end();
    }
  }

  private void metricRow(String title, String explanation, List<JsonNode> rows, Metric metric) {
    html.open("tr").open("th", "scope", "row").text(title);
    if (!explanation.isEmpty()) {
      html.leaf("span", explanation, "class", "meaning");
    }
    html.close();
    List<JsonNode> winners = new Ranking(rows, metric).winners();
    rows.forEach(row -> cell(row, metric, winners.contains(row)));
    html.end();
  }

  private void cell(JsonNode row, Metric metric, boolean best) {
    JsonNode value = row.get("figures").get(metric.key());
    if (value == null) {
      html.open("td").leaf("span", "–", "aria-hidden", "true");
      html.leaf("span", "does not apply", "class", "hidden").close();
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
    html.text(ReportNumberFormatter.withUnit(value.get("mean"), metric.unit()));
    if (!ReportNumberFormatter.error(value).isEmpty()) {
      html.leaf("span", ReportNumberFormatter.error(value), "class", "range");
    }
    html.close();
  }
}
