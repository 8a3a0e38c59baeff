// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.bench.report.Metric.Direction;
import io.quorate.bench.report.ReportTable.Cell;
import io.quorate.bench.report.ResultRow.Statistics;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The changes since a baseline comparison. A change must exceed the tolerance of its metric and,
 * given enough runs, pass a t-test. Only changes classified as worse are regressions.
 *
 * @param created when the baseline was recorded
 * @param sameMachine whether both comparisons ran on matching hardware
 * @param sameContenders whether both had the same contenders
 * @param differences the options that differ; if there are any, no change counts as a regression
 * @param changes the changes per contender and metric, in table order
 */
record BaselineComparison(
    String created,
    boolean sameMachine,
    boolean sameContenders,
    List<String> differences,
    List<Change> changes) {
  /** The options that may differ from the baseline. */
  private static final List<String> MAY_DIFFER =
      List.of("repeat", "backends", "seed", "otherBuild");

  /** The two-sided significance level. It is low, because each contender has several tests. */
  static final double SIGNIFICANCE = 0.01;

  /**
   * The classification of a change. Only metrics that are checked for regressions are classified as
   * better or worse.
   */
  enum Kind {
    NOISE("within noise", "value"),
    BETTER("better", "better"),
    WORSE("WORSE", "bad"),
    HIGHER("higher (informational)", "value"),
    LOWER("lower (informational)", "value");

    private final String label;
    private final String style;

    Kind(String label, String style) {
      this.label = label;
      this.style = style;
    }
  }

  /**
   * The old and new values of a contender's metric. {@code threshold} is the smallest detectable
   * change, as a fraction of the larger value.
   */
  record Change(
      String point,
      String contender,
      Metric metric,
      Statistics oldValue,
      Statistics newValue,
      Kind kind,
      double threshold) {

    void addTo(ReportTable table) {
      List<Cell> cells =
          List.of(
              Cell.of(ReportNumberFormatter.formatRange(oldValue, metric.unit), "value"),
              Cell.of(ReportNumberFormatter.formatRange(newValue, metric.unit), "value"),
              Cell.of(formatPercent(), "value"),
              Cell.of(kind.label, kind.style));
      table.add((contender + " " + point).strip() + ": " + metric.title, cells, cell -> cell);
    }

    /** Formats the smallest change for the worse that would have been reported. */
    String formatDetectable() {
      if (threshold > 0.995) {
        return "none";
      }
      return metric.better == Direction.MORE
          ? "-" + Math.round(100 * threshold) + "%"
          : "+" + Math.round(100 * threshold / (1 - threshold)) + "%";
    }

    /**
     * Formats the change as a percentage of the old value, or as {@code new} if it rose from zero.
     */
    String formatPercent() {
      double before = oldValue.median();
      double current = newValue.median();
      if (before == 0) {
        return current == 0 ? "±0%" : "new";
      }
      long percent = Math.round((current - before) / before * 100);
      return (percent == 0 ? "±" : percent > 0 ? "+" : "")
          + ReportNumberFormatter.formatNumber(percent)
          + "%";
    }
  }

  /**
   * Checks that a baseline was measured with the same options as the planned comparison, and that
   * the two have at least one contender in common.
   *
   * @throws IllegalArgumentException if either check fails
   */
  static void check(SavedResults baseline, Results planned) {
    List<String> different = differences(baseline.results(), planned);
    if (!different.isEmpty()) {
      throw new IllegalArgumentException(
          ("--against: %s was measured with different options (%s). Use the same options,"
                  + " or compare the files with 'quorate report'")
              .formatted(baseline.file(), String.join("; ", different)));
    }
    List<String> before = baseline.results().options().backends();
    if (planned.options().backends().stream().noneMatch(before::contains)) {
      throw noCommonContenders(baseline);
    }
  }

  private static IllegalArgumentException noCommonContenders(SavedResults baseline) {
    return new IllegalArgumentException(
        baseline.file() + " has no results for the selected backends and --sweep values");
  }

  private static List<String> differences(Results old, Results current) {
    SortedMap<String, String> before = options(old);
    SortedMap<String, String> after = options(current);
    TreeSet<String> keys = new TreeSet<>(before.keySet());
    keys.addAll(after.keySet());
    List<String> different = new ArrayList<>();
    for (String key : keys) {
      String oldValue = before.getOrDefault(key, "not set");
      String newValue = after.getOrDefault(key, "not set");
      if (!oldValue.equals(newValue)) {
        different.add("%s changed from %s to %s".formatted(key, oldValue, newValue));
      }
    }
    return different;
  }

  private static SortedMap<String, String> options(Results results) {
    SortedMap<String, String> options = new TreeMap<>();
    for (Map.Entry<String, JsonNode> each :
        ResultsJson.MAPPER.valueToTree(results.options()).properties()) {
      if (!MAY_DIFFER.contains(each.getKey())) {
        options.put(each.getKey(), canonical(each.getValue()));
      }
    }
    if (results.isSweep()) {
      options.put("sweep", ResultsJson.MAPPER.valueToTree(results.sweep()).toString());
    }
    return options;
  }

  private static String canonical(JsonNode value) {
    if (value.isObject()) {
      return value.propertyStream().map(Object::toString).sorted().toList().toString();
    }
    return value.toString();
  }

  /**
   * Compares new results with a baseline.
   *
   * @throws IllegalArgumentException if they have no contender in common
   */
  static BaselineComparison of(SavedResults baseline, Results current) {
    Results old = baseline.results();
    List<String> differences = differences(old, current);
    List<Change> changes = new ArrayList<>();
    for (ResultRow row : current.table()) {
      String point = row.point();
      String contender = row.contender();
      ResultRow before = old.row(point, contender);
      if (before != null) {
        int runs = Math.min(row.runs().size(), before.runs().size());
        for (Metric metric : Metric.values()) {
          Statistics oldValue = before.figures().get(metric.key);
          Statistics newValue = row.figures().get(metric.key);
          if (oldValue != null && newValue != null) {
            boolean noise = metric.withinNoise(oldValue, newValue, runs);
            double threshold = metric.tolerance(runs);
            if (runs >= Metric.RUNS_FOR_TEST) {
              RelativeDifference test =
                  RelativeDifference.independent(
                      before.samples(old, metric), row.samples(current, metric), SIGNIFICANCE);
              noise |= !test.isSignificant();
              threshold = Math.max(threshold, test.threshold());
            }
            Kind kind =
                noise ? Kind.NOISE : kind(metric, oldValue, newValue, differences.isEmpty());
            changes.add(new Change(point, contender, metric, oldValue, newValue, kind, threshold));
          }
        }
      }
    }
    if (changes.isEmpty()) {
      throw noCommonContenders(baseline);
    }
    return new BaselineComparison(
        old.made(),
        old.machine().hasSameHardware(current.machine()),
        old.options().backends().equals(current.options().backends()),
        differences,
        changes);
  }

  private static Kind kind(
      Metric metric, Statistics oldValue, Statistics newValue, boolean sameOptions) {
    boolean more = newValue.median() > oldValue.median();
    if (!metric.gatesRegression || !sameOptions) {
      return more ? Kind.HIGHER : Kind.LOWER;
    }
    return more == (metric.better == Direction.MORE) ? Kind.BETTER : Kind.WORSE;
  }

  /** Returns one sentence for each regression. */
  List<String> regressions() {
    List<String> sentences = new ArrayList<>();
    for (Change change : changes) {
      if (change.kind == Kind.WORSE) {
        sentences.add(
            "%s%s is worse than on %s: %s %s, was %s (%s, beyond noise)."
                .formatted(
                    change.contender,
                    change.point.isEmpty() ? "" : " at " + change.point,
                    created,
                    change.metric.title,
                    ReportNumberFormatter.formatRange(change.newValue, change.metric.unit),
                    ReportNumberFormatter.formatRange(change.oldValue, change.metric.unit),
                    change.formatPercent()));
      }
    }
    return sentences;
  }

  /**
   * Summarizes regressions per contender rather than per metric, because one cause often affects
   * several metrics.
   */
  String summarizeRegressions() {
    if (!differences.isEmpty()) {
      return "The options differ ("
          + String.join("; ", differences)
          + "), so no change counts as a regression.";
    }
    List<String> all = changes.stream().map(Change::contender).distinct().toList();
    List<String> worse =
        changes.stream()
            .filter(change -> change.kind == Kind.WORSE)
            .map(Change::contender)
            .distinct()
            .toList();
    String caveat =
        sameContenders ? "" : "The contenders have changed, which can shift the results. ";
    return worse.isEmpty()
        ? caveat + "No contender regressed."
        : caveat
            + "%s of %s contenders regressed: %s."
                .formatted(worse.size(), all.size(), ReportNumberFormatter.joinWithAnd(worse));
  }

  /** Returns a sentence that explains the noise thresholds. */
  static String describeNoiseThresholds() {
    return ("Values are medians with ranges. A change is noise if a t-test does not"
            + " confirm it at the 1%% level, or if the medians differ by at most %s%%."
            + " With fewer than %s runs, the noise thresholds are %s.")
        .formatted(
            Math.round(Metric.DRIFT * 100),
            Metric.RUNS_FOR_TEST,
            ReportNumberFormatter.joinWithAnd(
                Stream.of(Metric.Noise.values())
                    .filter(each -> each != Metric.Noise.NONE)
                    .map(each -> each.description)
                    .toList()));
  }

  /** Lists the smallest regressions that these runs could have detected. */
  String describeSensitivity() {
    Map<String, List<String>> limits = new LinkedHashMap<>();
    for (Change change : changes) {
      if (List.of(Metric.PER_SECOND, Metric.P50, Metric.P99, Metric.GAP).contains(change.metric)) {
        limits
            .computeIfAbsent(
                (change.contender + " " + change.point).strip(), name -> new ArrayList<>())
            .add(change.metric.title + " " + change.formatDetectable());
      }
    }
    StringBuilder text = new StringBuilder("Smallest detectable change (--repeat lowers it):");
    limits.forEach(
        (name, each) -> text.append("\n  " + name + ": " + String.join(", ", each) + "."));
    return text.toString();
  }

  /** Explains which changes affect the exit status. */
  static String describeExitStatus() {
    return "Only a regression in one of these metrics causes exit status 1: %s."
        .formatted(
            ReportNumberFormatter.joinWithAnd(
                Stream.of(Metric.values())
                    .filter(each -> each.gatesRegression)
                    .map(each -> each.title)
                    .toList()));
  }

  /**
   * Renders a terminal table with the change in throughput and all other changes that exceed the
   * noise threshold.
   */
  String render() {
    List<Change> shown =
        changes.stream()
            .filter(change -> change.kind != Kind.NOISE || change.metric == Metric.PER_SECOND)
            .toList();
    return table("since " + created, shown).text()
        + "Medians, with the range of the rounds. Not shown: %s change(s) within noise.%n"
            .formatted(changes.size() - shown.size())
        + describeSensitivity()
        + "\n"
        + describeExitStatus()
        + "\n"
        + (sameMachine ? "" : "The results come from different machines.\n")
        + summarizeRegressions()
        + "\n";
  }

  String html() {
    HtmlBuilder html = new HtmlBuilder();
    html.open("section", "id", "against", "aria-labelledby", "against-title");
    html.textElement("h2", "Changes since " + created, "id", "against-title");
    html.textElement("p", summarizeRegressions()).textElement("p", describeSensitivity());
    String machines = sameMachine ? "" : " The results come from different machines.";
    html.textElement(
        "p", describeNoiseThresholds() + " " + describeExitStatus() + machines, "class", "note");
    List<Change> beyond = changes.stream().filter(each -> each.kind != Kind.NOISE).toList();
    if (beyond.isEmpty()) {
      html.textElement("p", "All changes are within noise.");
    } else {
      html.raw(table("", beyond).html("Changes beyond noise", ""));
    }
    html.open("details").textElement("summary", "All " + changes.size() + " changes");
    return html.raw(table("", changes).html("All changes", "")).close().close().toString();
  }

  private static ReportTable table(String corner, List<Change> changes) {
    ReportTable table = new ReportTable(corner, List.of("before", "after", "change", ""));
    changes.forEach(change -> change.addTo(table));
    return table;
  }
}
