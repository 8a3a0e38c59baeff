// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import static io.quorate.bench.report.Metric.round;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.bench.TextTable;
import io.quorate.bench.compare.BurstResult;
import io.quorate.bench.compare.RunResult;
import java.util.ArrayList;
import java.util.List;

/** Stores and renders the results of {@code --overload}. */
final class OverloadSection {
  private static final double OFFERED_FRACTION_MIN = 0.9;

  private OverloadSection() {}

  static void write(ObjectNode run, RunResult measured) {
    double capacity = measured.calls().perSecond();
    for (BurstResult burst : measured.bursts()) {
      ObjectNode node = run.withArrayProperty("bursts").addObject();
      node.put("multiple", round(burst.multiple()));
      node.put("offered", round(burst.offeredPerSecond() / capacity));
      node.put("successful", round(burst.successfulPerSecond() / capacity));
      node.put("refused", burst.refused());
      node.put("unknown", burst.unknown());
      if (burst.latencies().getTotalCount() > 0) {
        node.put("p50Millis", round(burst.latencies().getValueAtPercentile(50) / 1e6));
        node.put("p99Millis", round(burst.latencies().getValueAtPercentile(99) / 1e6));
      }
      burst.recoverySeconds().ifPresent(seconds -> node.put("recoverySeconds", round(seconds)));
    }
  }

  static boolean isPresent(JsonNode root) {
    return root.get("runs").valueStream().anyMatch(run -> run.has("bursts"));
  }

  static String text(JsonNode root) {
    return isPresent(root)
        ? "\nOverload\n"
            + String.join("\n", TextTable.align(rows(root)))
            + "\n"
            + String.join("\n", notes(root))
            + "\n"
        : "";
  }

  static String html(JsonNode root) {
    if (!isPresent(root)) {
      return "";
    }
    HtmlBuilder html = new HtmlBuilder().open("section", "id", "overload");
    html.textElement("h2", "Overload").open("div", "class", "pair");
    HtmlReport.appendPlot(
        html,
        "offered-successes",
        "Successes by offered load",
        "A group that handles overload stays near 1.");
    HtmlReport.appendPlot(
        html,
        "offered-latency",
        "Latency by offered load",
        "p99 of the successful commands, including the time in queues.");
    html.close().table(rows(root)).textElement("p", String.join(" ", notes(root)), "class", "note");
    return html.closeLine().toString();
  }

  private static List<List<String>> rows(JsonNode root) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(
        List.of(
            "capacity",
            "target",
            "offered",
            "successful",
            "refused",
            "unknown",
            "p50 ms",
            "p99 ms",
            "recovery"));
    for (JsonNode run : root.get("runs")) {
      for (JsonNode burst : run.path("bursts")) {
        List<String> row = new ArrayList<>();
        row.add(
            run.get("contender").asText()
                + " "
                + ReportNumberFormatter.formatNumber(
                    ReportNumberFormatter.round(run.at("/figures/perSecond").doubleValue()))
                + "/s");
        for (String key :
            List.of(
                "multiple",
                "offered",
                "successful",
                "refused",
                "unknown",
                "p50Millis",
                "p99Millis")) {
          row.add(burst.has(key) ? ReportNumberFormatter.withUnit(burst.get(key), "") : "-");
        }
        row.add(
            burst.has("recoverySeconds")
                ? ReportNumberFormatter.withUnit(burst.get("recoverySeconds"), "s")
                : "over 60 s");
        rows.add(row);
      }
    }
    return rows;
  }

  private static List<String> notes(JsonNode root) {
    List<String> notes = new ArrayList<>();
    notes.add("Target, offered and successful commands are multiples of the capacity.");
    notes.add("Recovery is the time after the burst until latency is normal at half the capacity.");
    List<JsonNode> bursts =
        root.get("runs").valueStream().flatMap(run -> run.path("bursts").valueStream()).toList();
    if (bursts.stream()
        .anyMatch(burst ->
            burst.get("offered").asDouble()
                < OFFERED_FRACTION_MIN * burst.get("multiple").asDouble())) {
      notes.add(
          "Warning: the load generator missed a target. Lower the capacity with --apply-time.");
    }
    if (bursts.stream().anyMatch(burst -> burst.get("successful").asDouble() > 1.25)) {
      notes.add(
          "Warning: the capacity was underestimated. Increase --clients, --duration or"
              + " --apply-time.");
    }
    return notes;
  }
}
