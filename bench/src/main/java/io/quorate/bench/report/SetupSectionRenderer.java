// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Renders the report section that lists the machine, versions and options. */
final class SetupSectionRenderer {
  /** The option {@code clients} counts callers. */
  private static final Map<String, String> CALLER_TITLES =
      Map.of("clients", "callers", "callers", "caller mode");

  private SetupSectionRenderer() {}

  static String render(Results results) {
    HtmlBuilder html = new HtmlBuilder().open("div", "class", "columns");
    html.open("div").textElement("h3", "Machine");
    appendList(html, results.machine());
    html.textElement("h3", "Versions");
    appendList(html, results.versions());
    html.close().open("div").textElement("h3", "Options");
    appendList(html, results.options());
    html.close().close();
    html.textElement(
        "p",
        results.options().runningGroup() != null
            ? "Only the load generator ran on this machine. The replicas use their own"
                + " configuration."
            : "Replicas use their default settings, except for those listed under Options. All"
                + " replicas and the load generator share this machine.",
        "class",
        "note");
    appendEffectiveSettings(html, results);
    return html.toString();
  }

  /**
   * Renders the effective settings of each contender as a collapsed list. A sweep value gets its
   * own list if its settings differ.
   */
  private static void appendEffectiveSettings(HtmlBuilder html, Results results) {
    Map<String, Map<Map<String, String>, List<String>>> contenders = new LinkedHashMap<>();
    for (ResultRow row : results.table()) {
      if (!row.everySetting().isEmpty()) {
        contenders
            .computeIfAbsent(row.contender(), name -> new LinkedHashMap<>())
            .computeIfAbsent(row.everySetting(), same -> new ArrayList<>())
            .add(row.point());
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
                  : " at " + results.sweptName() + " " + ReportNumberFormatter.joinWithAnd(points);
          html.open("details")
              .textElement("summary", contender + at + ": " + settings.size() + " settings");
          appendList(html, settings);
          html.closeLine();
        }));
  }

  private static void appendList(HtmlBuilder html, Object recordOrMap) {
    html.open("dl");
    appendItems(html, ResultsJson.MAPPER.valueToTree(recordOrMap));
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
      return value.valueStream().map(JsonNode::asText).collect(Collectors.joining(", "));
    }
    return value.isIntegralNumber() && !key.equals("seed")
        ? ReportNumberFormatter.formatNumber(value.longValue())
        : value.asText();
  }
}
