// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.bench.Columns;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Renders results for a terminal, with a column per contender and a row per metric. A sweep has a
 * row per point and shows only the three main metrics.
 */
final class ResultsTable {
  private static final List<String> OF_A_SWEEP = List.of("perSecond", "p50Millis", "p99Millis");

  private ResultsTable() {}

  /** A table row with its title and cells. */
  record Line(String title, List<String> cells) {}

  /** Renders the table of a {@code results.json}; ends with a newline. */
  static String of(String results) {
    JsonNode root;
    try {
      root = Results.parse(results);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("the results are no JSON", e);
    }
    StringBuilder text = new StringBuilder(root.has("sweep") ? matrix(root) : columns(root));
    Remarks.sentences(root).forEach(sentence -> text.append(sentence).append('\n'));
    return text.toString();
  }

  private static String columns(JsonNode root) {
    JsonNode table = root.get("table");
    List<Line> lines = new ArrayList<>();
    lines.add(line("", table, row -> row.get("contender").textValue()));
    lines.add(line("durability", table, row -> row.get("durability").textValue()));
    for (Figure figure : Figure.ALL) {
      if (anyHas(table, figure.key())) {
        lines.add(line(figure.title(), table, row -> cell(row, figure)));
      }
    }
    lines.addAll(checks(table));
    return text(lines);
  }

  /** Returns one row for each history check. */
  static List<Line> checks(Iterable<JsonNode> table) {
    return List.of(
        line("history: calls checked", table, row -> count(row, "checked")),
        line("history: linearizable", table, row -> yes(row, "linearizable")),
        line("acknowledged writes lost", table, row -> count(row, "lost")),
        line("duplicates", table, row -> count(row, "duplicates")),
        line("replicas agree", table, row -> yes(row, "statesAgree")));
  }

  private static String matrix(JsonNode root) {
    JsonNode table = root.get("table");
    List<String> contenders = new ArrayList<>();
    table.forEach(row -> contenders.add(row.get("contender").textValue()));
    List<String> distinct = contenders.stream().distinct().toList();
    List<Line> lines = new ArrayList<>();
    lines.add(new Line(root.at("/sweep/option").textValue(), distinct));
    for (JsonNode point : root.at("/sweep/points")) {
      List<String> cells = new ArrayList<>();
      for (String contender : distinct) {
        cells.add(summary(Summary.find(table, point.textValue(), contender)));
      }
      lines.add(new Line(point.textValue(), cells));
    }
    return text(lines) + "Cells: commands/s, then latency p50 and p99; medians of all runs.\n";
  }

  private static String summary(@Nullable JsonNode row) {
    if (row == null) {
      return "-";
    }
    List<String> parts = new ArrayList<>();
    for (String key : OF_A_SWEEP) {
      Figure figure = Figure.of(key);
      JsonNode of = row.get("figures").get(key);
      parts.add(of == null ? "-" : Words.figure(of.get("median"), figure.unit()));
    }
    return parts.get(0)
        + "/s  "
        + parts.get(1)
        + "  "
        + parts.get(2)
        + (row.at("/history/good").booleanValue() ? "" : "  WRONG");
  }

  /** Returns true if any row has the given metric. */
  static boolean anyHas(JsonNode table, String key) {
    for (JsonNode row : table) {
      if (row.get("figures").has(key)) {
        return true;
      }
    }
    return false;
  }

  /** Formats a metric's median and range, or a dash if it does not apply. */
  static String cell(JsonNode row, Figure figure) {
    JsonNode of = row.get("figures").get(figure.key());
    return of == null ? "-" : Findings.range(of, figure.unit());
  }

  private static String count(JsonNode row, String field) {
    return Words.number(row.get("history").get(field).longValue());
  }

  private static String yes(JsonNode row, String field) {
    return row.get("history").get(field).booleanValue() ? "yes" : "NO";
  }

  private static Line line(
      String title, Iterable<JsonNode> table, Function<JsonNode, String> cell) {
    List<String> cells = new ArrayList<>();
    table.forEach(row -> cells.add(cell.apply(row)));
    return new Line(title, cells);
  }

  /** Aligns the columns and underlines the header. */
  static String text(List<Line> lines) {
    List<List<String>> rows = new ArrayList<>();
    lines.forEach(
        line -> rows.add(Stream.concat(Stream.of(line.title), line.cells.stream()).toList()));
    List<String> table = Columns.align(rows);
    table.add(1, "-".repeat(table.getFirst().length()));
    return String.join("\n", table) + "\n";
  }
}
