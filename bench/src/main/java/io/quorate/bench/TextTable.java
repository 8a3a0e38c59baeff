// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Lays out tables of results for a terminal. */
public final class TextTable {
  private TextTable() {}

  /** Returns lines of equal length, with the first column aligned left and the others right. */
  public static List<String> align(List<List<String>> rows) {
    int[] widths = new int[rows.get(0).size()];
    for (List<String> row : rows) {
      Arrays.setAll(widths, column -> Math.max(widths[column], row.get(column).length()));
    }
    List<String> lines = new ArrayList<>();
    for (List<String> row : rows) {
      StringBuilder line = new StringBuilder(row.get(0));
      line.repeat(' ', widths[0] - line.length());
      for (int column = 1; column < widths.length; column++) {
        line.repeat(' ', 2 + widths[column] - row.get(column).length()).append(row.get(column));
      }
      lines.add(line.toString());
    }
    return lines;
  }
}
