// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import static io.quorate.bench.report.ReportNumberFormatter.formatNumber;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.bench.Launcher;
import io.quorate.bench.TextTable;
import io.quorate.bench.faults.FaultMatrix;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;

/**
 * The fault matrix as it is stored in {@code results.json}. Renders it for a terminal, the HTML
 * report and the manual.
 */
public record FaultMatrixSection(
    int seeds, List<String> backends, List<Row> rows, List<Counts> counts) {
  static final String CAVEAT =
      "A measured election takes longer, because the simulation has one caller and almost no CPU"
          + " cost.";

  /** The shortest pause that a summary shows. */
  private static final int PAUSE_MILLIS_MIN = 500;

  /** A backend is clearly worse than another if its median pause is this many times as long. */
  private static final int WORSE_FACTOR = 2;

  private static final String COUNTS_TITLE =
      "Simulated work per command, without batching, on three replicas";

  /** The results for one fault, in the order of the backends. */
  public record Row(String fault, String description, String explanation, List<Cell> cells) {
    static Row of(FaultMatrix.Row row) {
      return new Row(
          row.fault().optionValue(),
          row.fault().description(),
          row.fault().explanation(),
          row.cells().stream().map(Cell::of).toList());
    }
  }

  /** The pauses of one backend, and the command that replays the worst. */
  public record Cell(long medianMillis, long worstMillis, String replay) {
    static Cell of(FaultMatrix.Cell cell) {
      return new Cell(
          Math.round(cell.medianNanos() / 1e6), Math.round(cell.worstNanos() / 1e6), cell.replay());
    }

    String format() {
      return formatNumber(medianMillis) + " (" + formatNumber(worstMillis) + ")";
    }
  }

  /** The rounded work per command of one backend. */
  public record Counts(
      double messages, long bytes, double fsyncs, @JsonProperty("PUTs") double puts) {
    static Counts of(FaultMatrix.Counts counts) {
      return new Counts(
          tenths(counts.messages()),
          Math.round(counts.bytes()),
          tenths(counts.fsyncs()),
          tenths(counts.puts()));
    }
  }

  public static FaultMatrixSection of(FaultMatrix matrix) {
    return new FaultMatrixSection(
        matrix.seeds(),
        matrix.backends(),
        matrix.rows().stream().map(Row::of).toList(),
        matrix.counts().stream().map(Counts::of).toList());
  }

  private static double tenths(double value) {
    return BigDecimal.valueOf(value).setScale(1, RoundingMode.HALF_UP).doubleValue();
  }

  /** Returns the terminal output. If {@code verbose}, it has the replay command of each cell. */
  public String text(boolean verbose) {
    List<List<String>> times = new ArrayList<>(List.of(TextTable.row("", backends)));
    StringBuilder notes = new StringBuilder();
    if (!List.of("raft", "vsr", "paxos", "s3").containsAll(backends)) {
      notes.append("These notes describe only the built-in backends.\n");
    }
    for (Row row : rows) {
      String name = row.fault();
      times.add(TextTable.row(name, row.cells(), Cell::format));
      notes.append(name).append(": ").append(verbose ? row.description() + " " : "");
      notes.append(row.explanation()).append('\n');
      if (verbose) {
        row.cells().forEach(cell -> notes.append("  ").append(cell.replay()).append('\n'));
      }
    }
    if (!verbose) {
      notes
          .append("To replay a cell: " + Launcher.command())
          .append(" faults --backends NAME --fault NAME --verbose\n");
    }
    return String.join(
        "\n",
        title(),
        TextTable.underlined(times),
        notes,
        COUNTS_TITLE,
        TextTable.underlined(countsTable()));
  }

  /** Returns a table of the faults that cause a noticeable pause. */
  List<List<String>> longPauses(boolean described) {
    List<List<String>> lines = new ArrayList<>(List.of(TextTable.row("", backends)));
    for (Row row : rows) {
      if (backends.stream().anyMatch(name -> median(row, name) >= PAUSE_MILLIS_MIN)) {
        String name = row.fault() + (described ? ": " + row.description() : "");
        lines.add(TextTable.row(name, row.cells(), Cell::format));
      }
    }
    return lines;
  }

  /**
   * Names the faults in which one contender is clearly worse, and those that have no such fault.
   */
  List<String> recommend(List<String> contenders) {
    List<String> names = backends.stream().filter(contenders::contains).toList();
    List<String> robust = new ArrayList<>(names);
    List<String> sentences = new ArrayList<>();
    for (Row row : rows) {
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
                    row.fault(),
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

  private long median(Row row, String backend) {
    return row.cells().get(backends.indexOf(backend)).medianMillis();
  }

  /** Returns the tables of {@code docs/learning/protocol-differences.md}. */
  public String markdown() {
    List<List<String>> times = new ArrayList<>(List.of(TextTable.row("fault", backends)));
    times.getFirst().add("why");
    for (Row row : rows) {
      String name = "`" + row.fault() + "`: " + row.description();
      times.add(TextTable.row(name, row.cells(), Cell::format));
      times.getLast().add(row.explanation());
    }
    return String.join(
        "\n",
        title() + ":\n",
        TextTable.markdown(times),
        COUNTS_TITLE + ":\n",
        TextTable.markdown(countsTable()));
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
    html.openTable().header(TextTable.row("", backends));
    for (Row row : rows) {
      html.open("tr").open("th", "scope", "row").textElement("b", row.fault());
      html.text(": " + row.description());
      html.textElement("span", row.explanation(), "class", "range").close();
      for (Cell cell : row.cells()) {
        long millis = cell.medianMillis();
        html.open(
            "td",
            "class",
            millis >= 5000 ? "outage" : millis >= PAUSE_MILLIS_MIN ? "pause" : "value");
        html.open("details").textElement("summary", cell.format());
        html.textElement("code", cell.replay()).close().close();
      }
      html.closeLine();
    }
    return html.closeTable()
        .textElement("h3", COUNTS_TITLE)
        .table(countsTable())
        .closeLine()
        .toString();
  }

  String title() {

    return "Simulated time without a commit, in ms: median (worst) of "
        + seeds
        + (seeds == 1 ? " seed" : " seeds");
  }

  private List<List<String>> countsTable() {
    return List.of(
        TextTable.row("", backends),
        TextTable.row("messages", counts, each -> formatNumber(each.messages())),
        TextTable.row("bytes", counts, each -> formatNumber(each.bytes())),
        TextTable.row("fsyncs", counts, each -> formatNumber(each.fsyncs())),
        TextTable.row("PUTs", counts, each -> formatNumber(each.puts())));
  }
}
