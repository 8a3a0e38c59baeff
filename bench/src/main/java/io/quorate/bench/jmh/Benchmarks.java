// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.jmh;

import io.quorate.bench.TempDirectories;
import io.quorate.node.config.ConfigurationException;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;
import org.openjdk.jmh.profile.ProfilerException;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.results.format.ResultFormatFactory;
import org.openjdk.jmh.results.format.ResultFormatType;
import org.openjdk.jmh.runner.Defaults;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.format.OutputFormatFactory;
import org.openjdk.jmh.runner.options.CommandLineOptionException;
import org.openjdk.jmh.runner.options.CommandLineOptions;
import org.openjdk.jmh.runner.options.Options;
import org.openjdk.jmh.runner.options.VerboseMode;

/**
 * Runs the benchmarks of this package: {@code quorate bench [--all | filter] [JMH options]}.
 * Without a filter it runs {@link SharedBenchmark}. See {@code docs/benchmarking/bench-command.md}.
 */
public final class Benchmarks {
  private static final int OK = 0;
  private static final int FAILED = 1;
  private static final int USAGE = 2;

  private Benchmarks() {}

  /**
   * Runs the selected benchmarks and returns the exit status: 0 (success), 1 (failure) or 2 (usage
   * error).
   */
  public static int run(String[] args) {
    return run(args, System.out, System.err);
  }

  /** Runs the selected benchmarks and exits. */
  public static void main(String[] args) {
    System.exit(run(args));
  }

  static int run(String[] args, PrintStream out, PrintStream err) {
    try {
      BenchmarkSelection selection = new BenchmarkSelection(args);
      CommandLineOptions given = selection.commandLine();
      if (given.shouldHelp()) {
        given.showHelp();
      } else if (given.shouldListProfilers()) {
        given.listProfilers();
      } else if (given.shouldListResultFormats()) {
        given.listResultFormats();
      } else if (given.shouldList()) {
        new Runner(given, OutputFormatFactory.createFormatInstance(out, VerboseMode.NORMAL)).list();
      } else if (given.shouldListWithParams()) {
        new Runner(given, OutputFormatFactory.createFormatInstance(out, VerboseMode.NORMAL))
            .listWithParams(given);
      } else if (given.getOutput().hasValue()) {
        try (PrintStream log = new PrintStream(given.getOutput().get(), StandardCharsets.UTF_8)) {
          measure(selection, log, out);
          if (log.checkError()) {
            throw new IOException(
                "cannot write " + given.getOutput().get() + ". Check the free space");
          }
        }
      } else {
        measure(selection, out, out);
      }
      return OK;
    } catch (CommandLineOptionException e) {
      err.println("quorate bench: " + e.getMessage() + " (see --help)");
      return USAGE;
    } catch (ConfigurationException e) {
      e.problems().forEach(problem -> err.println("quorate bench: " + problem));
      return USAGE;
    } catch (PatternSyntaxException e) {
      err.println(
          "quorate bench: '"
              + e.getPattern()
              + "' is not a regular expression: "
              + e.getDescription());
      return USAGE;
    } catch (RunnerException | IOException e) {
      if (e.getCause() instanceof ProfilerException wrong) {
        err.println("quorate bench: " + wrong.getMessage() + " (-lprof lists the profilers)");
        return USAGE;
      }
      err.println("quorate bench: " + e.getMessage());
      return FAILED;
    }
  }

  private static void measure(BenchmarkSelection selection, PrintStream log, PrintStream out)
      throws RunnerException {
    Thread shutdownHook = new Thread(Benchmarks::stopForks, "bench-stop-forks");
    Runtime.getRuntime().addShutdownHook(shutdownHook);
    try {
      JmhOutputMonitor warmUp = monitor(selection, log, "Warm-up");
      for (Options options : selection.warmUpRuns()) {
        var _ = execute(options, warmUp);
      }
      JmhOutputMonitor monitor = monitor(selection, log, "Result");
      Collection<RunResult> results = executeRounds(selection.rounds(), monitor);
      List<String> table = JmhResultTable.format(selection.backends(), results);
      if (!table.isEmpty()) {
        out.println();
        table.forEach(out::println);
      }
      requireSuccess(monitor);
      if (results.isEmpty()) {
        throw new RunnerException(
            "no results were produced; the number of iterations (-i) must be at least 1");
      }
    } finally {
      try {
        Runtime.getRuntime().removeShutdownHook(shutdownHook);
        // Delete any directories that forked JVMs left behind. Directories created by this JVM are
        // deleted by its shutdown hooks.
        if (!selection.runsSharedSuiteInThisJvm()) {
          TempDirectories.deleteAll();
        }
      } catch (IllegalStateException e) {
        // The JVM is already shutting down, so the shutdown hooks will delete the directories.
      }
    }
  }

  private static JmhOutputMonitor monitor(
      BenchmarkSelection selection, PrintStream log, String phase) {
    return selection.isCompact()
        ? new JmhOutputMonitor(log, VerboseMode.SILENT, phase)
        : new JmhOutputMonitor(
            log, selection.commandLine().verbosity().orElse(VerboseMode.NORMAL), null);
  }

  /** Runs all rounds, and merges their results as if each round had been a fork. */
  private static Collection<RunResult> executeRounds(List<Options> rounds, JmhOutputMonitor monitor)
      throws RunnerException {
    Map<String, RunResult> merged = new LinkedHashMap<>();
    for (Options round : rounds) {
      for (RunResult result : execute(round, monitor)) {
        merged.merge(result.getParams().id(), result, Benchmarks::merge);
      }
      if (rounds.size() > 1 && round.getResultFormat().hasValue()) {
        // JMH has just overwritten the file with the results of this round alone.
        ResultFormatType format = round.getResultFormat().get();
        String file =
            round
                .getResult()
                .orElse(Defaults.RESULT_FILE_PREFIX + "." + format.name().toLowerCase(Locale.ROOT));
        ResultFormatFactory.getInstance(format, file).writeOut(merged.values());
      }
    }
    return merged.values();
  }

  private static RunResult merge(RunResult first, RunResult second) {
    return new RunResult(
        first.getParams(),
        Stream.concat(first.getBenchmarkResults().stream(), second.getBenchmarkResults().stream())
            .toList());
  }

  private static Collection<RunResult> execute(Options options, JmhOutputMonitor monitor)
      throws RunnerException {
    try {
      return new Runner(options, monitor.format()).run();
    } catch (RunnerException | RuntimeException e) {
      // Report the failure recorded by the monitor if there is one, because JMH's exception does
      // not name the benchmark.
      requireSuccess(monitor);
      throw e;
    }
  }

  private static void requireSuccess(JmhOutputMonitor monitor) throws RunnerException {
    if (JmhOutputMonitor.isShuttingDown()) {
      throw new RunnerException("interrupted");
    }
    if (!monitor.failures().isEmpty()) {
      throw new RunnerException("failed: " + String.join("; ", monitor.failures()));
    }
  }

  /**
   * Stops any forked JVM, because JMH would otherwise leave it running. The forked JVM deletes its
   * data when it exits.
   */
  private static void stopForks() {
    for (ProcessHandle fork : ProcessHandle.current().children().toList()) {
      fork.destroy();
      fork.onExit().completeOnTimeout(fork, 10, TimeUnit.SECONDS).join().destroyForcibly();
    }
  }
}
