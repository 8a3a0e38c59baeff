// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.bench.compare.ParameterSweepResult;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;

/**
 * Computes the monthly cost of each system as a function of load, and the loads at which two
 * systems cost the same.
 */
final class CostCurveCalculator {
  /** The loads on the cost curve, in commands per second. */
  private static final double[] LOADS = {
    0.1, 0.3, 1, 3, 10, 30, 100, 300, 1_000, 3_000, 10_000, 30_000, 100_000
  };

  private CostCurveCalculator() {}

  /** The cost curve of a contender that runs on a given number of machines. */
  private record Line(String contender, boolean store, CostModel dollars) {
    String name() {
      return contender
          + " on "
          + (dollars.machines() == 1 ? "one machine" : dollars.machines() + " machines");
    }
  }

  /**
   * Computes the costs of each contender from its median run. For a parameter sweep, uses the
   * parameter value with the highest throughput.
   */
  static void fill(ObjectNode costs, ArrayNode table, List<ParameterSweepResult> runs) {
    ArrayNode assumptions = costs.putArray("assumptions");
    List<Line> lines = new ArrayList<>();
    List<String> unpriced = new ArrayList<>();
    String point = WinnerSelector.peakPoint(table);
    for (JsonNode row : table) {
      if (row.get("point").textValue().equals(point) && !RunAggregator.isReference(row)) {
        ParameterSweepResult run = runs.get(row.get("shown").intValue());
        if (CostModel.isCustomStoreBackend(run)) {
          unpriced.add(
              "The cost of %s is not estimated, because its batching at other loads is unknown."
                  .formatted(run.measured().contender()));
        } else if (assumptions.isEmpty() || run.measured().usesObjectStore()) {
          assumptions.removeAll();
          CostModel.assumptions(run).forEach(assumptions::add);
        }
        addCurves(run, lines);
      }
    }
    unpriced.forEach(assumptions::add);
    costs.put("point", point);
    ArrayNode loads = costs.putArray("perSecond");
    for (double load : LOADS) {
      loads.add(Metric.round(load));
    }
    ArrayNode perMonth = costs.putArray("perMonth");
    for (Line line : lines) {
      ObjectNode month = perMonth.addObject();
      month.put("contender", line.contender);
      month.put("machines", line.dollars.machines());
      month.put("idle", Metric.round(line.dollars.perIdleMonth()));
      ArrayNode dollars = month.putArray("dollars");
      for (double load : LOADS) {
        dollars.add(Metric.round(line.dollars.perMonth(load)));
      }
    }
    ArrayNode crossovers = costs.putArray("crossovers");
    for (Line store : lines) {
      for (Line other : lines) {
        if (store.store && !other.store) {
          writeCrossover(crossovers.addObject(), store, other);
        }
      }
    }
  }

  /**
   * Adds a cost curve for the measured group size. For an object store backend, also adds a curve
   * for a single machine.
   */
  private static void addCurves(ParameterSweepResult run, List<Line> lines) {
    String contender = run.measured().contender();
    boolean store = run.measured().usesObjectStore();
    CostModel.of(run)
        .filter(CostModel::isComplete)
        .ifPresent(dollars -> lines.add(new Line(contender, store, dollars)));
    if (store && run.options().replicas() > 1) {
      CostModel.of(run, 1).ifPresent(dollars -> lines.add(new Line(contender, true, dollars)));
    }
  }

  private static void writeCrossover(ObjectNode node, Line store, Line other) {
    node.put("contender", store.contender);
    node.put("machines", store.dollars.machines());
    node.put("against", other.contender);
    ArrayNode at = node.putArray("atPerSecond");
    List<BigDecimal> loads = new ArrayList<>();
    for (double load : store.dollars.crossovers(other.dollars)) {
      loads.add(Metric.round(load));
    }
    loads.forEach(at::add);
    boolean cheaperIdle = store.dollars.perIdleMonth() < other.dollars.perIdleMonth();
    node.put("cheaperWhenIdle", cheaperIdle ? store.contender : other.contender);
    node.put("text", describeCrossover(store, other, loads, cheaperIdle));
  }

  private static String describeCrossover(
      Line store, Line other, List<BigDecimal> loads, boolean cheaperIdle) {
    Line first = cheaperIdle ? store : other;
    Line second = cheaperIdle ? other : store;
    String idle =
        "(idle: %s versus %s per month)"
            .formatted(
                ReportNumberFormatter.withUnit(Metric.round(first.dollars.perIdleMonth()), "$"),
                ReportNumberFormatter.withUnit(Metric.round(second.dollars.perIdleMonth()), "$"));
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
