// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Renders the report section that lists the machine, versions and options. */
final class SetupSectionRenderer {
  /** The released option {@code clients} counts callers. */
  private static final Map<String, String> CALLER_TITLES =
      Map.of("clients", "callers", "callers", "caller mode");

  private SetupSectionRenderer() {}

  static String render(JsonNode root) {
    HtmlBuilder html = new HtmlBuilder().open("div", "class", "columns");
    html.open("div").textElement("h3", "Machine");
    appendList(html, root.get("machine"));
    html.textElement("h3", "Versions");
    appendList(html, root.get("versions"));
    html.close().open("div").textElement("h3", "Options");
    appendList(html, root.get("options"));
    html.close().close();
    html.textElement(
        "p",
        root.get("options").has("runningGroup")
            ? "Only the load generator ran on this machine. The replicas use their own"
                + " configuration."
            : "Replicas use their default settings, except for those listed under Options. All"
                + " replicas and the load generator share this machine.",
        "class",
        "note");
    appendEffectiveSettings(html, root);
    return html.toString();
  }

  /**
   * Renders the effective settings of each contender as a collapsed list. A sweep value gets its
   * own list if its settings differ.
   */
  private static void appendEffectiveSettings(HtmlBuilder html, JsonNode root) {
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
    html.textElement("h3", "Effective settings");
    contenders.forEach((contender, all) ->
        all.forEach((settings, points) -> {
          String at =
              all.size() == 1
                  ? ""
                  : " at "
                      + ReportNumberFormatter.sweptName(root)
                      + " "
                      + ReportNumberFormatter.joinWithAnd(points);
          html.open("details")
              .textElement("summary", contender + at + ": " + settings.size() + " settings");
          appendList(html, settings);
          html.closeLine();
        }));
  }

  private static void appendList(HtmlBuilder html, JsonNode object) {
    html.open("dl");
    appendItems(html, object);
    html.closeLine();
  }

  private static void appendItems(HtmlBuilder html, JsonNode object) {
    for (Map.Entry<String, JsonNode> each : object.properties()) {
      JsonNode value = each.getValue();
      if (value.isObject()) {
        appendItems(html, value);
        continue;
      }
      html.textElement("dt", toTitle(each.getKey()));
      html.textElement("dd", formatValue(each.getKey(), value));
    }
  }

  /** Converts a camel-case key to words. Configuration keys are left unchanged. */
  private static String toTitle(String key) {
    if (CALLER_TITLES.containsKey(key)) {
      return CALLER_TITLES.get(key);
    }
    return key.contains(".") || key.contains("RPC") || Character.isUpperCase(key.charAt(0))
        ? key
        : key.replaceAll("([A-Z])", " $1").toLowerCase(java.util.Locale.ROOT);
  }

  private static String formatValue(String key, JsonNode value) {
    if (value.isArray()) {
      StringBuilder items = new StringBuilder();
      value.forEach(each -> items.append(items.isEmpty() ? "" : ", ").append(each.asText()));
      return items.toString();
    }
    return value.isIntegralNumber() && !key.equals("seed")
        ? ReportNumberFormatter.formatNumber(value.longValue())
        : value.asText();
  }
}
