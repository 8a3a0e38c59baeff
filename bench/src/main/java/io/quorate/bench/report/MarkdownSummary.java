// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import io.quorate.bench.Launcher;
import io.quorate.bench.TextTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/** Renders {@code summary.md}, which can be pasted into a document without the other files. */
final class MarkdownSummary {
  private MarkdownSummary() {}

  static String render(Results results, String otherTables, List<String> problems) {
    List<String> blocks = new ArrayList<>(List.of("# Quorate comparison\n"));
    if (!results.arguments().isEmpty()) {
      String arguments =
          results.arguments().stream().map(Launcher::quote).collect(Collectors.joining(" "));
      // Unlike a fenced block, an indented one cannot be ended by its content.
      blocks.add((Launcher.command() + " " + arguments).indent(4));
    }
    addList(blocks, "Failures", problems);
    for (String point : results.points()) {
      blocks.add("## Results" + escape(results.atPoint(point)) + "\n");
      blocks.add(table(ComparisonTable.summary(results, point)));
    }
    blocks.add(ComparisonTable.describeError(results) + "\n");
    if (!otherTables.isEmpty()) {
      blocks.add(otherTables.strip().indent(4));
    }
    List<String> warnings = new ArrayList<>(ReportNotes.warnings(results));
    warnings.addAll(RunWarnings.formatAll(results));
    addList(blocks, "Warnings", warnings);
    addList(blocks, "Recommendation", RecommendationGenerator.generate(results));
    FaultMatrixSection matrix = results.faults().orElse(null);
    if (matrix != null) {
      blocks.add("## Faults\n");
      blocks.add(matrix.title() + ". " + FaultMatrixSection.CAVEAT + "\n");
      blocks.add(table(matrix.longPauses(true)));
    }
    List<String> notes = new ArrayList<>(List.of(describeMachine(results)));
    notes.addAll(ReportNotes.all(results));
    notes.addAll(results.costs().assumptions());
    notes.removeAll(warnings);
    addList(blocks, "Setup and caveats", notes);
    return String.join("\n", blocks);
  }

  private static String describeMachine(Results results) {
    HostInfo machine = results.machine();
    return "Machine: %s cores of %s, %s GiB, %s, %s. Quorate %s, measured at %s."
        .formatted(
            machine.cores(),
            Objects.toString(machine.cpu(), "an unknown CPU"),
            Math.round((double) machine.memoryBytes() / (1 << 30)),
            machine.os(),
            machine.java(),
            results.versions().getOrDefault("Quorate", ""),
            results.made());
  }

  private static void addList(List<String> blocks, String heading, List<String> items) {
    if (!items.isEmpty()) {
      blocks.add("## " + heading + "\n");
      blocks.add(
          items.stream().map(item -> "- " + escape(item) + "\n").collect(Collectors.joining()));
    }
  }

  private static String table(ReportTable table) {
    return TextTable.markdown(
        table.texts().stream()
            .map(row -> row.stream().map(MarkdownSummary::escape).toList())
            .toList());
  }

  private static String escape(String text) {
    return text.replaceAll("\\p{Cntrl}", " ").replaceAll("[\\\\`*_\\[\\]<>|&~$]", "\\\\$0");
  }
}
