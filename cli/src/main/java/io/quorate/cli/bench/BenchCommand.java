// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.bench;

import io.quorate.bench.jmh.Benchmarks;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Unmatched;

/** Runs the JMH benchmarks. Passes all other arguments to JMH, including {@code -h}. */
@Command(
    name = "bench",
    customSynopsis = "quorate bench [--all | FILTER...] [JMH options]",
    description = {
      "Compares the backends with JMH benchmarks.",
      "Without a filter, runs the benchmarks that all backends share, which takes"
          + " about three minutes. A filter is a regular expression that matches benchmark"
          + " names."
    },
    footer = {
      "",
      "Common JMH options (-h shows all):",
      "  -l, -lp              List the benchmarks; -lp adds their parameters.",
      "  -p NAME=A,B          Set a parameter: -p backend=raft,vsr -p variant=grpc",
      "  -wi N, -w TIME       Number and length of the warm-up iterations.",
      "  -i N, -r TIME        Number and length of the measured iterations.",
      "  -f N                 Run each benchmark in N new JVMs, as published results should.",
      "  -rff FILE            Save the results as JSON.",
      "  -prof NAME           Add a profiler; -lprof lists them.",
      "",
      "To add a third-party backend or transport, put its jar in QUORATE_CLASSPATH.",
      "Select a transport with -p variant=NAME.",
      "Quick check: quorate bench -wi 0 -i 1 -r 100ms"
    })
public final class BenchCommand implements Callable<Integer> {
  @Option(names = "--help", usageHelp = true, description = "Show this help.")
  private boolean unusedHelp; // picocli prints the help itself.

  @Option(names = "--all", description = "Run all benchmarks; takes about 20 minutes.")
  private boolean all;

  @Unmatched private List<String> arguments = new ArrayList<>();

  @Override
  public Integer call() {
    List<String> passed = new ArrayList<>(arguments);
    if (all) {
      passed.add("--all");
    }
    return Benchmarks.run(passed.toArray(String[]::new));
  }
}
