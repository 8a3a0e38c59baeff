// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import io.quorate.bench.compare.DiskProfile;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Derives the warnings and notes that apply to a whole comparison. */
final class ReportNotes {
  /** The CPU usage of other processes, in percent, that triggers a warning. */
  private static final int BUSY_PERCENT = 10;

  private static final int COMPILER_PERCENT_MAX = 25;

  private ReportNotes() {}

  /** Returns warnings about conditions that make the results unreliable. */
  static List<String> warnings(Results results) {
    List<String> warnings = new ArrayList<>();
    DiskProfile disk = results.disk();
    if (disk != null && disk.inMemory()) {
      warnings.add(
          ("The data directory is in memory (%s), so fsync has no effect. Pass"
                  + " --data-dir with a directory on a disk.")
              .formatted(disk.fileSystem()));
    }
    if (embeddedLatency(results).equals("none")) {
      warnings.add(
          "The object store had no latency, unlike a real bucket. Pass '--s3-latency"
              + " standard' or '--s3 URL'.");
    }
    double others = 0;
    boolean compiling = false;
    for (ResultRow row : results.table()) {
      if (row.has(Metric.CPU_OF_OTHERS)) {
        others = Math.max(others, row.figure(Metric.CPU_OF_OTHERS).max());
      }
      compiling |= row.mean(Metric.COMPILER) > COMPILER_PERCENT_MAX;
    }
    if (compiling) {
      warnings.add(
          "The JIT compiler had not settled in all rounds. For peak speeds, pass '--warmup 20s'.");
    }
    if (others >= BUSY_PERCENT) {
      warnings.add(
          "High background load: other processes used up to %s%% of the CPU."
              .formatted(ReportNumberFormatter.formatNumber(others)));
    }
    return warnings;
  }

  /** Describes the disk, network, object store and history check. */
  static List<String> describeSetup(Results results) {
    List<String> notes = new ArrayList<>();
    DiskProfile disk = results.disk();
    if (disk != null) {
      notes.add(
          "Disk: %s (%s on %s), fsync p50 %s, p99 %s."
              .formatted(
                  disk.directory(),
                  disk.fileSystem(),
                  disk.device(),
                  ReportNumberFormatter.withUnit(disk.syncMillis(), "ms"),
                  ReportNumberFormatter.withUnit(disk.syncP99Millis(), "ms")));
    }
    ResultOptions options = results.options();
    notes.addFirst(describeWorkload(results));
    if (options.rttMillis() > 0) {
      notes.add(
          "Network: "
              + ReportNumberFormatter.withUnit(options.rttMillis(), "ms")
              + " round trip added between replicas. The callers and the object store are not"
              + " delayed.");
      if (FailureTolerance.failureDomain(results).equals("region")) {
        notes.add("Costs: the prices are those of one region, and omit traffic between regions.");
      }
    }
    if (List.of("standard", "express").contains(embeddedLatency(results))) {
      notes.add(
          ("Object store: embedded, with modelled S3 latency (%s). A real bucket may be slower; see"
                  + " --s3.")
              .formatted(embeddedLatency(results)));
    }
    if (!options.otherBuild().isEmpty()) {
      notes.add("Other build: " + options.otherBuild() + ".");
    }
    notes.add(describeHistoryCheck(results));
    return notes;
  }

  private static String describeWorkload(Results results) {
    ResultOptions options = results.options();
    boolean ratis = ResultRow.names(results.table()).contains("ratis");
    long rate = options.ratePerSecond();
    return "Workload: %s on %s%s, %s, %s B per command%s, %s%% reads."
        .formatted(
            count(Objects.toString(options.clients(), "N"), "caller"),
            count(Integer.toString(Math.max(1, options.connections())), "client"),
            ratis && options.connections() == 0 ? " (more for Ratis)" : "",
            rate == 0 ? "at full speed" : ReportNumberFormatter.formatNumber(rate) + " calls/s",
            Objects.toString(options.payloadBytes(), "N"),
            options.stateMachine() != null ? " for " + options.stateMachine() : "",
            options.readPercent());
  }

  private static String count(String number, String noun) {
    return number + " " + noun + (number.equals("1") ? "" : "s");
  }

  /** Describes how much of the history was checked and which checks were skipped. */
  static String describeHistoryCheck(Results results) {
    long checked = 0;
    long total = 0;
    for (ResultRun run : results.runs()) {
      if (run.isReference()) {
        continue;
      }
      checked += run.history().checked();
      total += run.calls();
    }
    String calls =
        checked < total
            ? "a sample (%s of %s calls)"
                .formatted(
                    ReportNumberFormatter.formatNumber(checked),
                    ReportNumberFormatter.formatNumber(total))
            : ReportNumberFormatter.formatNumber(checked) + " calls";
    if (results.options().stateMachine() != null) {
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
  static List<String> all(Results results) {
    List<String> notes = warnings(results);
    notes.addAll(RunWarnings.formatAll(results));
    notes.addAll(describeSetup(results));
    ResultOptions options = results.options();
    if (options.runningGroup() == null) {
      notes.add(
          "Deployment: all replicas and callers shared one %s, with durability %s and fault %s."
              .formatted(
                  options.layout().equals("local") ? "JVM" : "machine",
                  options.durability(),
                  options.fault()));
    }
    notes.add(
        "Failure tolerance and costs are modelled. Costs use list prices for the zones of one"
            + " region.");
    notes.add(
        "Each round measured "
            + ReportNumberFormatter.formatNumber(options.durationSeconds())
            + " s per contender. Short rounds can miss snapshots and compactions; see --duration.");
    if (embeddedLatency(results).equals("standard")) {
      notes.add(
          "The modelled S3 latency has a median of 30 ms per PUT. Third-party"
              + " measurements of Amazon S3 report 100 ms.");
    } else if (embeddedLatency(results).equals("express")) {
      notes.add("S3 Express One Zone stores data in a single availability zone.");
    }
    results.table().stream()
        .map(row -> row.everySetting().get(SavedResults.PUT_BURST_KEY))
        .filter(Objects::nonNull)
        .findFirst()
        .ifPresent(burst ->
            notes.add(
                "S3 ran with s3.put-burst="
                    + burst
                    + ". A larger allowance makes only short bursts faster."));
    if (results.options().ratePerSecond() == 0) {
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
  static String embeddedLatency(Results results) {
    return results.table().stream().anyMatch(ResultRow::usesBucket)
            && results.options().runningGroup() == null
            && results.options().s3().equals("embedded")
        ? results.options().s3Latency()
        : "";
  }
}
