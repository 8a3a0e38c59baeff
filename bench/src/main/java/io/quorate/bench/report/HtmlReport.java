// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import com.fasterxml.jackson.databind.JsonNode;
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
import org.jspecify.annotations.Nullable;

/**
 * Renders the self-contained {@code report.html}, which embeds {@code results.json}. This class
 * generates the text and tables, and the page's script draws the plots.
 */
final class HtmlReport {
  private static final String CHARTS = "/META-INF/resources/webjars/chart.js/";
  private static final Pattern PLACEHOLDER = Pattern.compile("\\{\\{(\\w+)}}");

  private final JsonNode root;
  private final JsonNode table;
  private final List<String> contenders;

  private HtmlReport(JsonNode root) {
    this.root = root;
    this.table = root.get("table");
    this.contenders = new ArrayList<>();
    for (JsonNode row : table) {
      if (!contenders.contains(name(row))) {
        contenders.add(name(row));
      }
    }
  }

  /**
   * Renders the page.
   *
   * @param root the content of {@code results.json}
   * @param baselineChanges the changes since a baseline, or null if there is none
   */
  static String of(JsonNode root, @Nullable BaselineComparison baselineChanges) {
    try {
      HtmlReport page = new HtmlReport(root);
      Map<String, String> parts = new LinkedHashMap<>();
      page.words(parts, baselineChanges);
      parts.put("style", text("page.css"));
      // Escape "<" in JSON strings, so that it cannot close the script element.
      parts.put("results", ResultsJson.write(root).replace("<", "\\u003c"));
      parts.put("library", charts());
      parts.put("script", text("page.js"));
      return PLACEHOLDER
          .matcher(text("page.html"))
          .replaceAll(match -> Matcher.quoteReplacement(parts.getOrDefault(match.group(1), "")));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the report template", e);
    }
  }

  private void words(Map<String, String> parts, @Nullable BaselineComparison baselineChanges)
      throws IOException {
    String names = ReportNumberFormatter.list(contenders);
    parts.put("title", HtmlBuilder.escaped("Quorate: " + names + " compared"));
    parts.put(
        "heading",
        HtmlBuilder.escaped(names + (contenders.size() > 1 ? " compared" : " benchmark")));
    parts.put("lead", HtmlBuilder.escaped(lead()));
    parts.put("navigation", navigation(baselineChanges));
    parts.put("banner", banner(baselineChanges));
    parts.put("findings", findings());
    parts.put("against", baselineChanges == null ? "" : BaselineSection.of(baselineChanges));
    parts.put("plots", plots());
    HtmlBuilder tables = new HtmlBuilder();
    new MetricTables(root, tables).all();
    parts.put("tables", tables.toString());
    parts.put("costs", costs());
    parts.put("setting", SetupSection.of(root));
    parts.put("footer", footer());
  }

  /** Summarizes the benchmark setup for the report's introduction. */
  private String lead() {
    JsonNode options = root.get("options");
    List<String> parts = new ArrayList<>();
    if (options.has("replicas")) {
      parts.add(options.get("replicas") + " replicas");
    }
    if (options.has("clients")) {
      parts.add(options.get("clients") + " clients");
    }
    if (options.get("ratePerSecond").intValue() > 0) {
      parts.add(
          ReportNumberFormatter.number(options.get("ratePerSecond").longValue())
              + " calls per second");
    }
    if (options.has("payloadBytes")) {
      parts.add(
          ReportNumberFormatter.number(options.get("payloadBytes").longValue()) + "-byte commands");
    }
    if (options.get("readPercent").intValue() > 0) {
      parts.add(options.get("readPercent") + "% reads");
    }

    parts.add("fault: " + options.get("fault").textValue());
    JsonNode sweep = root.get("sweep");
    String swept = "";
    if (sweep != null) {
      List<String> points = new ArrayList<>();
      sweep.get("points").forEach(point -> points.add(point.textValue()));
      swept =
          " Sweep: "
              + sweep.get("option").textValue()
              + " "
              + ReportNumberFormatter.list(points)
              + ".";
    }
    int repeat = options.get("repeat").intValue();
    return "%s.%s %s of %s s, %s."
        .formatted(
            String.join(", ", parts),
            swept,
            repeat == 1 ? "One round" : repeat + " rounds",
            options.get("durationSeconds"),
            root.get("made").textValue().replace("T", " ").replace("Z", " UTC"));
  }

  private static String navigation(@Nullable BaselineComparison baselineChanges) {
    HtmlBuilder html = new HtmlBuilder();
    html.leaf("a", "Findings", "href", "#findings");
    if (baselineChanges != null) {
      html.leaf("a", "Changes", "href", "#against");
    }

    html.leaf("a", "All metrics", "href", "#figures");
    html.leaf("a", "Costs", "href", "#costs");
    html.leaf("a", "Setup", "href", "#setting");
    return html.toString();
  }

