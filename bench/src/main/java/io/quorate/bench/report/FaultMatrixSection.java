// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.bench.Launcher;
import io.quorate.bench.faults.FaultMatrix;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Renders the fault matrix for a terminal, the HTML report and the manual. */
public final class FaultMatrixSection {
  /** The field of {@code results.json}. */
  static final String FIELD = "faultMatrix";

  static final String CAVEAT =
      "A measured election takes longer, because the simulation has one caller and almost no CPU"
          + " cost.";

  /** The shortest pause that a summary shows. */
  private static final int PAUSE_MILLIS_MIN = 500;

  /** A backend is clearly worse than another if its median pause is this many times as long. */
  private static final int WORSE_FACTOR = 2;

  private static final String COUNTS_TITLE =
      "Simulated work per command, without batching, on three replicas";

  private final JsonNode matrix;

  FaultMatrixSection(JsonNode matrix) {
    this.matrix = matrix;
  }

  public static FaultMatrixSection of(FaultMatrix matrix) {
    return new FaultMatrixSection(toJson(matrix));
  }

  static JsonNode toJson(FaultMatrix matrix) {
    ObjectNode node = JsonNodeFactory.instance.objectNode().put("seeds", matrix.seeds());
    matrix.backends().forEach(node.putArray("backends")::add);
    for (FaultMatrix.Row row : matrix.rows()) {
      ObjectNode line = node.withArrayProperty("rows").addObject();
      line.put("fault", row.fault().optionValue());
      line.put("description", row.fault().description());
      line.put("explanation", row.fault().explanation());
      for (FaultMatrix.Cell cell : row.cells()) {
        line.withArrayProperty("cells")
            .addObject()
            .put("medianMillis", Math.round(cell.medianNanos() / 1e6))
            .put("worstMillis", Math.round(cell.worstNanos() / 1e6))
            .put("replay", cell.replay());
      }
    }
    for (FaultMatrix.Counts counts : matrix.counts()) {
      node.withArrayProperty("counts")
          .addObject()
          .put("messages", tenths(counts.messages()))
          .put("bytes", Math.round(counts.bytes()))
          .put("fsyncs", tenths(counts.fsyncs()))
          .put("PUTs", tenths(counts.puts()));
    }
    return node;
  }

  private static BigDecimal tenths(double value) {
    return BigDecimal.valueOf(value).setScale(1, RoundingMode.HALF_UP).stripTrailingZeros();
  }

  /** Returns the terminal output. If {@code verbose}, it has the replay command of each cell. */
  public String text(boolean verbose) {
    List<List<String>> times = new ArrayList<>(List.of(header("")));
    StringBuilder notes = new StringBuilder();
    if (!List.of("", "raft", "vsr", "paxos", "s3").containsAll(header(""))) {
      notes.append("These notes describe only the built-in backends.\n");
    }
    for (JsonNode row : matrix.get("rows")) {
      String name = row.get("fault").asText();
      times.add(line(name, row.get("cells"), FaultMatrixSection::formatCell));
      notes.append(name).append(": ").append(verbose ? row.get("description").asText() + " " : "");
      notes.append(row.get("explanation").asText()).append('\n');
      if (verbose) {
        row.get("cells")
            .forEach(cell -> notes.append("  ").append(cell.get("replay").asText()).append('\n'));
      }
    }
    if (!verbose) {
      notes
          .append("To replay a cell: " + Launcher.command())
          .append(" faults --backends NAME --fault NAME --verbose\n");
    }
    return String.join("\n", title(), textTable(times), notes, COUNTS_TITLE, textTable(counts()));
  }

  /** Returns a table of the faults that cause a noticeable pause. */
  List<ComparisonTable.Line> longPauses(boolean described) {
    List<ComparisonTable.Line> lines =
        new ArrayList<>(List.of(new ComparisonTable.Line("", backends())));
    for (JsonNode row : matrix.get("rows")) {
      if (backends().stream().anyMatch(name -> median(row, name) >= PAUSE_MILLIS_MIN)) {
        lines.add(
            new ComparisonTable.Line(
                row.get("fault").asText()
                    + (described ? ": " + row.get("description").asText() : ""),
                row.get("cells").valueStream().map(FaultMatrixSection::formatCell).toList()));
      }
    }
    return lines;
  }

