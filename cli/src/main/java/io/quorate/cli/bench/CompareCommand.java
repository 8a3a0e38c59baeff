// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.bench;

import static io.quorate.cli.bench.CompareOptionParser.parseEnum;

import io.quorate.bench.TempDirectories;
import io.quorate.bench.compare.BenchmarkRunConfig;
import io.quorate.bench.compare.BenchmarkRunConfig.Durability;
import io.quorate.bench.compare.BenchmarkRunConfig.Layout;
import io.quorate.bench.compare.CompareOptions;
import io.quorate.bench.compare.CompareOptions.Fault;
import io.quorate.bench.compare.ContenderRegistry;
import io.quorate.bench.compare.CustomWorkloadSpec;
import io.quorate.bench.compare.ParameterSweep;
import io.quorate.bench.report.ComparisonReport;
import io.quorate.bench.report.SavedResults;
import io.quorate.cli.support.ArgumentUtils;
import io.quorate.cli.support.Subcommand;
import io.quorate.node.GroupConfig;
import io.quorate.node.config.DataSize;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs the same load and fault on several backends, and reports the results. */
@Command(
    name = "compare",
    description = {
      "Compares throughput, latency, failover time and cost of the backends.",
      "",
      "Each backend runs as a group of real replicas, with gRPC and fsync. The leader"
          + " is killed in every round, and the history of client operations is checked for"
          + " consistency. Exits with status 1 if a check fails. The default run takes"
          + " about two minutes."
    },
    sortOptions = false,
    abbreviateSynopsis = true)
public final class CompareCommand extends Subcommand {

  @Option(
      names = "--backends",
      split = ",",
      defaultValue = "raft,vsr,paxos,s3",
      paramLabel = "NAME",
      description = "Backends to compare (default: ${DEFAULT-VALUE}, or raft with --build).")
  private List<String> backends;

  @Option(
      names = "--peers",
      split = ",",
      paramLabel = "NAME",
      description =
          "Other systems to include: ratis (Apache Ratis), jraft (SOFAJRaft), aeron (Aeron"
              + " Cluster), etcd, or echo (a bare gRPC server, as an unranked reference).")
  private List<String> peers = new ArrayList<>();

  @Option(
      names = "--build",
      paramLabel = "DIR",
      description =
          "Also run the backends of another build of Quorate: a built checkout or a distribution.")
  private @Nullable Path otherBuild;

