// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import io.quorate.bench.StoredValues.OmitEmpty;
import io.quorate.bench.StoredValues.OmitNull;
import io.quorate.bench.compare.CompareOptions;
import io.quorate.bench.compare.DiskProfile;
import io.quorate.bench.compare.ParameterSweep;
import io.quorate.bench.compare.RunResult;
import io.quorate.bench.faults.FaultMatrix;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The content of {@code results.json}. The resource {@code results.schema.json} describes each
 * field.
 */
public record Results(
    int format,
    String made,
    boolean good,
    List<WinnerSelector.Finding> findings,
    List<String> notes,
    ResultOptions options,
    @OmitNull @Nullable Sweep sweep,
    HostInfo machine,
    @OmitNull @Nullable DiskProfile disk,
    Map<String, String> versions,
    List<Figure> figures,
    List<ResultRow> table,
    CostCurves costs,
    List<ResultRun> runs,
    @OmitEmpty List<String> arguments,
    @OmitNull @Nullable FaultMatrix faultMatrix) {

  /** The format version. Increment it when a field is removed or changes its meaning. */
  static final int FORMAT = 2;

  record Sweep(String option, List<String> points) {}

  /** The definition of a {@link Metric}, for other programs. */
  record Figure(
      String key,
      String title,
      String unit,
      String better,
      String meaning,
      boolean decides,
      double noise) {
    static Figure of(Metric metric) {
      return new Figure(
          metric.key,
          metric.title,
          metric.unit,
          metric.better.name().toLowerCase(Locale.ROOT),
          metric.meaning,
          metric.gatesRegression,
          metric.noise.fraction);
    }
  }

  /**
   * Summarizes the runs of a comparison.
   *
   * @param disk the replicas' disk, or null if it is unknown
   * @param arguments the command line
   */
  public static Results of(
      ParameterSweep sweep,
      List<RunResult> measured,
      @Nullable DiskProfile disk,
      List<String> arguments,
      @Nullable FaultMatrix matrix,
      Instant created) {
    boolean inMemory = disk != null && disk.inMemory();
    List<ResultRun> runs = measured.stream().map(run -> ResultRun.of(run, inMemory)).toList();
    List<ResultRow> table = ResultRow.aggregate(runs, measured);
    List<String> points = sweep.points().stream().map(CompareOptions::point).toList();
    return new Results(
            FORMAT,
            created.truncatedTo(ChronoUnit.SECONDS).toString(),
            runs.stream().allMatch(run -> run.history().passed()),
            List.of(),
            List.of(),
            ResultOptions.of(sweep),
            sweep.isNone() ? null : new Sweep(sweep.option(), points),
            HostInfo.current(),
            disk,
            HostInfo.versions(),
            Stream.of(Metric.values()).map(Figure::of).toList(),
            table,
            CostCurves.of(table, measured),
            runs,
            arguments,
            matrix)
        .withConclusions();
  }

  /**
   * Derives the findings, the notes and the range of the prices from the measurements. A saved file
   * needs this too, because the rules of another release could contradict the tables.
   */
  Results withConclusions() {
    Results results =
        new Results(
            format,
            made,
            good,
            new ArrayList<>(),
            new ArrayList<>(),
            options,
            sweep,
            machine,
            disk,
            versions,
            figures,
            table.stream()
                .map(row -> reachesPricedRate(row) ? row : row.without(Metric.MONTHLY_COST))
                .toList(),
            costs.upTo(this::highestCommandRate),
            runs,
            arguments,
            faultMatrix);
    results.findings.addAll(WinnerSelector.findings(results));
    results.notes.addAll(ReportNotes.all(results));
    return results;
  }

  boolean reachesPricedRate(ResultRow row) {
    return commandRate(row) >= CostModel.PRICED_RATE;
  }

  private double highestCommandRate(String contender) {
    return table.stream()
        .filter(row -> row.contender().equals(contender))
        .mapToDouble(this::commandRate)
        .max()
        .orElse(0);
  }

  /** Excludes reads, because prices are for commands. */
  private double commandRate(ResultRow row) {
    // A contender that keeps up with --rate can measure a little less than that rate.
    double offered = row.hasWarning(RunWarnings.RATE_MISSED) ? 0 : options.ratePerSecond();
    double rate = Math.max(offered, row.mean(Metric.PER_SECOND.steady(this)));
    return rate * (100 - options.readPercent()) / 100;
  }

  boolean isSweep() {
    return sweep != null;
  }

  /** Returns the values of the swept option, or one empty string if there is no sweep. */
  List<String> points() {
    return sweep == null ? List.of("") : sweep.points();
  }

  /** Returns the name of the swept option. The option {@code clients} counts callers. */
  String sweptName() {
    return sweep == null ? "" : sweep.option().replace("clients", "callers");
  }

  /** Returns a suffix such as " at callers 64", or an empty string if there is no sweep. */
  String atPoint(String point) {
    return point.isEmpty() ? "" : " at " + sweptName() + " " + point;
  }

  List<ResultRow> rowsAt(String point) {
    return table.stream().filter(row -> row.point().equals(point)).toList();
  }

  /** Returns the row of a contender at a sweep point, or null if there is none. */
  @Nullable ResultRow row(String point, String contender) {
    return rowsAt(point).stream()
        .filter(row -> row.contender().equals(contender))
        .findFirst()
        .orElse(null);
  }

  /** Returns true if any contender has the given metric. */
  boolean has(Metric metric) {
    return table.stream().anyMatch(row -> row.has(metric));
  }

  Optional<FaultMatrixSection> faults() {
    return Optional.ofNullable(faultMatrix).map(FaultMatrixSection::new);
  }
}
