// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import io.quorate.bench.report.BaselineComparison.Change;
import java.util.List;

/** Renders the report section on changes since the baseline. */
final class BaselineSection {
  private BaselineSection() {}

  static String of(BaselineComparison baselineChanges) {
    HtmlBuilder html = new HtmlBuilder();
    html.open("section", "id", "against", "aria-labelledby", "against-title");
    html.leaf("h2", "Changes since " + baselineChanges.created(), "id", "against-title");
    html.leaf("p", baselineChanges.verdict());
    html.leaf(
        "p",
        BaselineComparison.noise()
            + " "
            + BaselineComparison.rule()
            + (baselineChanges.sameMachine() ? "" : " The results come from different machines."),
        "class",
        "note");
    List<Change> beyond =
        baselineChanges.changes().stream()
            .filter(each -> each.kind() != BaselineComparison.Kind.NOISE)
            .toList();
    if (beyond.isEmpty()) {
      html.leaf("p", "All changes are within noise.");
    } else {
      table(html, "Changes beyond noise", beyond);
    }
    html.open("details").leaf("summary", "All " + baselineChanges.changes().size() + " changes");
    table(html, "All changes", baselineChanges.changes());
    return html.close().close().toString();
  }

  private static void table(HtmlBuilder html, String caption, List<Change> changes) {
    html.open("div", "class", "scroll", "tabindex", "0", "role", "region", "aria-label", caption);
    html.open("table").leaf("caption", caption).open("thead").open("tr");
    for (String head : List.of("", "before", "after", "change", "")) {
      html.leaf("th", head, "scope", "col");
    }
    html.close().close().open("tbody");
    for (Change change : changes) {
      String point = change.point().isEmpty() ? "" : " " + change.point();
      html.open("tr");
      html.leaf("th", change.contender() + point + ": " + change.metric().title(), "scope", "row");
      html.leaf("td", ReportNumberFormatter.range(change.was(), change.metric().unit()));
      html.leaf("td", ReportNumberFormatter.range(change.is(), change.metric().unit()));
      html.leaf("td", change.percent());
      String style =
          switch (change.kind()) {
            case WORSE -> "bad";
            case BETTER -> "better";
            case NOISE, HIGHER, LOWER -> "value";
          };
      html.leaf("td", change.kind().words(), "class", style).end();
    }
    html.close().close().end();
  }
}
