// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.jmh;

import io.quorate.bench.TempDirectories;
import io.quorate.bench.guice.BackendPlugins;
import io.quorate.bench.guice.TransportPlugins;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.openjdk.jmh.profile.GCProfiler;
import org.openjdk.jmh.results.format.ResultFormatType;
import org.openjdk.jmh.runner.BenchmarkList;
import org.openjdk.jmh.runner.BenchmarkListEntry;
import org.openjdk.jmh.runner.format.OutputFormatFactory;
import org.openjdk.jmh.runner.options.CommandLineOptionException;
import org.openjdk.jmh.runner.options.CommandLineOptions;
import org.openjdk.jmh.runner.options.Options;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;
import org.openjdk.jmh.runner.options.VerboseMode;

/**
 * The benchmarks that a command line selects, and the JMH options to run them with.
 *
 * <p>A forked JVM needs 10 to 20 seconds on two cores to JIT-compile gRPC and the runtime. The
 * {@link SharedBenchmark} suite must run 24 benchmarks in three minutes, so by default it runs in
 * this JVM. All of its benchmarks are warmed up before the first one is measured, so that no
 * backend runs on colder code than another.
 */
final class BenchmarkSelection {
  private static final String ALL = "--all";
  private static final String SHARED = SharedBenchmark.class.getName() + ".";

  private static final int QUICK_ROUNDS = 3;

  private final CommandLineOptions commandLine;
  private final List<String> includes;
  private final boolean sharedOnly;

  /**
   * Parses and validates the arguments.
   *
   * @throws CommandLineOptionException if an option is wrong or no benchmark matches
   */
  BenchmarkSelection(String[] args) throws CommandLineOptionException {
    List<String> jmhArgs = new ArrayList<>(List.of(args));
    boolean all = jmhArgs.removeIf(ALL::equals);
    if (!new CommandLineOptions(jmhArgs.toArray(String[]::new))
        .getParameter("backend")
        .hasValue()) {
      jmhArgs.addAll(0, List.of("-p", "backend=" + String.join(",", BackendPlugins.names())));
    }
    commandLine = new CommandLineOptions(jmhArgs.toArray(String[]::new));
    boolean filtered = !commandLine.getIncludes().isEmpty();
    if (all && filtered) {
      throw new CommandLineOptionException("pass either --all or a filter, not both");
    }
    boolean lists = commandLine.shouldList() || commandLine.shouldListWithParams();
    includes = all || filtered || lists ? commandLine.getIncludes() : List.of(SHARED);
    Set<BenchmarkListEntry> selected =
        BenchmarkList.defaultList()
            .find(
                OutputFormatFactory.createFormatInstance(System.out, VerboseMode.SILENT),
                includes,
                commandLine.getExcludes());
    if (selected.isEmpty() && !lists) {
      throw new CommandLineOptionException(
          "no benchmark matches the filter; use -l to list the benchmarks");
    }
    requireKnownParameters(jmhArgs);
    sharedOnly = selected.stream().allMatch(entry -> isShared(entry.getUsername()));
    if (!lists) {
      requireValidVariants(selected.stream().anyMatch(entry -> isShared(entry.getUsername())));
    }
    for (String callers : commandLine.getParameter("callers").orElse(List.of())) {
      if (!callers.matches("[1-9]\\d{0,8}")) {
        throw new CommandLineOptionException(
            "the 'callers' parameter must be a positive number, was " + callers);
      }
    }
    if (selected.stream()
        .anyMatch(entry -> entry.getParams().orElse(Map.of()).containsKey("backend"))) {
      // Create each backend now to detect unknown names and invalid settings before any benchmark
      // runs.
      backends().forEach(BenchmarkBackends::named);
    }
  }

  /** Rejects any choice of a transport that the run would ignore. */
  private void requireValidVariants(boolean anyShared) throws CommandLineOptionException {
    List<String> known = new ArrayList<>(List.of(SharedBenchmark.MEMORY));
    known.addAll(TransportPlugins.names());
    for (String variant : variants()) {
      if (!known.contains(variant)) {
        throw new CommandLineOptionException(
            "unknown variant '%s'; use one of %s, or add a transport's jar to QUORATE_CLASSPATH"
                .formatted(variant, String.join(", ", known)));
      }
    }
    if (!anyShared && commandLine.getParameter("variant").hasValue()) {
      throw new CommandLineOptionException(
          "the selected benchmarks use no transport; remove '-p variant'");
    }
    TransportPlugins.requireMeasured(
        anyShared ? variants() : List.of(),
        "Remove it, and pass '-p variant=NAME' to run the shared suite on a transport.");
  }

  /**
   * Rejects unknown parameters. JMH would ignore a misspelled parameter and measure the default
   * value.
   */
  private static void requireKnownParameters(List<String> args) throws CommandLineOptionException {
    Set<String> known = new TreeSet<>();
    BenchmarkList.defaultList()
        .getAll(OutputFormatFactory.createFormatInstance(System.out, VerboseMode.SILENT), List.of())
        .forEach(entry -> known.addAll(entry.getParams().orElse(Map.of()).keySet()));
    for (int i = 1; i < args.size(); i++) {
      String name = args.get(i).split("=", 2)[0];
      if (args.get(i - 1).equals("-p") && !known.contains(name)) {
        throw new CommandLineOptionException(
            "unknown parameter '%s'; use one of %s".formatted(name, String.join(", ", known)));
      }
    }
  }

