// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import static io.quorate.bench.StoredValues.round;
import static io.quorate.bench.report.ReportNumberFormatter.formatNumber;
import static io.quorate.bench.report.ReportNumberFormatter.withUnit;

import io.quorate.bench.StoredValues;
import io.quorate.bench.compare.RunResult;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;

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

  /** The monthly cost at the first {@code dollars.size()} loads. */
  record Curve(String contender, int machines, double idle, List<Double> dollars) {
    String name() {
      return contender + " on " + (machines == 1 ? "one machine" : machines + " machines");
    }
  }

  record Crossover(
      String contender,
      int machines,
      String against,
      List<Double> atPerSecond,
      String cheaperWhenIdle,
      String text) {}

  /** The cost curve of a contender that runs on a given number of machines. */
  private record Line(String contender, boolean store, CostModel dollars) {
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
   * parameter value with the highest throughput. {@link #upTo} completes the result.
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
        "");
  }

  /**
   * Ends each curve at the highest rate that its contender reached, and describes the crossovers
   * that remain. The price of a higher rate would suggest that it can be bought.
   */
  CostCurves upTo(ToDoubleFunction<String> reached) {
    List<Curve> curves = new ArrayList<>();
    for (Curve curve : perMonth) {
      double limit = reached.applyAsDouble(curve.contender);
      long loads = perSecond.stream().filter(load -> load <= limit).count();
      List<Double> dollars = curve.dollars.stream().limit(loads).toList();
      curves.add(new Curve(curve.contender, curve.machines, curve.idle, dollars));
    }
    List<Crossover> reachable = new ArrayList<>();
    for (Crossover each : crossovers) {
      double limit =
          Math.min(reached.applyAsDouble(each.contender), reached.applyAsDouble(each.against));
      List<Double> loads = each.atPerSecond.stream().filter(load -> load <= limit).toList();
      reachable.add(
          new Crossover(
              each.contender,
              each.machines,
              each.against,
              loads,
              each.cheaperWhenIdle,
              describe(each, loads)));
    }
    return new CostCurves(assumptions, point, perSecond, curves, reachable);
  }

  private String describe(Crossover crossover, List<Double> loads) {
    Curve store =
        curve(each ->
            each.contender.equals(crossover.contender) && each.machines == crossover.machines);
    Curve other = curve(each -> each.contender.equals(crossover.against));
    boolean storeFirst = crossover.cheaperWhenIdle.equals(store.contender);
    Curve first = storeFirst ? store : other;
    Curve second = storeFirst ? other : store;
    String cheaper =
        "%s is cheaper than %s (idle: %s versus %s per month)"
            .formatted(
                first.name(), second.name(), withUnit(first.idle, "$"), withUnit(second.idle, "$"));
    if (loads.isEmpty()) {
      return "At any rate that both reached, " + cheaper + ".";
    }
    return "Up to a sustained %s commands/s, %s. Above that, %s is cheaper%s."
        .formatted(
            formatNumber(loads.getFirst()),
            cheaper,
            second.contender,
            loads.size() == 1 ? "" : " up to " + formatNumber(loads.get(1)) + " commands/s");
  }

  private Curve curve(Predicate<Curve> matches) {
    return perMonth.stream().filter(matches).findFirst().orElseThrow();
  }
}
