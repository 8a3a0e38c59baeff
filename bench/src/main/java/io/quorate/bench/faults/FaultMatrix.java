// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.faults;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.bench.Launcher;
import io.quorate.bench.compare.RunFailedException;
import io.quorate.sim.Backends;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.trace.TraceLog;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;

/**
 * The time without a commit, by fault and backend. It is simulated in virtual time, so the same
 * seeds give the same matrix on every machine.
 *
 * @param counts the work per command of each backend, without a fault
 */
public record FaultMatrix(int seeds, List<String> backends, List<Row> rows, List<Counts> counts) {
  public static final int DEFAULT_SEEDS = 10;

  /** The results for one fault, in the order of the backends. */
  public record Row(String fault, String description, String explanation, List<Cell> cells) {}

  /**
   * The results of all seeds for one fault and backend.
   *
   * @param replay the command that replays the worst seed
   */
  public record Cell(long medianMillis, long worstMillis, String replay) {}

  /** The work per command, summed over three replicas. */
  public record Counts(
      double messages, long bytes, double fsyncs, @JsonProperty("PUTs") double puts) {}

  /**
   * Runs the simulations on all processors.
   *
   * @throws RunFailedException if a simulation fails a check
   */
  public static FaultMatrix compute(
      List<String> backends, List<FaultScenario> faults, long firstSeed, int seeds) {
    List<SimBackend> simulated = backends.stream().map(Backends::simulated).toList();
    List<Row> rows = new ArrayList<>();
    for (FaultScenario fault : faults) {
      rows.add(
          new Row(
              fault.optionValue(),
              fault.description,
              fault.explanation,
              simulated.stream().map(each -> cell(each, fault, firstSeed, seeds)).toList()));
    }
    return new FaultMatrix(
        seeds,
        backends,
        rows,
        simulated.stream()
            .map(each ->
                new SimulatedGroup(each, 3, firstSeed, new TraceLog(false)).countPerCommand())
            .toList());
  }

  private static Cell cell(SimBackend backend, FaultScenario fault, long firstSeed, int seeds) {
    long[] nanos =
        LongStream.range(0, seeds)
            .parallel()
            .map(i -> run(backend, fault, firstSeed + i, new TraceLog(false)))
            .toArray();
    int worst = 0;
    for (int i = 1; i < seeds; i++) {
      worst = nanos[i] > nanos[worst] ? i : worst;
    }
    Arrays.sort(nanos);
    return new Cell(
        Math.round((nanos[(seeds - 1) / 2] + nanos[seeds / 2]) / 2e6),
        Math.round(nanos[seeds - 1] / 1e6),
        replayCommand(backend, fault, firstSeed + worst));
  }

  /** Runs one seed, and returns the longest time without a commit in nanoseconds. */
  public static long run(SimBackend backend, FaultScenario fault, long seed, TraceLog trace) {
    try {
      return new SimulatedGroup(backend, fault.replicas, seed, trace).longestWaitNanos(fault);
    } catch (RunFailedException e) {
      throw new RunFailedException(
          "a simulation failed: "
              + e.getMessage()
              + ". Replay it with "
              + replayCommand(backend, fault, seed),
          e);
    }
  }

  private static String replayCommand(SimBackend backend, FaultScenario fault, long seed) {
    return "%s faults --backends %s --fault %s --seed %s --trace trace.txt"
        .formatted(Launcher.command(), backend.name(), fault.optionValue(), seed);
  }
}
