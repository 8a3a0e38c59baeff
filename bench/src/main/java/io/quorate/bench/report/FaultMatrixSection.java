// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import static io.quorate.bench.report.ReportNumberFormatter.formatNumber;

import io.quorate.bench.Launcher;
import io.quorate.bench.TextTable;
import io.quorate.bench.faults.FaultMatrix;
import io.quorate.bench.faults.FaultMatrix.Cell;
import io.quorate.bench.faults.FaultMatrix.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Renders a fault matrix for a terminal, the HTML report and the manual. */
public record FaultMatrixSection(FaultMatrix matrix) {
  static final String CAVEAT =
      "A measured election takes longer, because the simulation has one caller and almost no CPU"
          + " cost.";

  /** The shortest pause that a summary shows. */
  private static final int PAUSE_MILLIS_MIN = 500;

  /** The shortest pause that the page marks as an outage. */
  private static final int OUTAGE_MILLIS_MIN = 5000;

  /** A backend is clearly worse than another if its median pause is this many times as long. */
  private static final int WORSE_FACTOR = 2;

  private static final String COUNTS_TITLE =
      "Simulated work per command, without batching, on three replicas";

  private static String format(Cell cell) {
    return formatNumber(cell.medianMillis()) + " (" + formatNumber(cell.worstMillis()) + ")";
  }

  /** Returns the terminal output. If {@code verbose}, it has the replay command of each cell. */
  public String text(boolean verbose) {
    ReportTable times = new ReportTable("", matrix.backends());
    StringBuilder notes = new StringBuilder();
    if (!List.of("raft", "vsr", "paxos", "s3").containsAll(matrix.backends())) {
      notes.append("These notes describe only the built-in backends.\n");
    }
    for (Row row : matrix.rows()) {
      String name = row.fault();
      times.addValues(name, row.cells(), FaultMatrixSection::format);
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
    return String.join("\n", title(), times.text(), notes, COUNTS_TITLE, countsTable().text());
  }

  /** Returns a table of the faults that cause a noticeable pause. */
  ReportTable longPauses(boolean described) {
    ReportTable lines = new ReportTable("", matrix.backends());
    for (Row row : matrix.rows()) {
      if (matrix.backends().stream().anyMatch(name -> median(row, name) >= PAUSE_MILLIS_MIN)) {
        String name = row.fault() + (described ? ": " + row.description() : "");
        lines.addValues(name, row.cells(), FaultMatrixSection::format);
      }
    }
    return lines;
  }

  /** Names the faults in which a contender is clearly worse, and the contenders that never are. */
  Optional<String> recommend(List<String> contenders) {
    List<String> names = matrix.backends().stream().filter(contenders::contains).toList();
    List<String> robust = new ArrayList<>(names);
    List<String> pauses = new ArrayList<>();
    for (Row row : matrix.rows()) {
      long best = names.stream().mapToLong(name -> median(row, name)).min().orElse(0);
      List<String> worse =
          names.stream()
              .filter(name -> median(row, name) >= Math.max(PAUSE_MILLIS_MIN, WORSE_FACTOR * best))
              .toList();
      if (!worse.isEmpty()) {
        robust.removeAll(worse);
        pauses.add(row.fault() + " (" + String.join(", ", worse) + ")");
      }
    }
    if (pauses.isEmpty()) {
      return Optional.empty();
    }
    String faults = "the simulated " + ReportNumberFormatter.joinWithAnd(pauses);
    return Optional.of(
        robust.isEmpty()
            ? "Expect longer pauses in " + faults + "."
            : "To avoid the longer pauses in %s, choose %s."
                .formatted(faults, ReportNumberFormatter.joinWithOr(robust)));
  }

  private long median(Row row, String backend) {
    return row.cells().get(matrix.backends().indexOf(backend)).medianMillis();
  }

  /** Returns the tables of {@code docs/learning/protocol-differences.md}. */
  public String markdown() {
    List<List<String>> times = new ArrayList<>(List.of(TextTable.row("fault", matrix.backends())));
    times.getFirst().add("why");
    for (Row row : matrix.rows()) {
      String name = "`" + row.fault() + "`: " + row.description();
      times.add(TextTable.row(name, row.cells(), FaultMatrixSection::format));
      times.getLast().add(row.explanation());
    }
    return String.join(
        "\n",
        title() + ":\n",
        TextTable.markdown(times),
        COUNTS_TITLE + ":\n",
        TextTable.markdown(countsTable().texts()));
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
    html.open("p", "class", "key").text("Median: ");
    html.span(formatNumber(PAUSE_MILLIS_MIN) + " ms or more", "pause").text(" ");
    html.span(formatNumber(OUTAGE_MILLIS_MIN) + " ms or more", "outage").closeLine();
    ReportTable table = new ReportTable("", matrix.backends());
    for (Row row : matrix.rows()) {
      String name = row.fault() + ": " + row.description();
      table.add(
          ReportTable.Cell.title(name, row.explanation(), "range"),
          row.cells(),
          FaultMatrixSection::withReplay);
    }
    html.raw(table.html("", "")).textElement("h3", COUNTS_TITLE);
    return html.raw(countsTable().html("", "")).closeLine().toString();
  }

  private static ReportTable.Cell withReplay(Cell cell) {
    long millis = cell.medianMillis();
    String style =
        millis >= OUTAGE_MILLIS_MIN ? "outage" : millis >= PAUSE_MILLIS_MIN ? "pause" : "value";
    HtmlBuilder html = new HtmlBuilder().open("td", "class", style).open("details");
    html.textElement("summary", format(cell)).textElement("code", cell.replay());
    return new ReportTable.Cell(format(cell), html.close().close().toString());
  }

  String title() {

    return "Simulated time without a commit, in ms: median (worst) of "
        + matrix.seeds()
        + (matrix.seeds() == 1 ? " seed" : " seeds");
  }

  private ReportTable countsTable() {
    return new ReportTable("", matrix.backends())
        .addValues("messages", matrix.counts(), each -> formatNumber(each.messages()))
        .addValues("bytes", matrix.counts(), each -> formatNumber(each.bytes()))
        .addValues("fsyncs", matrix.counts(), each -> formatNumber(each.fsyncs()))
        .addValues("PUTs", matrix.counts(), each -> formatNumber(each.puts()));
  }
}
