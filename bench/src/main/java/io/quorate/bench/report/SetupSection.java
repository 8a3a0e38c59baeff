// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Renders the report section that lists the machine, versions and options. */
final class SetupSection {
  private SetupSection() {}

  static String of(JsonNode root) {
    HtmlBuilder html = new HtmlBuilder().open("div", "class", "columns");
    html.open("div").leaf("h3", "Machine");
    list(html, root.get("machine"));
    html.leaf("h3", "Versions");
    list(html, root.get("versions"));
    html.close().open("div").leaf("h3", "Options");
    list(html, root.get("options"));
    html.close().close();
    html.leaf(
        "p",
        root.get("options").has("runningGroup")
            ? "Only the load generator ran on this machine. The replicas use their own"
                + " configuration."
            : "Replicas use their default settings, except for those listed under Options. All"
                + " replicas and the load generator share this machine.",
        "class",
        "note");
    effectiveSettings(html, root);
    return html.toString();
  }

  /**
   * Renders the effective settings of each contender as a collapsed list. A sweep value gets its
   * own list if its settings differ.
   */
  private static void effectiveSettings(HtmlBuilder html, JsonNode root) {
    Map<String, Map<JsonNode, List<String>>> contenders = new LinkedHashMap<>();
    for (JsonNode row : root.get("table")) {
      JsonNode settings = row.get("everySetting");
      if (settings != null) {
        contenders
            .computeIfAbsent(row.get("contender").textValue(), name -> new LinkedHashMap<>())
            .computeIfAbsent(settings, same -> new ArrayList<>())
            .add(row.get("point").textValue());
      }
    }
    if (contenders.isEmpty()) {
      return;
    }
    html.leaf("h3", "Effective settings");
    contenders.forEach((contender, all) ->
        all.forEach((settings, points) -> {
          String at =
              all.size() == 1
                  ? ""
                  : " at "
                      + root.at("/sweep/option").textValue()
                      + " "
                      + ReportNumberFormatter.list(points);
          html.open("details")
              .leaf("summary", contender + at + ": " + settings.size() + " settings");
          list(html, settings);
          html.end();
        }));
  }

  private static void list(HtmlBuilder html, JsonNode object) {
    html.open("dl");
    items(html, object);
    html.end();
  }

  private static void items(HtmlBuilder html, JsonNode object) {
    for (Map.Entry<String, JsonNode> each : object.properties()) {
      JsonNode value = each.getValue();
      if (value.isObject()) {
        items(html, value);
        continue;
      }
      html.leaf("dt", title(each.getKey()));
      html.leaf("dd", text(each.getKey(), value));
    }
  }

  /** Converts a camel-case key to words. Configuration keys are left unchanged. */
  private static String title(String key) {
    return key.contains(".") || key.contains("RPC") || Character.isUpperCase(key.charAt(0))
        ? key
        : key.replaceAll("([A-Z])", " $1").toLowerCase(java.util.Locale.ROOT);
  }

  private static String text(String key, JsonNode value) {
    if (value.isArray()) {
      StringBuilder items = new StringBuilder();
      value.forEach(each -> items.append(items.isEmpty() ? "" : ", ").append(each.asText()));
      return items.toString();
    }
    return value.isIntegralNumber() && !key.equals("seed")
        ? ReportNumberFormatter.number(value.longValue())
        : value.asText();
  }
}
