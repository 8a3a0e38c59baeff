// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.support;

import io.quorate.bench.TextTable;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A text table whose columns are sized to fit their content. Control characters are escaped. */
public final class Table {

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
    int[] widths = TextTable.widths(rows);
    int from = 1;
    int width = widths[0];
    for (int i = 1; i < widths.length; i++) {
      if (i > from && width + TextTable.GAP + widths[i] > maxWidth) {
        printColumns(out, from, i);
        out.println();
        from = i;
        width = widths[0];
      }
      width += TextTable.GAP + widths[i];
    }
    printColumns(out, from, widths.length);
  }

  private void printColumns(PrintWriter out, int from, int to) {
    List<List<String>> cells =
        rows.stream()
            .map(row ->
                Stream.concat(Stream.of(row.getFirst()), row.subList(from, to).stream()).toList())
            .toList();
    // One write, so that a reader such as "grep -q" cannot close the pipe between two rows.
    out.println(
        TextTable.align(cells, to).stream()
            .map(String::stripTrailing)
            .collect(Collectors.joining(System.lineSeparator())));
  }
}
