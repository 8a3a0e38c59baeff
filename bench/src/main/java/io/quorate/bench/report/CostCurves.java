// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import static io.quorate.bench.StoredValues.round;

import io.quorate.bench.StoredValues;
import io.quorate.bench.compare.RunResult;
import java.util.ArrayList;
import java.util.List;

/**
 * The monthly cost of each system as a function of load, and the loads at which two systems cost
 * the same.
 */
record CostCurves(
    List<String> assumptions,
    String point,
    List<Double> perSecond,
    List<Curve> perMonth,
    List<Crossover> crossovers) {
  /** The loads on the cost curve, in commands per second. */
  private static final List<Double> LOADS =
      List.of(0.1, 0.3, 1.0, 3.0, 10.0, 30.0, 100.0, 300.0, 1e3, 3e3, 1e4, 3e4, 1e5);

  record Curve(String contender, int machines, double idle, List<Double> dollars) {}

  record Crossover(
      String contender,
      int machines,
      String against,
      List<Double> atPerSecond,
      String cheaperWhenIdle,
      String text) {}

  /** The cost curve of a contender that runs on a given number of machines. */
  private record Line(String contender, boolean store, CostModel dollars) {
    String name() {
      return contender
          + " on "
          + (dollars.machines() == 1 ? "one machine" : dollars.machines() + " machines");
    }

    Curve curve() {
      return new Curve(
          contender,
          dollars.machines(),
          round(dollars.perIdleMonth()),
          LOADS.stream().map(load -> round(dollars.perMonth(load))).toList());
    }
  }

  /**
   * Computes the costs of each contender from its median run. For a parameter sweep, uses the
   * parameter value with the highest throughput.
   */
  static CostCurves of(List<ResultRow> table, List<RunResult> runs) {
    List<String> assumptions = new ArrayList<>();
    List<Line> lines = new ArrayList<>();
    List<String> unpriced = new ArrayList<>();
    String point = WinnerSelector.peakPoint(table);
    for (ResultRow row : table) {
      if (row.point().equals(point) && !row.isReference()) {
        RunResult run = runs.get(row.shown());
        if (CostModel.isCustomStoreBackend(run)) {
          unpriced.add(
              "The cost of %s is not estimated, because its batching at other loads is unknown."
                  .formatted(run.contender()));
        } else if (assumptions.isEmpty() || run.usesObjectStore()) {
          assumptions.clear();
          assumptions.addAll(CostModel.assumptions(run));
        }
        addCurves(run, lines);
      }
    }
    assumptions.addAll(unpriced);
    List<Crossover> crossovers = new ArrayList<>();
    for (Line store : lines) {
      for (Line other : lines) {
        if (store.store && !other.store) {
          crossovers.add(crossover(store, other));
        }
      }
    }
    return new CostCurves(
        assumptions, point, LOADS, lines.stream().map(Line::curve).toList(), crossovers);
  }

  /**
   * Adds a cost curve for the measured group size. For an object store backend, also adds a curve
   * for a single machine.
   */
  private static void addCurves(RunResult run, List<Line> lines) {
    String contender = run.contender();
    boolean store = run.usesObjectStore();
    CostModel.of(run)
        .filter(CostModel::isComplete)
        .ifPresent(dollars -> lines.add(new Line(contender, store, dollars)));
    if (store && run.options().replicas() > 1) {
      CostModel.of(run, 1).ifPresent(dollars -> lines.add(new Line(contender, true, dollars)));
    }
  }

  private static Crossover crossover(Line store, Line other) {
    List<Double> loads =
        store.dollars.crossovers(other.dollars).stream().map(StoredValues::round).toList();
    boolean cheaperIdle = store.dollars.perIdleMonth() < other.dollars.perIdleMonth();
    return new Crossover(
        store.contender,
        store.dollars.machines(),
        other.contender,
        loads,
        cheaperIdle ? store.contender : other.contender,
        describeCrossover(store, other, loads, cheaperIdle));
  }

  private static String describeCrossover(
      Line store, Line other, List<Double> loads, boolean cheaperIdle) {
    Line first = cheaperIdle ? store : other;
    Line second = cheaperIdle ? other : store;
    String idle =
        "(idle: %s versus %s per month)"
            .formatted(
                ReportNumberFormatter.withUnit(round(first.dollars.perIdleMonth()), "$"),
                ReportNumberFormatter.withUnit(round(second.dollars.perIdleMonth()), "$"));
    if (loads.isEmpty()) {
      return "%s is cheaper than %s at any load %s.".formatted(first.name(), second.name(), idle);
    }
    String text =
        "Up to a sustained %s commands/s, %s is cheaper than %s %s"
            .formatted(
                ReportNumberFormatter.formatNumber(loads.get(0)),
                first.name(),
                second.name(),
                idle);
    if (loads.size() == 1) {
      return text + ". Above that, " + second.contender + " is cheaper.";
    }
    return text
        + ". Above that, %s is cheaper up to %s commands/s."
            .formatted(second.contender, ReportNumberFormatter.formatNumber(loads.get(1)));
  }
}