  @Option(
      names = "--replicas",
      defaultValue = "3",
      paramLabel = "N",
      description = "Number of replicas in each group (default: ${DEFAULT-VALUE}).")
  private int replicas;

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description = "Data directory for the replicas (default: the temporary directory).")
  private @Nullable Path dataDirectory;

  @Option(
      names = "--rtt",
      defaultValue = "0ms",
      paramLabel = "TIME",
      description =
          "Round-trip time to add between replicas: a duration, or the preset 'zones'"
              + " (2ms) or 'regions' (60ms).")
  private String roundTrip;

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description =
          "Benchmark an existing key-value group, specified by its configuration file."
              + " The benchmark uses temporary keys and does not inject faults.")
  private @Nullable Path config;

  @Option(
      names = "--token-file",
      defaultValue = "${env:QUORATE_TOKEN_FILE:-}",
      paramLabel = "FILE",
      description =
          "File that contains the access token for --config (default: the environment variable"
              + " QUORATE_TOKEN_FILE).")
  private String tokenFile;

  @Option(
      names = "--clients",
      defaultValue = "64",
      paramLabel = "N",
      description =
          "Number of concurrent callers, each with one call in flight (default: ${DEFAULT-VALUE}).")
  private int clients;

  @Option(
      names = "--connections",
      paramLabel = "N",
      description =
          "Spread the callers over N separate clients, each with its own sockets (default:"
              + " 1, or 16 for Ratis).")
  private @Nullable Integer connections;

  @Option(
      names = "--callers",
      defaultValue = "callback",
      paramLabel = "MODE",
      description =
          "How callers wait for responses: callback (on the default executor), blocking"
              + " (join() on virtual threads) or direct (ClientSettings.DIRECT). Default:"
              + " ${DEFAULT-VALUE}.")
  private String callers;

  @Option(
      names = "--rate",
      paramLabel = "N/s",
      converter = RateConverter.class,
      description =
          "Send this many calls per second, and include queueing time in the latency (default: 0,"
              + " which means as fast as possible).")
  private int rate;

  @Option(
      names = "--payload",
      defaultValue = "256B",
      paramLabel = "SIZE",
      description = "Size of a command (default: ${DEFAULT-VALUE}).")
  private DataSize payload;

  @Option(
      names = "--reads",
      defaultValue = "0",
      paramLabel = "PERCENT",
      description = "Percentage of calls that are reads (default: ${DEFAULT-VALUE}).")
  private String reads;

  @Option(
      names = "--consistency",
      defaultValue = "linearizable",
      paramLabel = "MODE",
      description = "Read consistency: linearizable (default), lease, bounded:MILLIS or local.")
  private String consistency;

  @Option(
      names = "--fault",
      paramLabel = "NAME",
      description =
          "Fault to inject: kill-leader (default), pause-leader, stall-disk,"
              + " partition-leader, s3-503 or none. Faults other than kill-leader last up to 5"
              + " s.")
  private @Nullable String fault;

  @Option(
      names = "--layout",
      defaultValue = "local",
      paramLabel = "MODE",
      description =
          "Process layout: 'local' (default) runs all replicas in this JVM, and"
              + " 'process' starts one JVM per replica.")
  private String layout;

  @Option(
      names = "--durability",
      defaultValue = "fsync",
      paramLabel = "MODE",
      description =
          "Durability of log writes: 'fsync' (default) survives a power failure, and"
              + " 'os' survives only a process crash.")
  private String durability;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "Override a replica setting, for example quorate.s3.linger=5ms.")
  private Map<String, String> settings = new LinkedHashMap<>();

  @Mixin private final BenchmarkRoundOptions rounds = new BenchmarkRoundOptions();
  @Mixin private final StoreOptions store = new StoreOptions();
  @Mixin private final StateMachineOptions machine = new StateMachineOptions();
  @Mixin private final OverloadOptions overload = new OverloadOptions();

  @Option(
      names = "--apply-time",
      defaultValue = "0ms",
      paramLabel = "TIME",
      description = "Time that the state machine takes per command, such as 500us (default: none).")
  private Duration applyTime;

  @Option(
      names = "--sweep",
      paramLabel = "OPTION=VALUES",
      description =
          "Repeat the comparison for each value of one parameter, for example"
              + " clients=1,16,64, replicas=3,5, payload=64B,4KiB or linger=0ms,20ms (S3"
              + " only).")
  private @Nullable String sweep;

  @Option(
      names = "--against",
      paramLabel = "FILE",
      description =
          "Compare with an earlier results.json that was produced with the same"
              + " options. Exit with status 1 on a regression.")
  private @Nullable Path against;

  @Option(
      names = "--seed",
      defaultValue = "1",
      paramLabel = "N",
      description = "Random seed of the workload (default: ${DEFAULT-VALUE}).")
  private long seed;

  @Option(
      names = "--report",
      defaultValue = "report",
      paramLabel = "DIR",
      description =
          "Directory for report.html, summary.md, results.json and latency histograms (default:"
              + " ${DEFAULT-VALUE}).")
  private Path directory;

  @Option(
      names = "--fault-matrix",
      negatable = true,
      description =
          "Add the simulated results of 'quorate faults' (default: only with the default backends,"
              + " workload and setup).")
  private @Nullable Boolean faultMatrix;

  @Option(names = "--verbose", description = "Print all metrics and detailed progress.")
  private boolean verbose;

  @Option(names = "--json", description = "Print the results as JSON instead of the table.")
  private boolean json;

  @Override
  public Integer call() throws InterruptedException, IOException {
    ComparisonPlan plan = ArgumentUtils.parse("", this::plan);
    ComparisonPlan.Outcome outcome =
        plan.run(spec().commandLine().getParseResult().originalArgs(), err(), verbose);
    ComparisonReport report = outcome.report();
    out().print(json ? report.json() : report.text(verbose));
    out().flush();
    report.write(directory, outcome.runs());
    outcome.runs().stream()
        .filter(result -> verbose && !result.description().settings().isEmpty())
        .map(result -> result.contender() + ": " + result.description().settings())
        .distinct()
        .forEach(err()::println);
    report.problems().forEach(err()::println);
    err()
        .println(
            "report: " + directory.resolve("report.html") + " (also summary.md and results.json)");
    return report.exitCode();
  }

  /** The matrix uses default settings, so by default it accompanies only the default workload. */
  private boolean includesFaultMatrix() {
    return faultMatrix != null
        ? faultMatrix
        : spec().commandLine().getParseResult().matchedOptions().stream()
            .allMatch(option ->
                List.of("--repeat", "--seed", "--report", "--verbose", "--json")
                    .contains(option.longestName()));
  }

  private ComparisonPlan plan() {
    SavedResults baseline = against == null ? null : SavedResults.read(against);
    CompareOptions base = buildOptions(baseline);
    return ComparisonPlan.prepare(
        sweep == null ? ParameterSweep.none(base) : ParameterSweep.parse(sweep, base),
        baseline,
        includesFaultMatrix() ? backends : null);
  }

  private CompareOptions buildOptions(@Nullable SavedResults baseline) {
    CompareOptionParser.requireKnown("backend", backends, ContenderRegistry.BACKENDS);
    CompareOptionParser.requireKnown("peer", peers, ContenderRegistry.PEERS);
    if (connections != null && connections < 1) {
      throw new IllegalArgumentException("--connections must be at least 1, was " + connections);
    }
    // These options apply only when this command starts its own groups.
    rejectCombination(
        "--config",
        "--backends",
        "--peers",
        "--build",
        "--replicas",
        "--layout",
        "--durability",
        "--data-dir",
        "--rtt",
        "--s3",
        "--s3-bucket",
        "--s3-latency",
        "--set",
        "--machine",
        "--overload",
        "--apply-time");
    rejectCombination("--build", "--rtt", "--overload");
    rejectCombination("--machine", "--payload", "--apply-time");
    rejectCombination(
        "--overload",
        "--peers",
        "--rate",
        "--reads",
        "--fault",
        "--callers",
        "--sweep",
        "--against");
    if (overload.isEnabled() && !isGiven("--clients")) {
      clients = OverloadOptions.CLIENTS;
    }
    // The ratios refer to the first contender, so two builds are best compared on one backend.
    if (otherBuild != null && !isGiven("--backends")) {
      backends = List.of("raft");
    }
    var options = new CompareOptions.Builder();
    options.backends = ContenderRegistry.names(backends, peers, otherBuild != null);
    options.replicas = replicas;
    if (config != null) {
      GroupConfig group =
          GroupConfig.load(
              config, tokenFile.isEmpty() ? Map.of() : Map.of("grpc.token-file", tokenFile));
      options.runningGroup = group;
      options.backends = List.of(group.backend());
      options.replicas = group.members().size();
    }
    CustomWorkloadSpec custom = machine.resolve();
    options.customMachine = custom;
    options.payloadBytes = custom == null ? payload.toIntBytes() : custom.meanCommandBytes();
    options.clients = clients;
    options.ratePerSecond = rate;
    options.readPercent = CompareOptionParser.parseReadPercent(reads);
    String usualFault = config == null && !overload.isEnabled() ? "kill-leader" : "none";
    options.fault = parseEnum("--fault", fault == null ? usualFault : fault, Fault.values());
    options.overload = overload.resolve();
    rounds.applyTo(options, baseline);
    options.seed = seed;
    options.report = directory;
    options.store = store.resolve(baseline == null ? "standard" : baseline.s3Latency());
    options.settings.putAll(settings);
    if (baseline != null) {
      baseline.copyPutLimit(options.settings);
    }
    options.mode =
        new BenchmarkRunConfig(
            parseEnum("--layout", layout, Layout.values()),
            parseEnum("--durability", durability, Durability.values()),
            consistency,
            parseEnum("--callers", callers, BenchmarkRunConfig.CallerMode.values()),
            Objects.requireNonNullElse(connections, 0),
            applyTime.toNanos(),
            otherBuild == null ? "" : otherBuild.toAbsolutePath().normalize().toString());
    options.dataDirectory = dataDirectory();
    options.roundTrip = CompareOptionParser.parseRoundTrip(roundTrip);
    return options.build();
  }

  /**
   * Returns the parent of the replicas' data directories. A {@code data-dir} setting is treated
   * like {@code --data-dir}, because every round needs its own empty subdirectory.
   */
  private Path dataDirectory() {
    String setting = settings.getOrDefault("quorate.data-dir", settings.get("data-dir"));
    if (setting == null) {
      return Objects.requireNonNullElse(dataDirectory, TempDirectories.parent());
    }
    if (dataDirectory != null) {
      throw new IllegalArgumentException("'--set data-dir' cannot be combined with --data-dir");
    }
    return setting.startsWith("~/")
        ? Path.of(System.getProperty("user.home"), setting.substring(2))
        : Path.of(setting);
  }
}