  /**
   * Names the faults in which one contender is clearly worse, and those that have no such fault.
   */
  List<String> recommend(List<String> contenders) {
    List<String> names = backends().stream().filter(contenders::contains).toList();
    List<String> robust = new ArrayList<>(names);
    List<String> sentences = new ArrayList<>();
    for (JsonNode row : matrix.get("rows")) {
      long best = names.stream().mapToLong(name -> median(row, name)).min().orElse(0);
      List<String> worse =
          names.stream()
              .filter(name -> median(row, name) >= Math.max(PAUSE_MILLIS_MIN, WORSE_FACTOR * best))
              .toList();
      if (!worse.isEmpty()) {
        robust.removeAll(worse);
        sentences.add(
            "In the simulated %s, %s (best: %s)."
                .formatted(
                    row.get("fault").asText(),
                    ReportNumberFormatter.joinWithAnd(
                        worse.stream()
                            .map(name -> name + " pauses for " + seconds(median(row, name)))
                            .toList()),
                    seconds(best)));
      }
    }
    if (!sentences.isEmpty() && !robust.isEmpty()) {
      sentences.addFirst(
          "Among %s, choose %s if the following faults matter to you."
              .formatted(
                  ReportNumberFormatter.joinWithAnd(names),
                  ReportNumberFormatter.joinWithOr(robust)));
    }
    return sentences;
  }

  private static String seconds(long millis) {
    return MeanEstimate.of(millis / 1e3).format("s");
  }

  private List<String> backends() {
    return matrix.get("backends").valueStream().map(JsonNode::asText).toList();
  }

  private long median(JsonNode row, String backend) {
    return row.get("cells").get(backends().indexOf(backend)).get("medianMillis").asLong();
  }

  /** Returns the tables of {@code docs/learning/protocol-differences.md}. */
  public String markdown() {
    List<List<String>> times = new ArrayList<>(List.of(header("fault")));
    times.getFirst().add("why");
    for (JsonNode row : matrix.get("rows")) {
      String name = "`" + row.get("fault").asText() + "`: " + row.get("description").asText();
      times.add(line(name, row.get("cells"), FaultMatrixSection::formatCell));
      times.getLast().add(row.get("explanation").asText());
    }
    return String.join(
        "\n", title() + ":\n", markdownTable(times), COUNTS_TITLE + ":\n", markdownTable(counts()));
  }

  String html() {
    HtmlBuilder html = new HtmlBuilder().open("section", "id", "faults");
    html.textElement("h2", "Faults (simulated)");
    html.textElement(
        "p",
        title()
            + ". The simulator runs the production code with default settings in virtual time. Open"
            + " a cell for the command that replays its worst seed. "
            + CAVEAT,
        "class",
        "note");
    html.open("div", "class", "scroll", "tabindex", "0").open("table").open("thead").open("tr");
    header("").forEach(name -> html.textElement("th", name, "scope", "col"));
    html.close().close().open("tbody");
    for (JsonNode row : matrix.get("rows")) {
      html.open("tr").open("th", "scope", "row").textElement("b", row.get("fault").asText());
      html.text(": " + row.get("description").asText());
      html.textElement("span", row.get("explanation").asText(), "class", "range").close();
      for (JsonNode cell : row.get("cells")) {
        long millis = cell.get("medianMillis").asLong();
        html.open(
            "td",
            "class",
            millis >= 5000 ? "outage" : millis >= PAUSE_MILLIS_MIN ? "pause" : "value");
        html.open("details").textElement("summary", formatCell(cell));
        html.textElement("code", cell.get("replay").asText()).close().close();
      }
      html.closeLine();
    }
    html.close().close().closeLine();
    return html.textElement("h3", COUNTS_TITLE).table(counts()).closeLine().toString();
  }

  String title() {
    int seeds = matrix.get("seeds").asInt();
    return "Simulated time without a commit, in ms: median (worst) of "
        + seeds
        + (seeds == 1 ? " seed" : " seeds");
  }

  private List<List<String>> counts() {
    List<List<String>> rows = new ArrayList<>(List.of(header("")));
    for (String key : List.of("messages", "bytes", "fsyncs", "PUTs")) {
      rows.add(line(key, matrix.get("counts"), counts -> number(counts, key)));
    }
    return rows;
  }

  private List<String> header(String first) {
    return line(first, matrix.get("backends"), JsonNode::asText);
  }

  private static List<String> line(
      String title, JsonNode cells, Function<JsonNode, String> format) {
    List<String> line = new ArrayList<>(List.of(title));
    cells.forEach(cell -> line.add(format.apply(cell)));
    return line;
  }

  private static String formatCell(JsonNode cell) {
    return number(cell, "medianMillis") + " (" + number(cell, "worstMillis") + ")";
  }

  private static String number(JsonNode node, String key) {
    return ReportNumberFormatter.withUnit(node.get(key), "");
  }

  private static String textTable(List<List<String>> rows) {
    return ComparisonTable.formatTable(
        rows.stream()
            .map(row -> new ComparisonTable.Line(row.getFirst(), row.subList(1, row.size())))
            .toList());
  }

  static String markdownTable(List<List<String>> rows) {
    List<String> lines = new ArrayList<>();
    rows.forEach(row -> lines.add("| " + String.join(" | ", row) + " |\n"));
    lines.add(1, "|---".repeat(rows.getFirst().size()) + "|\n");
    return String.join("", lines);
  }
}
