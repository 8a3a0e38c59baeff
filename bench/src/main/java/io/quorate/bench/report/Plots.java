// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import static io.quorate.bench.StoredValues.round;
import static io.quorate.bench.report.ReportNumberFormatter.formatNumber;
import static io.quorate.bench.report.ReportNumberFormatter.withUnit;

import io.quorate.bench.compare.BurstResult;
import io.quorate.bench.compare.ThroughputTimeline;
import io.quorate.bench.report.CostCurves.Curve;
import io.quorate.bench.report.Plot.Axis;
import io.quorate.bench.report.Plot.Point;
import io.quorate.bench.report.Plot.Series;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Selects the data of each {@link Plot} in the report. */
final class Plots {
  private final Results results;

  Plots(Results results) {
    this.results = results;
  }

  Plot timeline(String point) {
    List<ResultRun> runs = medianRuns(point);
    double millis = runs.getFirst().timeline().intervalMillis();
    String fault = results.options().fault();
    var plot =
        new Plot(
            "timeline",
            "Throughput over time",
            "Measured in intervals of "
                + withUnit(millis, "ms")
                + (fault.equals("none") ? "." : ". Vertical lines mark the fault (" + fault + ").")
                + describeRound(),
            Axis.linear("seconds"),
            Axis.linear("commands/s"),
            "interval",
            runs.stream().map(Plots::withFault).toList());
    int intervals = runs.stream().mapToInt(run -> run.timeline().answers().size()).max().orElse(0);
    for (int i = 0; i < intervals; i++) {
      int interval = i;
      plot.addRow(
          formatNumber(i * millis / 1000) + "–" + withUnit((i + 1) * millis / 1000, "s"),
          runs,
          run -> rate(run.timeline(), interval));
    }
    return plot;
  }

  private static Series withFault(ResultRun run) {
    Double millis = run.timeline().faultMillis();
    return new Series(run.contender(), run.contender(), millis == null ? null : millis / 1000);
  }

  private static @Nullable Point rate(ThroughputTimeline timeline, int interval) {
    if (interval >= timeline.answers().size()) {
      return null;
    }
    double millis = timeline.intervalMillis();
    double perSecond = round(timeline.answers().get(interval) * 1000.0 / millis);
    Double fault = timeline.faultMillis();
    return new Point(
        (interval + 0.5) * millis / 1000,
        perSecond,
        formatNumber(perSecond)
            + "/s"
            + (fault != null && (int) (fault / millis) == interval ? " (fault)" : ""));
  }

  Plot latencies(String point) {
    List<ResultRun> runs = medianRuns(point);
    var plot =
        new Plot(
            "latencies",
            "Latency by percentile",
            "Includes all calls, even those made during a fault." + describeRound(),
            Axis.percentile("percentile of calls"),
            Axis.logarithmic("milliseconds"),
            "percentile",
            series(point));
    runs.stream()
        .flatMap(run -> run.latencyCurve().stream().map(List::getFirst))
        .distinct()
        .sorted()
        .forEach(percentile ->
            plot.addRow(
                percentile == 100 ? "max" : "p" + formatNumber(percentile),
                runs,
                run -> latency(run, percentile)));
    return plot;
  }

  private static @Nullable Point latency(ResultRun run, double percentile) {
    for (List<Double> pair : run.latencyCurve()) {
      if (pair.getFirst() == percentile) {
        return new Point(percentile, pair.getLast(), withUnit(pair.getLast(), "ms"));
      }
    }
    return null;
  }

  /** Plots a metric against the throughput, for each value of the swept parameter. */
  Plot byLoad(String name, String title, String caption, Metric metric) {
    Metric load = Metric.PER_SECOND.steady(results);
    List<String> contenders =
        results.table().stream()
            .filter(row -> row.has(metric))
            .map(ResultRow::contender)
            .distinct()
            .toList();
    var plot =
        new Plot(
            name,
            title,
            caption,
            Axis.logarithmic(load.title),
            Axis.logarithmic(metric.title + (metric.isLatency() ? ", ms" : "")),
            "",
            contenders.stream().map(Series::of).toList());
    for (String point : results.points()) {
      plot.addRow(
          results.sweptName() + " " + point,
          contenders,
          contender -> {
            ResultRow row = results.row(point, contender);
            return row == null || !row.has(metric) || !row.has(load)
                ? null
                : new Point(
                    row.mean(load),
                    row.mean(metric),
                    "%s at %s/s"
                        .formatted(
                            row.format(results, metric).mean(), row.format(results, load).mean()));
          });
    }
    return plot;
  }

  /** Plots a result of {@code --overload} against the load that was really offered. */
  Plot byOfferedLoad(
      String name,
      String title,
      String caption,
      Axis y,
      String unit,
      Function<BurstResult, @Nullable Double> value) {
    List<ResultRun> runs = medianRuns("");
    var plot =
        new Plot(
            name,
            title,
            caption + describeRound(),
            Axis.linear("offered / capacity"),
            y,
            "",
            series(""));
    runs.stream()
        .flatMap(run -> run.bursts().stream().map(BurstResult::multiple))
        .distinct()
        .sorted()
        .forEach(target ->
            plot.addRow(
                "target " + formatNumber(target) + "×",
                runs,
                run -> burst(run, target, unit, value)));
    return plot;
  }

  private static @Nullable Point burst(
      ResultRun run, double target, String unit, Function<BurstResult, @Nullable Double> value) {
    for (BurstResult burst : run.bursts()) {
      Double y = value.apply(burst);
      if (burst.multiple() == target && y != null) {
        return new Point(
            burst.offered(),
            y,
            formatNumber(y) + unit + " at " + formatNumber(burst.offered()) + "×");
      }
    }
    return null;
  }

  Plot monthlyCost() {
    CostCurves costs = results.costs();
    List<Curve> curves = costs.perMonth();
    var plot =
        new Plot(
            "months",
            "Monthly cost by load",
            "Estimated from list prices; see the Costs section. A line omits the rates that the"
                + " contender did not reach. Lines overlap where costs are equal.",
            Axis.logarithmic("sustained commands/s"),
            Axis.logarithmic("dollars per month"),
            "load",
            curves.stream()
                .map(curve -> new Series(curve.contender(), curve.name(), null))
                .toList());
    int loads = curves.stream().mapToInt(curve -> curve.dollars().size()).max().orElse(0);
    for (int i = 0; i < loads; i++) {
      int index = i;
      double load = costs.perSecond().get(i);
      plot.addRow(formatNumber(load) + "/s", curves, curve -> price(curve, index, load));
    }
    return plot;
  }

  private static @Nullable Point price(Curve curve, int index, double load) {
    if (index >= curve.dollars().size()) {
      return null;
    }
    double dollars = curve.dollars().get(index);
    return new Point(load, dollars, withUnit(dollars, "$"));
  }

  private List<ResultRun> medianRuns(String point) {
    return results.rowsAt(point).stream().map(row -> results.runs().get(row.shown())).toList();
  }

  private List<Series> series(String point) {
    return results.rowsAt(point).stream().map(row -> Series.of(row.contender())).toList();
  }

  private String describeRound() {
    return results.options().repeat() > 1 ? " Shows the median round." : "";
  }
}
