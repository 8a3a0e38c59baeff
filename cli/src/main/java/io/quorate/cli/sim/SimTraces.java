// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.sim;

import io.quorate.bench.FileErrors;
import io.quorate.cli.sim.SimPool.Finished;
import io.quorate.cli.support.ArgumentUtils;
import io.quorate.cli.support.CommandException;
import io.quorate.cli.support.CommandPart;
import io.quorate.sim.AnnotatedTrace;
import io.quorate.sim.Minimiser;
import io.quorate.sim.SimResult;
import io.quorate.sim.Simulation;
import io.quorate.sim.trace.SpaceTime;
import io.quorate.sim.trace.TraceComparison;
import io.quorate.sim.trace.TraceLine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;

/** The options of {@code sim} that save traces and minimize a failing run. */
final class SimTraces extends CommandPart {
  private static final int MINIMIZER_RUNS_MAX = 10_000;

  /** The result of minimizing a failing run. */
  record MinimizedRun(Path file, String reproduce, String difference, int runs) {}

  @Option(
      names = "--minimise",
      paramLabel = "<time|none>",
      defaultValue = "30s",
      converter = TimeLimitConverter.class,
      description =
          "Time limit for minimizing the first failing run; default ${DEFAULT-VALUE}. The result is"
              + " written to the --trace file, or else to quorate-sim-<backend>-seed-<n>.txt.")
  private Duration minimise;

  @Option(
      names = "--trace",
      paramLabel = "<file>",
      description =
          "Write the event trace of a single run to this file. With '--backend all',"
              + " write a side-by-side summary. A failing run is minimized first, unless you"
              + " pass '--minimise none'.")
  private @Nullable Path trace;

  @Option(names = "--columns", description = "Write the trace with a column for each replica.")
  private boolean columns;

  void checkOptions() {
    if (trace == null) {
      if (columns) {
        throw CommandException.usageError("--columns requires --trace <file>");
      }
      return;
    }
    if (Files.isDirectory(trace) || (Files.exists(trace) && !Files.isWritable(trace))) {
      throw CommandException.usageError("--trace: " + trace + " is not a writable file");
    }
    Path directory = trace.toAbsolutePath().getParent();
    if (directory == null || !Files.isDirectory(directory) || !Files.isWritable(directory)) {
      throw CommandException.usageError(
          "--trace: the parent directory of " + trace + " is missing or not writable");
    }
  }

  boolean isRequested() {
    return trace != null;
  }

  /** Explains why a range of seeds that passed has left no trace. */
  void warnIfRequested() {
    if (trace != null) {
      warn(trace + " was not written, because no run failed. To trace a run, pass a single --seed");
    }
  }

  /** Writes the trace of one run, or a side-by-side summary of several. */
  void write(List<Finished> runs) throws IOException {
    TraceComparison comparison = new TraceComparison();
    if (runs.size() > 1) {
      runs.forEach(run -> comparison.add(run.task().backend(), run.result().trace()));
    }
    Files.writeString(
        Objects.requireNonNull(trace),
        runs.size() > 1 ? comparison.draw() : formatTrace(runs.getFirst().result()));
  }

  /** Saves a failed run as the options ask. Returns null unless a minimized run was written. */
  @Nullable MinimizedRun saveFailure(Finished run, SimSelection selection) throws IOException {
    Simulation simulation = run.task().simulation();
    // A scenario that demonstrates a rule is not minimized by default.
    boolean demonstration = isGiven("--without") && isGiven("--scenario") && !isGiven("--minimise");
    if (minimise.isZero() || demonstration) {
      if (trace != null) {
        Files.writeString(trace, formatTrace(simulation.capture().run(run.task().plan())));
      }
      return null;
    }
    SimResult failed = run.result();
    String name =
        "quorate-sim-%s-seed-%s.txt".formatted(simulation.backend(), failed.plan().seed());
    Path file = trace == null ? Path.of(name) : trace;
    String replay = selection.replayCommand(simulation, file);
    Minimiser minimiser = new Minimiser(simulation, MINIMIZER_RUNS_MAX, minimise);
    SimResult minimized = minimiser.minimise(failed);
    try {
      Files.writeString(file, AnnotatedTrace.of(failed, minimized, replay));
    } catch (IOException e) {
      err()
          .println(
              "quorate: cannot write the minimized run to %s: %s. Choose another file with --trace"
                  .formatted(file, FileErrors.reason(e)));
      return null;
    }
    String difference = AnnotatedTrace.difference(failed.plan(), minimized.plan());
    return new MinimizedRun(file, replay, difference, minimiser.runs());
  }

  private String formatTrace(SimResult result) {
    List<TraceLine> lines = result.trace();
    if (columns) {
      return SpaceTime.draw(lines);
    }
    return lines.stream().map(line -> line + "\n").collect(Collectors.joining());
  }

  /** Parses a duration, treating {@code none} as zero. */
  static final class TimeLimitConverter implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String value) {
      return value.equals("none") ? Duration.ZERO : ArgumentUtils.parseDuration(value);
    }
  }
}
