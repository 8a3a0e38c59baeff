// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.bench.compare.ContenderRegistry;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import org.apache.commons.math3.stat.StatUtils;
import org.jspecify.annotations.Nullable;

/**
 * Aggregates the repeated runs of one benchmark configuration into a combined history check result
 * and summary statistics for each metric.
 */
final class RunAggregator {
  private RunAggregator() {}

  /**
   * Adds one table row for each combination of sweep value and contender, in order of first
   * appearance.
   */
  static void fill(ArrayNode table, ArrayNode runs) {
    for (int i = 0; i < runs.size(); i++) {
      String point = runs.get(i).get("point").textValue();
      String contender = runs.get(i).get("contender").textValue();
      if (find(table, point, contender) == null) {
        writeRow(table.addObject(), point, contender, runs);
      }
    }
  }

  /** Returns the row of a contender at a sweep point, or null if there is none. */
  static @Nullable JsonNode find(JsonNode table, String point, String contender) {
    for (JsonNode row : table) {
      if (row.get("point").textValue().equals(point)
          && row.get("contender").textValue().equals(contender)) {
        return row;
      }
    }
    return null;
  }

  private static void writeRow(ObjectNode row, String point, String contender, ArrayNode runs) {
    row.put("point", point);
    row.put("contender", contender);
    ArrayNode numbers = row.putArray("runs");
    List<JsonNode> rowRuns = new ArrayList<>();
    for (int i = 0; i < runs.size(); i++) {
      JsonNode run = runs.get(i);
      if (run.get("point").textValue().equals(point)
          && run.get("contender").textValue().equals(contender)) {
        numbers.add(i);
        rowRuns.add(run);
      }
    }
    row.put("shown", numbers.get(medianRun(rowRuns)).intValue());
    row.put("durability", rowRuns.get(0).get("durability").textValue());
    aggregate(row, rowRuns);
    RunWarnings.fill(row, rowRuns);
    writeHistory(row.putObject("history"), rowRuns);
  }

  /**
   * Computes the summary statistics of each metric over the given runs and stores them in the row.
   */
  static void aggregate(ObjectNode row, List<JsonNode> rowRuns) {
    ObjectNode metrics = row.putObject("figures");
    for (Metric metric : Metric.ALL) {
      List<BigDecimal> values = values(rowRuns, metric.key());
      if (!values.isEmpty()) {
        ObjectNode of = metrics.putObject(metric.key());
        of.put("median", median(values));
        of.put("min", values.get(0));
        of.put("max", values.get(values.size() - 1));
        MeanEstimate.of(values.stream().mapToDouble(BigDecimal::doubleValue).toArray()).write(of);
      }
    }
  }

  /** Adds each row's throughput relative to the first contender, from the ratios within rounds. */
  static void addRatios(JsonNode root) {
    Metric metric = Metric.throughput(root);
    for (JsonNode row : root.get("table")) {
      double[] first = samples(root, rowsAt(root, row.get("point").asText()).getFirst(), metric);
      double[] own = samples(root, row, metric);
      if (StatUtils.min(first) > 0 && StatUtils.min(own) > 0) {
        RelativeDifference paired = RelativeDifference.paired(first, own, 0.05);
        double ratio = Math.exp(paired.logRatio());
        new MeanEstimate(ratio, ratio * paired.margin())
            .write(((ObjectNode) row).putObject("ratio"));
      }
    }
  }

  static List<JsonNode> rowsAt(JsonNode root, String point) {
    return root.get("table")
        .valueStream()
        .filter(row -> row.get("point").textValue().equals(point))
        .toList();
  }

  /** Returns true if a row or run is the echo, which is neither checked, priced nor ranked. */
  static boolean isReference(JsonNode row) {
    return row.get("contender").asText().equals(ContenderRegistry.ECHO);
  }

  /** Returns a row's values of a metric, in the order of the rounds. */
  static double[] samples(JsonNode root, JsonNode row, Metric metric) {
    return row.get("runs")
        .valueStream()
        .map(run -> root.get("runs").get(run.intValue()).get("figures").path(metric.key()))
        .filter(JsonNode::isNumber)
        .mapToDouble(JsonNode::doubleValue)
        .toArray();
  }

  static List<String> names(List<JsonNode> rows) {
    return rows.stream().map(row -> row.get("contender").textValue()).toList();
  }

  /**
   * Returns the index of the run with the median throughput. This is the run that is plotted in the
   * report.
   */
  private static int medianRun(List<JsonNode> runs) {
    List<Integer> order = new ArrayList<>();
    for (int i = 0; i < runs.size(); i++) {
      order.add(i);
    }
    order.sort((a, b) ->
        runs.get(a)
            .at("/figures/perSecond")
            .decimalValue()
            .compareTo(runs.get(b).at("/figures/perSecond").decimalValue()));
    return order.get((order.size() - 1) / 2);
  }

  private static List<BigDecimal> values(List<JsonNode> runs, String key) {
    List<BigDecimal> values = new ArrayList<>();
    for (JsonNode run : runs) {
      JsonNode value = run.get("figures").get(key);
      if (value != null) {
        values.add(value.decimalValue());
      }
    }
    values.sort(BigDecimal::compareTo);
    return values;
  }

  private static BigDecimal median(List<BigDecimal> sorted) {
    int middle = sorted.size() / 2;
    return sorted.size() % 2 == 1
        ? sorted.get(middle)
        : Metric.round(sorted.get(middle - 1).add(sorted.get(middle)).doubleValue() / 2);
  }

  private static void writeHistory(ObjectNode history, List<JsonNode> runs) {
    history.put("checked", sum(runs, "checked"));
    history.put("linearizable", allTrue(runs, "linearizable"));
    history.put("lost", sum(runs, "lost"));
    history.put("duplicates", sum(runs, "duplicates"));
    history.put("statesAgree", allTrue(runs, "statesAgree"));
    history.put("good", allTrue(runs, "good"));
    JsonNode skipped = runs.getFirst().get("history").get("skipped");
    if (skipped != null) {
      history.set("skipped", skipped);
    }
    ArrayNode problems = history.putArray("problems");
    for (JsonNode run : runs) {
      run.get("history").get("problems").forEach(problems::add);
    }
  }

  private static long sum(List<JsonNode> runs, String field) {
    return runs.stream().mapToLong(run -> run.get("history").get(field).longValue()).sum();
  }

  private static boolean allTrue(List<JsonNode> runs, String field) {
    return runs.stream().allMatch(run -> run.get("history").get(field).booleanValue());
  }
}
