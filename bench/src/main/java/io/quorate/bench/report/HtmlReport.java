// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Renders the self-contained {@code report.html}, which embeds {@code results.json}. This class
 * generates the text and tables, and the page's script draws each {@link Plot} from its table.
 */
final class HtmlReport {
  private static final String CHARTS = "/META-INF/resources/webjars/chart.js/";
  private static final Pattern PLACEHOLDER = Pattern.compile("\\{\\{(\\w+)}}");

  private final Results results;
  private final List<String> contenders;

  private HtmlReport(Results results) {
    this.results = results;
    this.contenders = ResultRow.names(results.table()).stream().distinct().toList();
  }

  /**
   * Renders the page.
   *
   * @param results the content of {@code results.json}
   * @param baselineChanges the changes since a baseline, or null if there is none
   */
  static String render(Results results, @Nullable BaselineComparison baselineChanges) {
    try {
      HtmlReport page = new HtmlReport(results);
      Map<String, String> parts = new LinkedHashMap<>();
      page.addTextSections(parts, baselineChanges);
      parts.put("style", readResource("page.css"));
      // Escape "<" in JSON strings, so that it cannot close the script element.
      parts.put("results", ResultsJson.write(results).replace("<", "\\u003c"));
      parts.put("library", loadChartLibrary());
      parts.put("script", readResource("page.js"));
      return PLACEHOLDER
          .matcher(readResource("page.html"))
          .replaceAll(match -> Matcher.quoteReplacement(parts.getOrDefault(match.group(1), "")));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the report template", e);
    }
  }

  private void addTextSections(
      Map<String, String> parts, @Nullable BaselineComparison baselineChanges) throws IOException {
    String names = ReportNumberFormatter.joinWithAnd(contenders);
    parts.put("title", HtmlBuilder.escape("Quorate: " + names + " compared"));
    parts.put(
        "heading",
        HtmlBuilder.escape(names + (contenders.size() > 1 ? " compared" : " benchmark")));
    parts.put("lead", HtmlBuilder.escape(renderIntroduction()));
    parts.put("faultsLink", results.faults().isEmpty() ? "" : "<a href=\"#faults\">Faults</a>");
    parts.put("changesLink", baselineChanges == null ? "" : "<a href=\"#against\">Changes</a>");
    parts.put("banner", renderBanner(baselineChanges));
    parts.put("recommendation", renderRecommendation());
    parts.put("summary", renderSummary());
    parts.put("findings", renderFindings());
    parts.put("against", baselineChanges == null ? "" : baselineChanges.html());
    parts.put("plots", renderPlots());
    parts.put("overload", OverloadSection.html(results));
    parts.put("faults", results.faults().map(FaultMatrixSection::html).orElse(""));
    parts.put("tables", renderTables());
    parts.put("costs", renderCosts());
    parts.put("setting", SetupSectionRenderer.render(results));
    parts.put("charts", HtmlBuilder.escape(chartsVersion()));
    parts.put(
        "licence", HtmlBuilder.escape(readResource(CHARTS + chartsVersion() + "/LICENSE.md")));
  }

  /** Summarizes the benchmark setup for the report's introduction. */
  private String renderIntroduction() {
    ResultOptions options = results.options();
    List<String> parts = new ArrayList<>();
    if (options.replicas() != null) {
      parts.add(options.replicas() + " replicas");
    }
    if (options.clients() != null) {
      parts.add(options.clients() + " callers");
    }
    if (options.ratePerSecond() > 0) {
      parts.add(ReportNumberFormatter.formatNumber(options.ratePerSecond()) + " calls per second");
    }
    if (options.payloadBytes() != null) {
      parts.add(ReportNumberFormatter.formatNumber(options.payloadBytes()) + "-byte commands");
    }
    if (options.readPercent() > 0) {
      parts.add(options.readPercent() + "% reads");
    }

    parts.add("fault: " + options.fault());
    String swept =
        results.isSweep()
            ? " Sweep: %s %s."
                .formatted(results.sweptName(), ReportNumberFormatter.joinWithAnd(results.points()))
            : "";
    int repeat = options.repeat();
    return "%s.%s %s of %s s, %s."
        .formatted(
            String.join(", ", parts),
            swept,
            repeat == 1 ? "One round" : repeat + " rounds",
            ReportNumberFormatter.formatNumber(options.durationSeconds()),
            results.made().replace("T", " ").replace("Z", " UTC"));
  }

  /** Renders a red banner for failures, or nothing if all checks passed. */
  private String renderBanner(@Nullable BaselineComparison baselineChanges) {
    List<String> wrong = new ArrayList<>();
    for (WinnerSelector.Finding finding : results.findings()) {
      if (finding.need().equals(WinnerSelector.Goal.CORRECTNESS.id)) {
        wrong.add(finding.text());
      }
    }
    if (baselineChanges != null) {
      wrong.addAll(baselineChanges.regressions());
    }
    HtmlBuilder html = new HtmlBuilder();
    if (wrong.isEmpty()) {
      return "";
    }
    html.open("section", "class", "banner", "role", "alert");
    html.textElement("h2", "This comparison failed");
    return html.list(wrong).close().toString();
  }

