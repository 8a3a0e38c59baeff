// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import io.quorate.bench.TextTable;
import io.quorate.bench.report.BaselineComparison.Change;
import java.util.List;

/** Renders the report section on changes since the baseline. */
final class BaselineSectionRenderer {
  private BaselineSectionRenderer() {}

  static String render(BaselineComparison baselineChanges) {
    HtmlBuilder html = new HtmlBuilder();
    html.open("section", "id", "against", "aria-labelledby", "against-title");
    html.textElement("h2", "Changes since " + baselineChanges.created(), "id", "against-title");
    html.textElement("p", baselineChanges.summarizeRegressions());
    html.textElement("p", baselineChanges.describeSensitivity());
    html.textElement(
        "p",
        BaselineComparison.describeNoiseThresholds()
            + " "
            + BaselineComparison.describeExitStatus()
            + (baselineChanges.sameMachine() ? "" : " The results come from different machines."),
        "class",
        "note");
    List<Change> beyond =
        baselineChanges.changes().stream()
            .filter(each -> each.kind() != BaselineComparison.Kind.NOISE)
            .toList();
    if (beyond.isEmpty()) {
      html.textElement("p", "All changes are within noise.");
    } else {
      appendTable(html, "Changes beyond noise", beyond);
    }
    html.open("details")
        .textElement("summary", "All " + baselineChanges.changes().size() + " changes");
    appendTable(html, "All changes", baselineChanges.changes());
    return html.close().close().toString();
  }

  private static void appendTable(HtmlBuilder html, String caption, List<Change> changes) {
    html.openTable(caption).close().header(TextTable.row("", Change.COLUMNS));
    for (Change change : changes) {
      html.openRow(change.title());
      change.values().forEach(value -> html.textElement("td", value));
      String style =
          switch (change.kind()) {
            case WORSE -> "bad";
            case BETTER -> "better";
            case NOISE, HIGHER, LOWER -> "value";
          };
      html.textElement("td", change.kind().label(), "class", style).closeLine();
    }
    html.closeTable();
  }
}
