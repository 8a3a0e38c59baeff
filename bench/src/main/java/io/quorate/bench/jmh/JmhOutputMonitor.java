// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.jmh;

import io.quorate.bench.Forwarding;
import io.quorate.bench.report.MeanEstimate;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.infra.BenchmarkParams;
import org.openjdk.jmh.results.BenchmarkResult;
import org.openjdk.jmh.runner.format.OutputFormat;
import org.openjdk.jmh.runner.format.OutputFormatFactory;
import org.openjdk.jmh.runner.options.VerboseMode;

/**
 * Forwards JMH's output and scans it for failed benchmarks, because JMH does not report failures to
 * its caller with {@code -foe false}. In compact mode, the output is reduced to one line per
 * benchmark.
 */
final class JmhOutputMonitor {
  private final PrintStream out;
  private final OutputFormat format;
  private final @Nullable String phase;
  private final List<String> failures = new ArrayList<>();
  private int started;
  private String current = "";
  private boolean failed;

  /**
   * Creates a monitor.
   *
   * @param phase the label of a line per benchmark, which the details of a failure follow, or null
   *     to print only JMH's output
   */
  JmhOutputMonitor(PrintStream out, VerboseMode verbosity, @Nullable String phase) {
    this.out = out;
    this.phase = phase;
    OutputFormat wrapped = OutputFormatFactory.createFormatInstance(out, verbosity);
    wrapped = observe(wrapped, "startBenchmark", params -> onStart((BenchmarkParams) params));
    wrapped = observe(wrapped, "endBenchmark", result -> onEnd((BenchmarkResult) result));
    wrapped = observe(wrapped, "println", line -> onLine((String) line));
    // The output stays open, because the results table is printed afterwards.
    format =
        Forwarding.intercept(
            OutputFormat.class,
            wrapped,
            "close",
            (_, _) -> {
              out.flush();
              return null;
            });
  }

  private static OutputFormat observe(
      OutputFormat format, String method, Consumer<Object> observer) {
    return Forwarding.intercept(
        OutputFormat.class,
        format,
        method,
        (arguments, original) -> {
          observer.accept(arguments[0]);
          return original.call();
        });
  }

  /** Returns the output to pass to JMH. */
  OutputFormat format() {
    return format;
  }

  /** Returns the names and parameters of the benchmarks that failed. */
  synchronized List<String> failures() {
    return List.copyOf(failures);
  }

  /**
   * Returns true if the JVM is shutting down, for example after Ctrl-C. Benchmark failures are then
   * expected, because the replicas are being stopped.
   */
  static boolean isShuttingDown() {
    try {
      // The JDK has no method to test for shutdown, but it rejects changes to shutdown hooks once
      // shutdown has started.
      Runtime.getRuntime().removeShutdownHook(Thread.currentThread());
      return false;
    } catch (IllegalStateException e) {
      return true;
    }
  }

  private void fail() {
    if (!failed) {
      failed = true;
      failures.add(current);
    }
  }

  private synchronized void onStart(BenchmarkParams params) {
    StringBuilder name = new StringBuilder(JmhResultTable.methodName(params));
    params
        .getParamsKeys()
        .forEach(key -> name.append(' ').append(key).append('=').append(params.getParam(key)));
    current = name.toString();
    failed = false;
    started++;
  }

  private synchronized void onEnd(@Nullable BenchmarkResult result) {
    if (result == null) {
      fail();
    } else if (phase != null && !failed) {
      out.printf(
          Locale.ROOT,
          "%s %2d: %-56s %s %s%n",
          phase,
          started,
          current,
          MeanEstimate.describe(result.getPrimaryResult().getScore()),
          result.getScoreUnit());
    }
  }

  private synchronized void onLine(String line) {
    // JMH reports a failed benchmark only by printing one of these lines. BenchmarksTest checks
    // that it still prints them.
    if (line.startsWith("<failure")
        || line.startsWith("<forked VM failed")
        || line.startsWith("<failed to invoke")) {
      fail();
    }
    if (phase != null && failed && !line.isEmpty() && !isShuttingDown()) {
      out.println(line);
    }
  }
}
