// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.bench.Launcher;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Renders {@code summary.md}, which can be pasted into a document without the other files. */
final class MarkdownSummary {
  private MarkdownSummary() {}

  static String render(JsonNode root, String otherTables, List<String> problems) {
    List<String> blocks = new ArrayList<>(List.of("# Quorate comparison\n"));
    if (root.has("arguments")) {
      String arguments =
          root.get("arguments")
              .valueStream()
              .map(each -> quote(each.asText()))
              .collect(Collectors.joining(" "));
      // Unlike a fenced block, an indented one cannot be ended by its content.
      blocks.add((Launcher.command() + " " + arguments).indent(4));
    }
    addList(blocks, "Failures", problems);
    for (String point : root.get("table").findValuesAsText("point").stream().distinct().toList()) {
      blocks.add("## Results" + escape(ReportNumberFormatter.atPoint(root, point)) + "\n");
      blocks.add(table(ComparisonTable.mainMetrics(root, point)));
    }
    blocks.add(ComparisonTable.describeError(root) + "\n");
    if (!otherTables.isEmpty()) {
      blocks.add(otherTables.strip().indent(4));
    }
    List<String> warnings = new ArrayList<>(ReportNotes.warnings(root));
    warnings.addAll(RunWarnings.formatAll(root));
    addList(blocks, "Warnings", warnings);
    addList(blocks, "Recommendation", RecommendationGenerator.generate(root));
    if (root.has(FaultMatrixSection.FIELD)) {
      var matrix = new FaultMatrixSection(root.get(FaultMatrixSection.FIELD));
      blocks.add("## Faults\n");
      blocks.add(matrix.title() + ". " + FaultMatrixSection.CAVEAT + "\n");
      blocks.add(table(matrix.longPauses(true)));
    }
    List<String> notes = new ArrayList<>(List.of(describeMachine(root)));
    notes.addAll(ReportNotes.all(root));
    root.at("/costs/assumptions").forEach(assumption -> notes.add(assumption.asText()));
    notes.removeAll(warnings);
    addList(blocks, "Setup and caveats", notes);
    return String.join("\n", blocks);
  }

  private static String describeMachine(JsonNode root) {
    JsonNode machine = root.path("machine");
    return "Machine: %s cores of %s, %s GiB, %s, %s. Quorate %s, measured at %s."
        .formatted(
            machine.path("cores").asText(),
            machine.path("cpu").asText("an unknown CPU"),
            Math.round(machine.path("memoryBytes").asDouble() / (1 << 30)),
            machine.path("os").asText(),
            machine.path("java").asText(),
            root.at("/versions/Quorate").asText(),
            root.path("made").asText());
  }

  private static void addList(List<String> blocks, String heading, List<String> items) {
    if (!items.isEmpty()) {
      blocks.add("## " + heading + "\n");
      blocks.add(
          items.stream().map(item -> "- " + escape(item) + "\n").collect(Collectors.joining()));
    }
  }

  private static String table(List<ComparisonTable.Line> lines) {
    return FaultMatrixSection.markdownTable(
        lines.stream()
            .map(line ->
                Stream.concat(Stream.of(line.title()), line.cells().stream())
                    .map(MarkdownSummary::escape)
                    .toList())
            .toList());
  }

  private static String escape(String text) {
    return text.replaceAll("\\p{Cntrl}", " ").replaceAll("[\\\\`*_\\[\\]<>|&~$]", "\\\\$0");
  }

  private static String quote(String argument) {
    return argument.matches("[\\w@%+=:,./-]+")
        ? argument
        : "'" + argument.replace("'", "'\\''") + "'";
  }
}