  private String renderFindings() {
    HtmlBuilder html = new HtmlBuilder();
    html.open("ul", "class", "needs");
    for (WinnerSelector.Finding finding : results.findings()) {
      List<String> best = finding.contenders();
      boolean wrong = finding.need().equals(WinnerSelector.Goal.CORRECTNESS.id);
      html.open("li", "class", wrong ? "wrong" : "need");
      html.textElement("h3", finding.title());
      html.open("p", "class", "answer");
      boolean more = best.size() > 1 && finding.tie();
      html.text(
              more
                  ? ReportNumberFormatter.joinWithOr(best)
                  : ReportNumberFormatter.joinWithAnd(best))
          .close();
      html.textElement("p", finding.text());
      if (!finding.caution().isEmpty()) {
        html.textElement("p", finding.caution(), "class", "caution");
      }
      html.closeLine();
    }
    html.closeLine().textElement("h2", "Notes");
    return html.list(results.notes(), "class", "notes").toString();
  }

  private String renderRecommendation() {
    List<String> sentences = RecommendationGenerator.generate(results);
    if (sentences.isEmpty()) {
      return "";
    }
    HtmlBuilder html = new HtmlBuilder().open("section", "id", "recommendation");
    return html.textElement("h2", "Recommendation").list(sentences).closeLine().toString();
  }

  /** Renders the main metrics and any warnings. */
  private String renderSummary() {
    String point = WinnerSelector.peakPoint(results.table());
    HtmlBuilder html = new HtmlBuilder();
    html.raw(
        renderTable("Summary" + results.atPoint(point), ComparisonTable.summary(results, point)));
    Stream.concat(ReportNotes.warnings(results).stream(), RunWarnings.formatAll(results).stream())
        .forEach(warning -> html.textElement("p", warning, "class", "caution"));
    return html.textElement("p", ReportNotes.describeHistoryCheck(results), "class", "note")
        .toString();
  }

  /** Renders all metrics. A sweep gets an overview, and a collapsed table for each value. */
  private String renderTables() {
    if (!results.isSweep()) {
      return renderTable("All metrics", ComparisonTable.allMetrics(results, "", true));
    }
    HtmlBuilder html = new HtmlBuilder();
    html.raw(renderTable("By " + results.sweptName(), ComparisonTable.sweep(results)));
    for (String point : results.points()) {
      String caption = "All metrics" + results.atPoint(point);
      html.open("details").textElement("summary", caption);
      html.raw(renderTable(caption, ComparisonTable.allMetrics(results, point, true))).closeLine();
    }
    return html.toString();
  }

  private String renderTable(String caption, ReportTable table) {
    return table.html(
        caption, ComparisonTable.describeError(results) + " ★ best, or tied for best");
  }

  private String renderPlots() {
    HtmlBuilder html = new HtmlBuilder();
    boolean swept = results.isSweep();
    if (swept) {
      appendSweepSelector(html);
    }
    var plots = new Plots(results);
    html.open("div", "class", "plots");
    for (String point : results.points()) {
      if (!results.rowsAt(point).isEmpty()) {
        html.open("div", "class", "point", "data-point", point);
        html.raw(plots.timeline(point).html()).raw(plots.latencies(point).html()).closeLine();
      }
    }
    if (swept) {
      String caption =
          "p99 latency and throughput for each value of the swept parameter. Points toward the"
              + " lower right are better.";
      Metric p99 = Metric.P99.steady(results);
      html.raw(plots.byLoad("load-latency", "Latency by load", caption, p99).html());
    }
    if (swept && results.has(Metric.COST)) {
      String caption =
          "Cost in dollars per million commands, assuming that the measured throughput is"
              + " sustained.";
      html.raw(plots.byLoad("load-cost", "Cost by load", caption, Metric.COST).html());
    }
    if (results.costs().perMonth().stream().anyMatch(curve -> !curve.dollars().isEmpty())) {
      html.raw(plots.monthlyCost().html());
    }
    html.closeLine();
    if (!swept) {
      html.open("p", "class", "note").text("To plot latency and cost by load, run ");
      html.textElement("code", "./quorate compare --sweep clients=1,16,64,256")
          .text(".")
          .closeLine();
    }
    return html.toString();
  }

  /** Renders the control that selects which value of the swept parameter is plotted. */
  private void appendSweepSelector(HtmlBuilder html) {

    String peakPoint = WinnerSelector.peakPoint(results.table());
    html.open("p", "class", "choice").open("label", "for", "point");
    html.text("Throughput and percentiles at " + results.sweptName() + " ").close();
    html.open("select", "id", "point");
    for (String point : results.points()) {
      if (point.equals(peakPoint)) {
        html.textElement("option", point, "value", point, "selected", "selected");
      } else {
        html.textElement("option", point, "value", point);
      }
    }
    html.close().closeLine();
  }

  private String renderCosts() {
    HtmlBuilder html = new HtmlBuilder();
    CostCurves costs = results.costs();
    if (!costs.crossovers().isEmpty()) {
      html.list(costs.crossovers().stream().map(CostCurves.Crossover::text).toList());
    }
    return html.textElement("h3", "Assumptions").list(costs.assumptions()).toString();
  }

  /**
   * Returns the chart library without its source map URL, which browser tools would try to fetch.
   */
  private static String loadChartLibrary() throws IOException {
    return readResource(CHARTS + chartsVersion() + "/dist/chart.umd.min.js")
        .replaceAll("(?m)^//# sourceMappingURL=.*$", "");
  }

  private static String chartsVersion() throws IOException {
    Properties properties = new Properties();
    properties.load(
        new StringReader(readResource("/META-INF/maven/org.webjars.npm/chart.js/pom.properties")));
    return properties.getProperty("version");
  }

  private static String readResource(String name) throws IOException {
    try (InputStream in = HtmlReport.class.getResourceAsStream(name)) {
      if (in == null) {
        throw new IOException("missing resource " + name);
      }
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
