// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Function;

/** Lays out tables for a terminal or as Markdown. A table is a list of rows, the header first. */
public final class TextTable {
  /** The number of spaces between two columns. */
  public static final int GAP = 2;

  private TextTable() {}

  /** Returns a modifiable row that has the title, followed by one cell for each item. */
  public static <T> List<String> row(String title, List<T> items, Function<T, String> cell) {
    List<String> row = new ArrayList<>(List.of(title));
    items.forEach(item -> row.add(cell.apply(item)));
    return row;
  }

  /** Returns a modifiable row that has the title, followed by the cells. */
  public static List<String> row(String title, List<String> cells) {
    return row(title, cells, Function.identity());
  }

  /** Aligns the columns and underlines the header. The text ends with a newline. */
  public static String underlined(List<List<String>> rows) {
    List<String> lines = align(rows);
    lines.add(1, "-".repeat(lines.getFirst().length()));
    return String.join("\n", lines) + "\n";
  }

  /** Returns a Markdown table. The cells are not escaped. */
  public static String markdown(List<List<String>> rows) {
    List<String> lines = new ArrayList<>();
    rows.forEach(row -> lines.add("| " + String.join(" | ", row) + " |\n"));
    lines.add(1, "|---".repeat(rows.getFirst().size()) + "|\n");
    return String.join("", lines);
  }

  /** Returns lines of equal length, with the first column aligned left and the others right. */
  public static List<String> align(List<List<String>> rows) {
    return align(rows, 1);
  }

  /** Returns lines of equal length, with the first columns aligned left and the others right. */
  public static List<String> align(List<List<String>> rows, int leftColumns) {
    int[] widths = widths(rows);
    List<String> lines = new ArrayList<>();
    for (List<String> row : rows) {
      StringJoiner line = new StringJoiner(" ".repeat(GAP));
      for (int column = 0; column < widths.length; column++) {
        String cell = row.get(column);
        String padding = " ".repeat(widths[column] - cell.length());
        line.add(column < leftColumns ? cell + padding : padding + cell);
      }
      lines.add(line.toString());
    }
    return lines;
  }

  /** Returns the length of the longest cell in each column. */
  public static int[] widths(List<List<String>> rows) {
    int[] widths = new int[rows.getFirst().size()];
    for (List<String> row : rows) {
      Arrays.setAll(widths, column -> Math.max(widths[column], row.get(column).length()));
    }
    return widths;
  }
}