  /** Renders a red banner for failures, or nothing if all checks passed. */
  private String banner(@Nullable BaselineComparison baselineChanges) {
    List<String> wrong = new ArrayList<>();
    for (JsonNode finding : root.get("findings")) {
      if (finding.get("need").textValue().equals(WinnerSelector.Goal.CORRECTNESS.need)) {
        wrong.add(finding.get("text").textValue());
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
    html.leaf("h2", "This comparison failed").open("ul");
    wrong.forEach(text -> html.leaf("li", text));
    return html.close().close().toString();
  }

  private String findings() {
    HtmlBuilder html = new HtmlBuilder();
    html.open("ul", "class", "needs");
    for (JsonNode finding : root.get("findings")) {
      List<String> best = new ArrayList<>();
      finding.get("contenders").forEach(each -> best.add(each.textValue()));
      boolean wrong = finding.get("need").textValue().equals(WinnerSelector.Goal.CORRECTNESS.need);
      html.open("li", "class", wrong ? "wrong" : "need");
      html.leaf("h3", finding.get("title").textValue());
      html.open("p", "class", "answer");
      boolean more = best.size() > 1 && finding.get("tie").booleanValue();
      html.text(more ? ReportNumberFormatter.choice(best) : ReportNumberFormatter.list(best))
          .close();
      html.leaf("p", finding.get("text").textValue());
      if (finding.has("caution")) {
        html.leaf("p", finding.get("caution").textValue(), "class", "caution");
      }
      html.end();
    }
    html.end().leaf("h2", "Notes").open("ul", "class", "notes");
    root.get("notes").forEach(note -> html.leaf("li", note.textValue()));
    return html.close().toString();
  }

  private String plots() {
    HtmlBuilder html = new HtmlBuilder();
    boolean swept = root.has("sweep");
    if (swept) {
      choice(html);
    }
    String medianRun = root.at("/options/repeat").intValue() > 1 ? " Shows the median round." : "";
    html.open("div", "class", "plots");
    new MetricTables(root, html).summary();
    plot(
        html,
        "timeline",
        "Throughput over time",
        "Throughput is measured in 100 ms intervals." + fault() + medianRun);
    plot(
        html,
        "latencies",
        "Latency by percentile",
        "Includes all calls, even those made during a fault." + medianRun);
    if (swept) {
      plot(
          html,
          "load-latency",
          "Latency by load",
          "p99 latency and throughput for each value of the swept parameter. Points"
              + " toward the lower right are better.");
      plot(
          html,
          "load-cost",
          "Cost by load",
          "Cost in dollars per million commands, assuming that the measured throughput is"
              + " sustained.");
    }
    if (!root.at("/costs/perMonth").isEmpty()) {
      plot(
          html,
          "months",
          "Monthly cost by load",
          "Estimated from list prices; see the Costs section. Lines overlap where costs"
              + " are equal.");
    }
    html.end();
    if (!swept) {
      html.open("p", "class", "note").text("To plot latency and cost by load, run ");
      html.leaf("code", "./quorate compare --sweep clients=1,16,64,256").text(".").end();
    }
    return html.toString();
  }

  private String fault() {
    String fault = root.at("/options/fault").textValue();
    return fault.equals("none") ? "" : " Dashed lines mark the fault (%s).".formatted(fault);
  }

  /** Renders the control that selects which value of the swept parameter is plotted. */
  private void choice(HtmlBuilder html) {
    JsonNode sweep = root.get("sweep");
    String peakPoint = WinnerSelector.peakPoint(table);
    html.open("p", "class", "choice").open("label", "for", "point");
    html.text("Throughput and percentiles at " + sweep.get("option").textValue() + " ").close();
    html.open("select", "id", "point");
    for (JsonNode point : sweep.get("points")) {
      if (point.textValue().equals(peakPoint)) {
        html.leaf("option", point.textValue(), "selected", "selected");
      } else {
        html.leaf("option", point.textValue());
      }
    }
    html.close().end();
  }

  private static void plot(HtmlBuilder html, String id, String title, String caption) {
    html.open("figure");
    html.leaf("h3", title).leaf("figcaption", caption);
    html.open("div", "class", "plot");
    html.leaf("canvas", "", "id", id, "role", "img", "aria-label", title + ". " + caption);
    html.close().open("details").leaf("summary", "Show as table");
    html.open("div", "class", "scroll", "id", id + "-figures", "tabindex", "0").close();
    html.close().end();
  }

  private String costs() {
    HtmlBuilder html = new HtmlBuilder();
    JsonNode costs = root.get("costs");
    if (!costs.get("crossovers").isEmpty()) {
      html.open("ul");
      costs.get("crossovers").forEach(each -> html.leaf("li", each.get("text").textValue()));
      html.end();
    }
    html.leaf("h3", "Assumptions").open("ul");
    costs.get("assumptions").forEach(each -> html.leaf("li", each.textValue()));
    return html.close().toString();
  }

  private static String footer() throws IOException {
    HtmlBuilder html = new HtmlBuilder();
    html.open("p").text("This page embeds ").leaf("code", "results.json");
    html.text(" in the element ").leaf("code", "results").text(". Generated by ");
    html.leaf("code", "./quorate compare").text(".").close();
    html.open("details").leaf("summary", "Plots: Chart.js " + chartsVersion() + ", MIT licence");
    html.leaf("pre", text(CHARTS + chartsVersion() + "/LICENSE.md"));
    return html.close().toString();
  }

  /**
   * Returns the chart library without its source map URL, which browser tools would try to fetch.
   */
  private static String charts() throws IOException {
    return text(CHARTS + chartsVersion() + "/dist/chart.umd.min.js")
        .replaceAll("(?m)^//# sourceMappingURL=.*$", "");
  }

  private static String chartsVersion() throws IOException {
    Properties properties = new Properties();
    properties.load(
        new StringReader(text("/META-INF/maven/org.webjars.npm/chart.js/pom.properties")));
    return properties.getProperty("version");
  }

  private static String text(String name) throws IOException {
    try (InputStream in = HtmlReport.class.getResourceAsStream(name)) {
      if (in == null) {
        throw new IOException("missing resource " + name);
      }
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private static String name(JsonNode row) {
    return row.get("contender").textValue();
  }
}
