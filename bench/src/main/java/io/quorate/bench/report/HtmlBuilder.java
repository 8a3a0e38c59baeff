// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import java.util.ArrayList;
import java.util.List;

/** Builds an HTML fragment. All text and attribute values are escaped. */
final class HtmlBuilder {
  private final StringBuilder out = new StringBuilder();
  private final List<String> open = new ArrayList<>();

  /** Opens an element. {@code attributes} alternates names and values. */
  HtmlBuilder open(String element, String... attributes) {
    out.append('<').append(element);
    for (int i = 0; i < attributes.length; i += 2) {
      out.append(' ').append(attributes[i]);
      out.append("=\"").append(escape(attributes[i + 1])).append('"');
    }
    out.append('>');
    open.add(element);
    return this;
  }

  /** Closes the element that was opened last. */
  HtmlBuilder close() {
    out.append("</").append(open.remove(open.size() - 1)).append('>');
    return this;
  }

  /** Closes the current element and starts a new line. */
  HtmlBuilder closeLine() {
    close();
    out.append('\n');
    return this;
  }

  HtmlBuilder text(String text) {
    out.append(escape(text));
    return this;
  }

  /** Adds an element that contains only text. */
  HtmlBuilder textElement(String element, String text, String... attributes) {
    return open(element, attributes).text(text).close();
  }

  /** Adds a table whose first row and first column are headers. */
  HtmlBuilder table(List<List<String>> rows) {
    openTable().header(rows.getFirst());
    rows.stream().skip(1).forEach(this::row);
    return closeTable();
  }

  /** Opens a table that can scroll. Its {@link #header} must follow. */
  HtmlBuilder openTable() {
    return open("div", "class", "scroll", "tabindex", "0").open("table");
  }

  /** Opens a table that screen readers announce, and its caption, which the caller must close. */
  HtmlBuilder openTable(String caption) {
    open("div", "class", "scroll", "tabindex", "0", "role", "region", "aria-label", caption);
    return open("table").open("caption").text(caption);
  }

  /** Adds the column titles, and opens the body of the table. */
  HtmlBuilder header(List<String> titles) {
    open("thead").open("tr");
    titles.forEach(title -> textElement("th", title, "scope", "col"));
    return close().close().open("tbody");
  }

  /** Opens a row and adds its title. */
  HtmlBuilder openRow(String title) {
    return open("tr").textElement("th", title, "scope", "row");
  }

  /** Adds a row whose first cell is its title. The other cells get the attributes. */
  HtmlBuilder row(List<String> cells, String... attributes) {
    openRow(cells.getFirst());
    cells.stream().skip(1).forEach(cell -> textElement("td", cell, attributes));
    return closeLine();
  }

  HtmlBuilder closeTable() {
    return close().close().closeLine();
  }

  static String escape(String text) {
    return text.replace("&", "&amp;")
        .replace("<", "&lt;")
        .replace(">", "&gt;")
        .replace("\"", "&quot;");
  }

  @Override
  public String toString() {
    return out.toString();
  }
}
