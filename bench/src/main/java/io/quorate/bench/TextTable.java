// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.StringJoiner;

/** Lays out tables for a terminal. */
public final class TextTable {
  /** The number of spaces between two columns. */
  public static final int GAP = 2;

  private TextTable() {}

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
