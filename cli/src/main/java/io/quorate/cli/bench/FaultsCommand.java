// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.bench;

import io.quorate.bench.FileErrors;
import io.quorate.bench.faults.FaultMatrix;
import io.quorate.bench.faults.FaultScenario;
import io.quorate.bench.report.FaultMatrixSection;
import io.quorate.cli.support.ArgumentUtils;
import io.quorate.cli.support.CommandException;
import io.quorate.cli.support.LongRange;
import io.quorate.cli.support.Subcommand;
import io.quorate.sim.Backends;
import io.quorate.sim.trace.TraceLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Computes the fault matrix, or replays one of its runs. */
@Command(
    name = "faults",
    description = {
      "Compares how long the backends are unavailable under simulated faults.",
      "",
      "Runs the production code with default settings in virtual time. The same seeds always give"
          + " the same results."
    },
    sortOptions = false)
public final class FaultsCommand extends Subcommand {
  private static final int SEEDS_MAX = 100_000;

  @Option(
      names = "--backends",
      split = ",",
      defaultValue = "raft,vsr,paxos,s3",
      paramLabel = "NAME",
      description = "Backends to compare (default: ${DEFAULT-VALUE}).")
  private List<String> backends;

  @Option(
      names = "--fault",
      paramLabel = "NAME",
      completionCandidates = FaultNames.class,
      description = "Simulate only one fault: ${COMPLETION-CANDIDATES}.")
  private @Nullable String fault;

  @Option(
      names = "--seed",
      paramLabel = "N|A..B",
      defaultValue = "1.." + FaultMatrix.DEFAULT_SEEDS,
      converter = LongRange.SeedConverter.class,
      description = "A seed, or a range of seeds (default: ${DEFAULT-VALUE}).")
  private LongRange seeds;

  @Option(
      names = "--trace",
      paramLabel = "FILE",
      description = "Write the event trace of one backend, fault and seed to this file.")
  private @Nullable Path trace;

  @Option(
      names = "--verbose",
      description = "Print the command that replays the worst seed of each cell.")
  private boolean verbose;

  @Option(names = "--markdown", description = "Print the tables as Markdown.")
  private boolean markdown;

  @Override
  public Integer call() throws IOException {
    List<FaultScenario> faults = ArgumentUtils.parse("", this::checkOptions);
    if (trace != null) {
      writeTrace(trace, faults.getFirst());
    }
    FaultMatrixSection section =
        new FaultMatrixSection(
            FaultMatrix.compute(backends, faults, seeds.first(), (int) seeds.count()));
    out().print(markdown ? section.markdown() : section.text(verbose));
    out().flush();
    return 0;
  }

  private List<FaultScenario> checkOptions() {
    if (backends.isEmpty()) {
      throw CommandException.usageError("--backends must name at least one backend");
    }
    if (seeds.count() > SEEDS_MAX) {
      throw CommandException.usageError("--seed must cover at most " + SEEDS_MAX + " seeds");
    }
    rejectCombination("--markdown", "--verbose");
    if (trace != null && (backends.size() > 1 || fault == null || seeds.count() > 1)) {
      throw CommandException.usageError(
          "--trace records a single run. Pass one value each to --backends, --fault and --seed");
    }
    CompareOptionParser.requireKnown("backend", backends, Backends.names());
    return fault == null
        ? List.of(FaultScenario.values())
        : List.of(CompareOptionParser.parseEnum("--fault", fault, FaultScenario.values()));
  }

  private void writeTrace(Path file, FaultScenario scenario) throws IOException {
    TraceLog log = new TraceLog(true);
    try (var writer = Files.newBufferedWriter(file)) {
      try {
        FaultMatrix.run(Backends.simulated(backends.getFirst()), scenario, seeds.first(), log);
      } finally {
        for (var line : log.lines()) {
          writer.write(line + "\n");
        }
      }
    } catch (IOException e) {
      throw new IOException(
          "cannot write "
              + file
              + ": "
              + FileErrors.reason(e)
              + ". Pass a writable file to --trace",
          e);
    }
  }

  /** Lists the faults for the help text and for shell completion. */
  static final class FaultNames implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return Stream.of(FaultScenario.values()).map(FaultScenario::optionValue).iterator();
    }
  }
}
