// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import io.quorate.bench.TextTable;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** A table that renders as text, Markdown or HTML. Its first row and first column are headers. */
final class ReportTable {
  /** A cell as plain text, and as an HTML element. */
  record Cell(String text, String html) {
    static Cell of(String text, String style) {
      return new Cell(text, new HtmlBuilder().textElement("td", text, "class", style).toString());
    }

    /** Returns the header of a row. Only HTML shows the note, which has the given style. */
    static Cell title(String text, String note, String style) {
      HtmlBuilder html = new HtmlBuilder().open("th", "scope", "row").text(text).span(note, style);
      return new Cell(text, html.close().toString());
    }
  }

  private final List<String> header;
  private final List<List<Cell>> rows = new ArrayList<>();

  ReportTable(String corner, List<String> columns) {
    header = TextTable.row(corner, columns);
  }

  /** Adds a row with one cell for each item. */
  <T> ReportTable add(Cell title, List<T> items, Function<T, Cell> cell) {
    rows.add(Stream.concat(Stream.of(title), items.stream().map(cell)).toList());
    return this;
  }

  <T> ReportTable add(String title, List<T> items, Function<T, Cell> cell) {
    return add(Cell.title(title, "", ""), items, cell);
  }

  /** Adds a row of plain values. */
  <T> ReportTable addValues(String title, List<T> items, Function<T, String> text) {
    return add(title, items, item -> Cell.of(text.apply(item), "value"));
  }

  /** Returns the text of all cells. */
  List<List<String>> texts() {
    return Stream.concat(
            Stream.of(header), rows.stream().map(row -> row.stream().map(Cell::text).toList()))
        .toList();
  }

  String text() {
    return TextTable.underlined(texts());
  }

  /** Returns a table that can scroll. Screen readers announce its caption, unless that is empty. */
  String html(String caption, String legend) {
    HtmlBuilder html = new HtmlBuilder();
    if (caption.isEmpty()) {
      html.open("div", "class", "scroll", "tabindex", "0").open("table");
    } else {
      html.open("div", "class", "scroll", "tabindex", "0", "role", "region", "aria-label", caption);
      html.open("table").open("caption").text(caption).span(legend, "range").close();
    }
    html.open("thead").open("tr");
    header.forEach(title -> html.textElement("th", title, "scope", "col"));
    html.close().close().open("tbody");
    for (List<Cell> row : rows) {
      html.open("tr");
      row.forEach(cell -> html.raw(cell.html));
      html.closeLine();
    }
    return html.close().close().closeLine().toString();
  }
}
