// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A chart and its table. The page's script draws the chart from the cells of the table, and shows
 * their text in tooltips, so the two cannot disagree.
 */
final class Plot {
  /** An axis. {@code page.js} defines the scales. */
  record Axis(String title, String scale) {
    static Axis linear(String title) {
      return new Axis(title, "linear");
    }

    static Axis logarithmic(String title) {
      return new Axis(title, "logarithmic");
    }

    static Axis percentile(String title) {
      return new Axis(title, "percentile");
    }
  }

  /**
   * A line of the chart, and a column of the table. The contender determines its color.
   *
   * @param faultAt where the x axis gets a mark for the fault, if anywhere
   */
  record Series(String contender, String label, @Nullable Double faultAt) {
    static Series of(String contender) {
      return new Series(contender, contender, null);
    }
  }

  /** A point of a line, and the text of its cell, which includes the unit. */
  record Point(double x, double y, String text) {}

  private final HtmlBuilder html = new HtmlBuilder();

  /**
   * Starts a plot without rows.
   *
   * @param name identifies the kind of plot in the page
   * @param rowTitle the heading of the table's first column
   */
  Plot(
      String name,
      String title,
      String caption,
      Axis x,
      Axis y,
      String rowTitle,
      List<Series> series) {
    html.open("figure", "data-plot", name);
    html.textElement("h3", title).textElement("figcaption", caption);
    html.open("div", "class", "plot");
    html.textElement(
        "canvas", "",
        "role", "img",
        "aria-label", title + ". " + caption,
        "data-x-title", x.title,
        "data-x-scale", x.scale,
        "data-y-title", y.title,
        "data-y-scale", y.scale);
    html.close().open("details").textElement("summary", "Show as table");
    html.open("div", "class", "scroll", "tabindex", "0").open("table").open("thead").open("tr");
    html.textElement("th", rowTitle, "scope", "col");
    for (Series each : series) {
      html.textElement(
          "th",
          each.label,
          "scope",
          "col",
          "data-series",
          each.contender,
          "data-fault",
          each.faultAt == null ? "" : each.faultAt.toString());
    }
    html.close().close().open("tbody");
  }

  /** Adds a row. {@code items} has one element for each series, which may lack a point. */
  <T> void addRow(String label, List<T> items, Function<T, @Nullable Point> points) {
    html.open("tr").textElement("th", label, "scope", "row");
    for (T item : items) {
      Point point = points.apply(item);
      if (point == null) {
        html.textElement("td", "–");
      } else {
        html.textElement(
            "td",
            point.text,
            "data-x",
            Double.toString(point.x),
            "data-y",
            Double.toString(point.y));
      }
    }
    html.closeLine();
  }

  String html() {
    return html + "</tbody></table></div></details></figure>\n";
  }
}
