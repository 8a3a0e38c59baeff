// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.bench;

import io.quorate.bench.TextTable;
import io.quorate.bench.compare.ContenderRegistry;
import io.quorate.bench.guice.TransportPlugins;
import io.quorate.bench.ycsb.YcsbResult;
import io.quorate.bench.ycsb.YcsbRunner;
import io.quorate.bench.ycsb.YcsbWorkload;
import io.quorate.cli.support.ArgumentUtils;
import io.quorate.cli.support.CommandException;
import io.quorate.cli.support.Subcommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs YCSB's core workloads on each backend, and prints their throughput. */
@Command(
    name = "ycsb",
    description = {
      "Runs the YCSB workloads A to F, with data verification.",
      "",
      "Starts three replicas of the key-value store for each backend. Exits with status 1 if an"
          + " operation fails or returns wrong data."
    },
    sortOptions = false)
public final class YcsbCommand extends Subcommand {
  @Option(
      names = "--backends",
      split = ",",
      defaultValue = "raft,vsr,paxos,s3",
      paramLabel = "NAME",
      description = "Backends to run (default: ${DEFAULT-VALUE}).")
  private List<String> backends;

  @Option(
      names = "--workloads",
      split = ",",
      defaultValue = "a,b,c,d,e,f",
      paramLabel = "LETTER",
      description = "Workloads to run (default: ${DEFAULT-VALUE}).")
  private List<String> workloads;

  @Option(
      names = "--records",
      defaultValue = "1000",
      paramLabel = "N",
      description = "Number of 1 kB records to load (default: ${DEFAULT-VALUE}).")
  private int records;

  @Option(
      names = "--operations",
      defaultValue = "1000",
      paramLabel = "N",
      description = "Number of operations per workload (default: ${DEFAULT-VALUE}).")
  private int operations;

  @Option(
      names = "--threads",
      defaultValue = "16",
      paramLabel = "N",
      description = "Number of threads, each with its own client (default: ${DEFAULT-VALUE}).")
  private int threads;

  @Option(
      names = "--report",
      defaultValue = "report/ycsb",
      paramLabel = "DIR",
      description = "Directory for YCSB's own output (default: ${DEFAULT-VALUE}).")
  private Path directory;

  @Override
  public Integer call() throws IOException, InterruptedException {
    Set<YcsbWorkload> selected = ArgumentUtils.parse("", this::checkOptions);
    YcsbRunner runner =
        ArgumentUtils.parse("", () -> new YcsbRunner(records, operations, threads, directory));
    ComparisonPlan.createReportDirectory(directory);
    List<Map<YcsbWorkload, YcsbResult>> results = new ArrayList<>();
    for (String backend : backends) {
      results.add(runner.run(backend, selected, err()::println));
    }
    print(selected, results);
    return 0;
  }

  private Set<YcsbWorkload> checkOptions() {
    if (backends.isEmpty() || workloads.isEmpty()) {
      throw CommandException.usageError("--backends and --workloads must not be empty");
    }
    CompareOptionParser.requireKnown("backend", backends, ContenderRegistry.BACKENDS);
    TransportPlugins.requireMeasured(
        List.of(TransportPlugins.DEFAULT), "Remove it, because this command always uses gRPC.");
    return workloads.stream()
        .map(name -> name.toLowerCase(Locale.ROOT))
        .map(name -> CompareOptionParser.parseEnum("--workloads", name, YcsbWorkload.values()))
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  private void print(Set<YcsbWorkload> selected, List<Map<YcsbWorkload, YcsbResult>> results) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(TextTable.row("operations/s", backends));
    long verified = 0;
    for (YcsbWorkload workload : selected) {
      List<String> row = new ArrayList<>(List.of(workload.label()));
      for (Map<YcsbWorkload, YcsbResult> backend : results) {
        YcsbResult result = Objects.requireNonNull(backend.get(workload));
        row.add(String.format(Locale.ROOT, "%,.0f", result.perSecond()));
        verified += result.verified();
      }
      rows.add(row);
    }
    TextTable.align(rows).forEach(out()::println);
    out()
        .printf(
            Locale.ROOT,
            "%nAll operations succeeded, and %,d rows were verified. Latencies are in %s.%n",
            verified,
            directory);
    out()
        .println(
            "These are single runs that include connecting and JIT compilation. To rank the"
                + " backends, use 'quorate compare'.");
    if (backends.contains("s3")) {
      out().println("s3 ran with the modelled latency of S3 Standard and the default PUT limit.");
    }
  }
}
