// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import static io.quorate.bench.report.ReportNumberFormatter.formatNumber;
import static io.quorate.bench.report.ReportNumberFormatter.withUnit;

import io.quorate.bench.TextTable;
import io.quorate.bench.compare.BurstResult;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Renders the results of {@code --overload}. */
final class OverloadSection {
  private static final double OFFERED_FRACTION_MIN = 0.9;

  private OverloadSection() {}

  static boolean isPresent(Results results) {
    return results.runs().stream().anyMatch(run -> !run.bursts().isEmpty());
  }

  static String text(Results results) {
    return isPresent(results)
        ? "\nOverload\n"
            + String.join("\n", TextTable.align(table(results).texts()))
            + "\n"
            + String.join("\n", notes(results))
            + "\n"
        : "";
  }

  static String html(Results results) {
    if (!isPresent(results)) {
      return "";
    }
    HtmlBuilder html = new HtmlBuilder().open("section", "id", "overload");
    html.textElement("h2", "Overload").open("div", "class", "pair");
    var plots = new Plots(results);
    Plot successes =
        plots.byOfferedLoad(
            "offered-successes",
            "Successes by offered load",
            "A group that handles overload stays near 1.",
            Plot.Axis.linear("successful / capacity"),
            "×",
            BurstResult::successful);
    Plot latency =
        plots.byOfferedLoad(
            "offered-latency",
            "Latency by offered load",
            "p99 of the successful commands, including the time in queues.",
            Plot.Axis.logarithmic("latency p99, ms"),
            " ms",
            BurstResult::p99Millis);
    html.raw(successes.html()).raw(latency.html());
    html.close()
        .raw(table(results).html("", ""))
        .textElement("p", String.join(" ", notes(results)), "class", "note");
    return html.closeLine().toString();
  }

  private static ReportTable table(Results results) {
    var table =
        new ReportTable(
            "capacity",
            List.of(
                "target",
                "offered",
                "successful",
                "refused",
                "unknown",
                "p50 ms",
                "p99 ms",
                "recovery"));
    for (ResultRun run : results.runs()) {
      String capacity = formatNumber(ReportNumberFormatter.round(run.figure(Metric.PER_SECOND)));
      for (BurstResult burst : run.bursts()) {
        Double recovery = burst.recoverySeconds();
        List<String> cells =
            List.of(
                formatNumber(burst.multiple()),
                formatNumber(burst.offered()),
                formatNumber(burst.successful()),
                formatNumber(burst.refused()),
                formatNumber(burst.unknown()),
                formatMillis(burst.p50Millis()),
                formatMillis(burst.p99Millis()),
                recovery == null ? "over 60 s" : withUnit(recovery, "s"));
        table.addValues(run.contender() + " " + capacity + "/s", cells, cell -> cell);
      }
    }
    return table;
  }

  private static List<String> notes(Results results) {
    List<String> notes = new ArrayList<>();
    notes.add("Target, offered and successful commands are multiples of the capacity.");
    notes.add("Recovery is the time after the burst until latency is normal at half the capacity.");
    List<BurstResult> bursts =
        results.runs().stream().flatMap(run -> run.bursts().stream()).toList();
    if (bursts.stream()
        .anyMatch(burst -> burst.offered() < OFFERED_FRACTION_MIN * burst.multiple())) {
      notes.add(
          "Warning: the load generator missed a target. Lower the capacity with --apply-time.");
    }
    if (bursts.stream().anyMatch(burst -> burst.successful() > 1.25)) {
      notes.add(
          "Warning: the capacity was underestimated. Increase --clients, --duration or"
              + " --apply-time.");
    }
    return notes;
  }

  private static String formatMillis(@Nullable Double millis) {
    return millis == null ? "-" : formatNumber(millis);
  }
}
