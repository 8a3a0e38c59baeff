// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.support;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Stream;

/** A text table whose columns are sized to fit their content. Control characters are escaped. */
public final class Table {
  private static final int GAP = 2;

  private final List<List<String>> rows = new ArrayList<>();

  public Table(String... headings) {
    rows.add(List.of(headings));
  }

  public void add(String... cells) {
    rows.add(Stream.of(cells).map(FormatUtils::escapeControlCharacters).toList());
  }

  public void print(PrintWriter out) {
    print(out, Integer.MAX_VALUE);
  }

  /**
   * Prints the table within a line width. Columns that do not fit continue in another table, which
   * repeats the first column. Cells are never truncated.
   */
  public void print(PrintWriter out, int maxWidth) {
    int[] widths = new int[rows.getFirst().size()];
    for (List<String> row : rows) {
      for (int i = 0; i < widths.length; i++) {
        widths[i] = Math.max(widths[i], row.get(i).length());
      }
    }
    int from = 1;
    int width = widths[0];
    for (int i = 1; i < widths.length; i++) {
      if (i > from && width + GAP + widths[i] > maxWidth) {
        printColumns(out, widths, from, i);
        out.println();
        from = i;
        width = widths[0];
      }
      width += GAP + widths[i];
    }
    printColumns(out, widths, from, widths.length);
  }

  private void printColumns(PrintWriter out, int[] widths, int from, int to) {
    // One write, so that a reader such as "grep -q" cannot close the pipe between two rows.
    StringJoiner lines = new StringJoiner(System.lineSeparator());
    for (List<String> row : rows) {
      StringBuilder line = new StringBuilder(row.getFirst());
      int start = widths[0] + GAP;
      for (int i = from; i < to; i++) {
        line.repeat(' ', start - line.length()).append(row.get(i));
        start += widths[i] + GAP;
      }
      lines.add(line.toString().stripTrailing());
    }
    out.println(lines);
  }
}