  static boolean isShared(String benchmark) {
    return benchmark.startsWith(SHARED);
  }

  /** Returns the command-line options. If no backend is specified, all backends are selected. */
  CommandLineOptions commandLine() {
    return commandLine;
  }

  List<String> backends() {
    return commandLine.getParameter("backend").get().stream().distinct().toList();
  }

  private Collection<String> variants() {
    return commandLine.getParameter("variant").orElse(SharedBenchmark.DEFAULT_VARIANTS);
  }

  /**
   * Returns true if the summary table shows all results, so that JMH's own output is not needed.
   */
  boolean isCompact() {
    return sharedOnly
        && commandLine.getProfilers().isEmpty()
        && !commandLine.verbosity().hasValue()
        && !commandLine.getOutput().hasValue();
  }

  /**
   * Returns true if {@link SharedBenchmark} runs in this JVM. This is the case unless other
   * benchmarks are also selected or an option requires a forked JVM.
   */
  boolean runsSharedSuiteInThisJvm() {
    boolean needsFork =
        !commandLine.getProfilers().isEmpty()
            || commandLine.getJvm().hasValue()
            || commandLine.getJvmArgs().hasValue()
            || commandLine.getJvmArgsPrepend().hasValue()
            || commandLine.getJvmArgsAppend().hasValue()
            || commandLine.getWarmupForkCount().hasValue()
            // JMH skips the teardown after a failure. Without a fork, the leftover replicas would
            // affect later benchmarks.
            || !commandLine.shouldFailOnError().orElse(true);
    return sharedOnly && commandLine.getForkCount().orElse(needsFork ? 1 : 0) == 0;
  }

  /** Returns the JMH options of the warm-up runs, whose results are discarded. */
  List<Options> warmUpRuns() {
    if (!runsSharedSuiteInThisJvm() || commandLine.getWarmupIterations().orElse(1) == 0) {
      return new ArrayList<>();
    }
    List<Options> runs = new ArrayList<>();
    for (String variant : variants()) {
      // A transport and the AWS SDK take much longer to JIT-compile than the protocols.
      TimeValue time = TimeValue.milliseconds(variant.equals(SharedBenchmark.MEMORY) ? 1000 : 4000);
      OptionsBuilder options = new OptionsBuilder();
      includes.forEach(options::include);
      commandLine.getExcludes().forEach(options::exclude);
      runs.add(
          options
              .param("backend", backends().toArray(String[]::new))
              .param("variant", variant)
              .forks(0)
              .warmupIterations(0)
              .measurementIterations(1)
              .measurementTime(commandLine.getWarmupTime().orElse(time))
              .shouldFailOnError(true)
              .build());
    }
    return runs;
  }

  /**
   * Returns the options of each measured round. JMH would run all forks of one backend in a row, so
   * that a slow minute would look like a slow backend. The shared suite therefore runs one fork at
   * a time, and reverses the order of the backends after each round.
   */
  List<Options> rounds() {
    if (!sharedOnly) {
      return List.of(options().build());
    }
    boolean quick = runsSharedSuiteInThisJvm();
    int quickRounds = warmUpRuns().isEmpty() ? 1 : QUICK_ROUNDS;
    return IntStream.range(0, quick ? quickRounds : commandLine.getForkCount().orElse(1))
        .mapToObj(round -> round % 2 == 0 ? backends() : backends().reversed())
        .map(order ->
            options().forks(quick ? 0 : 1).param("backend", order.toArray(String[]::new)).build())
        .toList();
  }

  private OptionsBuilder options() {
    OptionsBuilder options = new OptionsBuilder();
    options.parent(commandLine);
    if (commandLine.getIncludes().isEmpty()) {
      includes.forEach(options::include);
    }
    options.shouldFailOnError(commandLine.shouldFailOnError().orElse(true));
    options.jvmArgsPrepend(forkOptions().toArray(String[]::new));
    if (runsSharedSuiteInThisJvm()) {
      options
          .warmupIterations(commandLine.getWarmupIterations().orElse(1))
          .warmupTime(commandLine.getWarmupTime().orElse(TimeValue.milliseconds(500)))
          .measurementIterations(commandLine.getMeasurementIterations().orElse(2))
          .measurementTime(commandLine.getMeasurementTime().orElse(TimeValue.milliseconds(250)));
    }
    if (!sharedOnly && commandLine.getProfilers().isEmpty()) {
      options.addProfiler(GCProfiler.class);
    }
    if (commandLine.getResult().hasValue() && !commandLine.getResultFormat().hasValue()) {
      options.resultFormat(ResultFormatType.JSON);
    }
    return options;
  }

  private List<String> forkOptions() {
    List<String> flags = new ArrayList<>(commandLine.getJvmArgsPrepend().orElse(List.of()));
    flags.add(TempDirectories.forkOption());
    flags.add("-Dquorate.log.default=OFF"); // Warnings would interrupt the progress of JMH.
    // Libraries use native code and Unsafe; without these flags each fork would warn about it.
    flags.add("--enable-native-access=ALL-UNNAMED");
    flags.add("--sun-misc-unsafe-memory-access=allow");
    return flags;
  }
}
