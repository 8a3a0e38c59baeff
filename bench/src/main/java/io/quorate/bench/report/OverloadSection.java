// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import static io.quorate.bench.report.Metric.round;
import static io.quorate.bench.report.ReportNumberFormatter.formatNumber;
import static io.quorate.bench.report.ReportNumberFormatter.withUnit;

import io.quorate.bench.TextTable;
import io.quorate.bench.compare.BurstResult;
import io.quorate.bench.report.ResultsJson.OmitNull;
import java.util.ArrayList;
import java.util.List;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** Stores and renders the results of {@code --overload}. */
final class OverloadSection {
  private static final double OFFERED_FRACTION_MIN = 0.9;

  private OverloadSection() {}

  /** One load in {@code results.json}. Rates are multiples of the capacity. */
  record Burst(
      double multiple,
      double offered,
      double successful,
      long refused,
      long unknown,
      @OmitNull @Nullable Double p50Millis,
      @OmitNull @Nullable Double p99Millis,
      @OmitNull @Nullable Double recoverySeconds) {
    static Burst of(BurstResult burst, double capacity) {
      return new Burst(
          round(burst.multiple()),
          round(burst.offeredPerSecond() / capacity),
          round(burst.successfulPerSecond() / capacity),
          burst.refused(),
          burst.unknown(),
          millisAt(burst.latencies(), 50),
          millisAt(burst.latencies(), 99),
          burst.recoverySeconds().isPresent()
              ? round(burst.recoverySeconds().getAsDouble())
              : null);
    }
  }

  private static @Nullable Double millisAt(Histogram latencies, double percentile) {
    return latencies.getTotalCount() == 0
        ? null
        : round(latencies.getValueAtPercentile(percentile) / 1e6);
  }

  static boolean isPresent(Results results) {
    return results.runs().stream().anyMatch(run -> !run.bursts().isEmpty());
  }

  static String text(Results results) {
    return isPresent(results)
        ? "\nOverload\n"
            + String.join("\n", TextTable.align(rows(results)))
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
    html.close()
        .table(rows(results))
        .textElement("p", String.join(" ", notes(results)), "class", "note");
    return html.closeLine().toString();
  }

  private static List<List<String>> rows(Results results) {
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
    for (ResultRun run : results.runs()) {
      String capacity = formatNumber(ReportNumberFormatter.round(run.figure("perSecond")));
      for (Burst burst : run.bursts()) {
        rows.add(
            List.of(
                run.contender() + " " + capacity + "/s",
                formatNumber(burst.multiple),
                formatNumber(burst.offered),
                formatNumber(burst.successful),
                formatNumber(burst.refused),
                formatNumber(burst.unknown),
                burst.p50Millis == null ? "-" : formatNumber(burst.p50Millis),
                burst.p99Millis == null ? "-" : formatNumber(burst.p99Millis),
                burst.recoverySeconds == null
                    ? "over 60 s"
                    : withUnit(burst.recoverySeconds, "s")));
      }
    }
    return rows;
  }

  private static List<String> notes(Results results) {
    List<String> notes = new ArrayList<>();
    notes.add("Target, offered and successful commands are multiples of the capacity.");
    notes.add("Recovery is the time after the burst until latency is normal at half the capacity.");
    List<Burst> bursts = results.runs().stream().flatMap(run -> run.bursts().stream()).toList();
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
}
