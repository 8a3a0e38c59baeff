// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;

/** Derives the warnings and notes that apply to a whole comparison. */
final class ReportNotes {
  /** The CPU usage of other processes, in percent, that triggers a warning. */
  private static final int BUSY_PERCENT = 10;

  private static final int COMPILER_PERCENT_MAX = 25;

  private ReportNotes() {}

  /** Returns warnings about conditions that make the results unreliable. */
  static List<String> warnings(JsonNode root) {
    List<String> warnings = new ArrayList<>();
    if (root.at("/disk/inMemory").asBoolean()) {
      warnings.add(
          ("The data directory is in memory (%s), so fsync has no effect. Pass"
                  + " --data-dir with a directory on a disk.")
              .formatted(root.at("/disk/fileSystem").asText()));
    }
    if (embeddedLatency(root).equals("none")) {
      warnings.add(
          "The object store had no latency, unlike a real bucket. Pass '--s3-latency"
              + " standard' or '--s3 URL'.");
    }
    double others = 0;
    boolean compiling = false;
    for (JsonNode row : root.get("table")) {
      others = Math.max(others, row.at("/figures/cpuPercentOfOthers/max").asDouble());
      compiling |= row.at("/figures/compilerPercent/mean").asDouble() > COMPILER_PERCENT_MAX;
    }
    if (compiling) {
      warnings.add(
          "The JIT compiler had not settled in all rounds. For peak speeds, pass '--warmup 20s'.");
    }
    if (others >= BUSY_PERCENT) {
      warnings.add(
          "High background load: other processes used up to %s%% of the CPU."
              .formatted(ReportNumberFormatter.formatNumber(Metric.round(others))));
    }
    return warnings;
  }

  /** Describes the disk, network, object store and history check. */
  static List<String> describeSetup(JsonNode root) {
    List<String> notes = new ArrayList<>();
    JsonNode disk = root.get("disk");
    if (disk != null) {
      notes.add(
          "Disk: %s (%s on %s), fsync p50 %s, p99 %s."
              .formatted(
                  disk.get("directory").asText(),
                  disk.get("fileSystem").asText(),
                  disk.get("device").asText(),
                  ReportNumberFormatter.withUnit(disk.get("syncMillis"), "ms"),
                  ReportNumberFormatter.withUnit(disk.get("syncP99Millis"), "ms")));
    }
    JsonNode options = root.get("options");
    notes.addFirst(describeWorkload(root));
    if (options.has("rttMillis")) {
      notes.add(
          "Network: "
              + ReportNumberFormatter.withUnit(options.get("rttMillis"), "ms")
              + " round trip added between replicas. The callers and the object store are not"
              + " delayed.");
      if (FailureTolerance.failureDomain(root).equals("region")) {
        notes.add("Costs: the prices are those of one region, and omit traffic between regions.");
      }
    }
    if (List.of("standard", "express").contains(embeddedLatency(root))) {
      notes.add(
          ("Object store: embedded, with modelled S3 latency (%s). A real bucket may be slower; see"
                  + " --s3.")
              .formatted(embeddedLatency(root)));
    }
    if (options.has("otherBuild")) {
      notes.add("Other build: " + options.get("otherBuild").asText() + ".");
    }
    notes.add(describeHistoryCheck(root));
    return notes;
  }

  private static String describeWorkload(JsonNode root) {
    JsonNode options = root.get("options");
    boolean ratis = root.get("table").findValuesAsText("contender").contains("ratis");
    int rate = options.path("ratePerSecond").asInt();
    return "Workload: %s on %s%s, %s, %s B per command%s, %s%% reads."
        .formatted(
            count(options.path("clients").asText("N"), "caller"),
            count(options.path("connections").asText("1"), "client"),
            ratis && !options.has("connections") ? " (more for Ratis)" : "",
            rate == 0 ? "at full speed" : ReportNumberFormatter.formatNumber(rate) + " calls/s",
            options.path("payloadBytes").asText("N"),
            options.has("stateMachine") ? " for " + options.get("stateMachine").asText() : "",
            options.path("readPercent").asInt());
  }

  private static String count(String number, String noun) {
    return number + " " + noun + (number.equals("1") ? "" : "s");
  }

  /** Describes how much of the history was checked and which checks were skipped. */
  static String describeHistoryCheck(JsonNode root) {
    long checked = 0;
    long total = 0;
    for (JsonNode run : root.get("runs")) {
      if (RunAggregator.isReference(run)) {
        continue;
      }
      checked += run.at("/history/checked").asLong();
      total += run.path("calls").asLong(run.get("answered").asLong());
    }
    String calls =
        checked < total
            ? "a sample (%s of %s calls)"
                .formatted(
                    ReportNumberFormatter.formatNumber(checked),
                    ReportNumberFormatter.formatNumber(total))
            : ReportNumberFormatter.formatNumber(checked) + " calls";
    if (root.get("options").has("stateMachine")) {
      return "History: checked the order of writes on "
          + calls
          + ", and that all replicas had the same results. Reads, lost writes and duplicates were"
          + " not checked.";
    }
    return "History: checked "
        + calls
        + " for linearizability, and all writes for loss and duplicates.";
  }

  /** Returns all warnings and notes. */
  static List<String> all(JsonNode root) {
    List<String> notes = warnings(root);
    notes.addAll(RunWarnings.formatAll(root));
    notes.addAll(describeSetup(root));
    JsonNode options = root.get("options");
    if (!options.has("runningGroup")) {
      notes.add(
          "Deployment: all replicas and callers shared one %s, with durability %s and fault %s."
              .formatted(
                  options.path("layout").asText().equals("local") ? "JVM" : "machine",
                  options.path("durability").asText(),
                  options.path("fault").asText()));
    }
    notes.add(
        "Failure tolerance and costs are modelled. Costs use list prices for the zones of one"
            + " region.");
    notes.add(
        "Each round measured "
            + options.path("durationSeconds").asText()
            + " s per contender. Short rounds can miss snapshots and compactions; see --duration.");
    if (embeddedLatency(root).equals("standard")) {
      notes.add(
          "The modelled S3 latency has a median of 30 ms per PUT. Third-party"
              + " measurements of Amazon S3 report 100 ms.");
    } else if (embeddedLatency(root).equals("express")) {
      notes.add("S3 Express One Zone stores data in a single availability zone.");
    }
    JsonNode burst = root.get("table").findValue(SavedResults.PUT_BURST_KEY);
    if (burst != null) {
      notes.add(
          "S3 ran with s3.put-burst="
              + burst.asText()
              + ". A larger allowance makes only short bursts faster.");
    }
    if (root.at("/options/ratePerSecond").intValue() == 0) {
      notes.add(
          "Each caller waits for a response before its next call, so an outage counts"
              + " as only one slow call per caller. Pass '--rate N' to send N calls per"
              + " second and include queueing time in the latency.");
    }
    return notes;
  }

  /**
   * Returns the latency model of the embedded object store, or an empty string if it was not used.
   */
  static String embeddedLatency(JsonNode root) {
    return ComparisonTable.anyHas(root.get("table"), "requestsPerThousand")
            && !root.get("options").has("runningGroup")
            && root.at("/options/s3").asText().equals("embedded")
        ? root.at("/options/s3Latency").asText()
        : "";
  }
}
