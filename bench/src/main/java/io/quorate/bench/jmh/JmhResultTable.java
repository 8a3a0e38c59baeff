// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.jmh;

import io.quorate.bench.TempDirectories;
import io.quorate.bench.TextTable;
import io.quorate.bench.report.MeanEstimate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.openjdk.jmh.infra.BenchmarkParams;
import org.openjdk.jmh.results.RunResult;

/** Formats the results of {@link SharedBenchmark} as one table with a column per backend. */
final class JmhResultTable {
  private static final List<String> METHODS =
      List.of("writeThroughput", "writeLatency", "linearizableRead");
  private static final List<String> LABELS =
      List.of("write throughput", "write latency", "linearizable read");

  private JmhResultTable() {}

  /**
   * Returns the lines of the table and its notes, or an empty list if there are no results from
   * {@link SharedBenchmark}.
   */
  static List<String> format(List<String> backends, Collection<RunResult> results) {
    List<RunResult> shared =
        results.stream()
            .filter(result -> BenchmarkSelection.isShared(result.getParams().getBenchmark()))
            .sorted(
                Comparator.comparing(
                        (RunResult each) -> !variant(each).equals(SharedBenchmark.MEMORY))
                    .thenComparing(JmhResultTable::variant)
                    .thenComparingInt(each -> METHODS.indexOf(methodName(each.getParams()))))
            .toList();
    if (shared.isEmpty()) {
      return List.of();
    }
    Map<String, Map<String, String>> cells = new LinkedHashMap<>();
    for (RunResult result : shared) {
      cells
          .computeIfAbsent(label(result), label -> new HashMap<>())
          .put(result.getParams().getParam("backend"), MeanEstimate.describe(scores(result)));
    }
    List<List<String>> rows = new ArrayList<>();
    rows.add(TextTable.row("", backends));
    cells.forEach((label, scores) ->
        rows.add(TextTable.row(label, backends, name -> scores.getOrDefault(name, "failed"))));
    List<String> lines = TextTable.align(rows);
    lines.add("");
    lines.addAll(notes(backends, shared));
    return lines;
  }

  /** Returns the name of the benchmark method without its class. */
  static String methodName(BenchmarkParams params) {
    return params.getBenchmark().substring(params.getBenchmark().lastIndexOf('.') + 1);
  }

  /** Returns one score per group. The iterations of one group are not independent samples. */
  private static double[] scores(RunResult result) {
    return result.getBenchmarkResults().stream()
        .mapToDouble(group -> group.getPrimaryResult().getScore())
        .toArray();
  }

  private static String variant(RunResult result) {
    return result.getParams().getParam("variant");
  }

  private static String label(RunResult result) {
    BenchmarkParams params = result.getParams();
    int callers =
        params.getThreads()
            * Integer.parseInt(Objects.requireNonNullElse(params.getParam("callers"), "1"));
    return "%s: %s, %s (%s)"
        .formatted(
            variant(result),
            LABELS.get(METHODS.indexOf(methodName(params))),
            callers == 1 ? "1 caller" : callers + " callers",
            result.getPrimaryResult().getScoreUnit());
  }

  private static List<String> notes(List<String> backends, List<RunResult> results) {
    List<String> notes = new ArrayList<>();
    int groups = scores(results.getFirst()).length;
    notes.add(
        groups == 1
            ? "Each score is from one group, so its margin of error is unknown."
            : "Mean of "
                + groups
                + " separately started groups ± the 95% confidence interval, or (lowest to highest)"
                + " if they are few or vary widely.");
    if (results.getFirst().getParams().getForks() == 0) {
      notes.add("Quick run: all backends shared one JVM. For results to publish, pass '-f 4'.");
    }
    notes.add(
        "Three replicas and the default client run"
            + " in one JVM, with "
            + BenchmarkCommands.BYTES
            + "-byte commands.");
    List<String> variants = results.stream().map(JmhResultTable::variant).toList();
    if (variants.contains(SharedBenchmark.MEMORY)) {
      notes.add(
          "memory: no network or disk, so nothing is durable. A snapshot is taken after"
              + " every 16 MiB of log to limit heap usage.");
    }
    List<String> transports =
        variants.stream().filter(name -> !name.equals(SharedBenchmark.MEMORY)).distinct().toList();
    for (String name : transports) {
      notes.add(
          "%s: %s; fsync before each acknowledgement, in %s."
              .formatted(
                  name,
                  name.equals(SharedBenchmark.GRPC) ? "gRPC on loopback" : "a transport plugin",
                  dataLocation()));
    }
    if (!transports.isEmpty() && backends.contains("s3")) {
      notes.add("      The S3 server runs locally with fsync enabled and no added latency.");
    }
    SortedMap<String, String> changed = new TreeMap<>();
    if (backends.contains("s3")) {
      changed.put("quorate.s3.max-puts-per-second", "0 (no limit)");
    }
    backends.forEach(name -> changed.putAll(BenchmarkBackends.overrides(name)));
    transports.forEach(name -> changed.putAll(BenchmarkBackends.overrides(name)));
    changed.forEach((key, value) -> notes.add("Non-default setting: " + key + " = " + value));
    return notes;
  }

  /**
   * Describes the data directory. Includes the file system type, because an fsync on tmpfs has no
   * effect.
   */
  private static String dataLocation() {
    Path parent = TempDirectories.parent();
    try {
      return parent + " (" + Files.getFileStore(parent).type() + ")";
    } catch (IOException e) {
      return parent.toString();
    }
  }
}
