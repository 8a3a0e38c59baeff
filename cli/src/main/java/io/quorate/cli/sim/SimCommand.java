// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.sim;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.cli.sim.SimPool.Finished;
import io.quorate.cli.sim.SimTraces.MinimizedRun;
import io.quorate.cli.support.CommandException;
import io.quorate.cli.support.FormatUtils;
import io.quorate.cli.support.Json;
import io.quorate.cli.support.Subcommand;
import io.quorate.sim.SimResult;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimPlugin;
import io.quorate.sim.fault.ScriptDurations;
import io.quorate.sim.rule.Rule;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate sim}: runs one deterministic simulation of a group per seed. */
@Command(
    name = "sim",
    sortOptions = false,
    description = {
      "Simulates replica groups under injected faults and checks every history.",
      "",
      "Runs the production code with a simulated network, disks, clocks and machines. The same seed"
          + " always produces the same run."
    },
    footer = {
      "",
      "Exits with status 1 if a check fails or is inconclusive. The first failing run is minimized"
          + " and saved as a scenario file with an annotated trace.",
      "Each line of a scenario file is either a fault, such as 'at 2s crash leader"
          + " for 500ms', or a setting (seed, time, base, network, nodes, quorum,"
          + " clients, errands, advanced, features)."
    })
public final class SimCommand extends Subcommand {
  private static final int JOBS_MAX = 1024;

  private final Map<String, SimBackend> backends;

  @Mixin private SimSelection selection;
  @Mixin private SimTraces traces;

  @Option(
      names = "--audit",
      description =
          "Check determinism by also applying each command to a copy of the state. This slows down"
              + " the simulation.")
  private boolean audit;

  @Option(
      names = "--jobs",
      paramLabel = "<n>",
      description = "Number of parallel simulations; default: one per processor.")
  private int jobs = Runtime.getRuntime().availableProcessors();

  @Option(names = "--keep-going", description = "Continue with the next seed after a failure.")
  private boolean keepGoing;

  @Option(
      names = "--json",
      description = "Print one JSON object per run, which also lists its features.")
  private boolean json;

  /** Creates the command with all backends on the class path that provide a simulator plugin. */
  SimCommand() {
    this(
        ServiceLoader.load(SimPlugin.class, SimCommand.class.getClassLoader()).stream()
            .map(plugin -> plugin.get().backend())
            .collect(Collectors.toMap(SimBackend::name, backend -> backend)));
  }

  /** Creates the command with the given backends, keyed by name. */
  SimCommand(Map<String, SimBackend> backends) {
    this.backends = new TreeMap<>(backends);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    String without = selection.disabledRule();
    if (without != null && !DisabledRules.isActive()) {
      return DisabledRules.run(without, spec());
    }
    if (jobs < 1 || jobs > JOBS_MAX) {
      throw CommandException.usageError(
          "--jobs must be between 1 and " + JOBS_MAX + ", was " + jobs);
    }
    selection.checkOptions();
    traces.checkOptions();
    selection.resolve(backends, audit);
    boolean passed = runAll();
    if (without != null && passed && !json) {
      out().println(DisabledRules.noFailureMessage(Rule.named(without)));
    }
    return passed ? 0 : 1;
  }

  /** Runs the seeds in parallel and reports them in order. Returns true if all passed. */
  private boolean runAll() throws IOException, InterruptedException {
    long started = System.nanoTime();
    long passed = 0;
    long failed = 0;
    boolean capture = traces.isRequested() && selection.hasOneSeed();
    List<Finished> captured = new ArrayList<>();
    try (SimPool pool = new SimPool(selection.count(), i -> selection.task(i, capture), jobs)) {
      while (pool.hasNext() && (failed == 0 || keepGoing)) {
        if (failed == 0) { // A violation keeps its exit status.
          stopIfOutputLost();
        }
        Finished run = pool.next();
        if (run.result().passed()) {
          passed++;
          selection.checkTriggersFired(run.task(), run.result());
          print(run, null);
          if (capture) {
            captured.add(run);
          }
        } else {
          if (!keepGoing) {
            pool.cancel();
          }
          reportFailure(run, ++failed == 1);
        }
      }
    }
    if (capture && failed == 0) {
      traces.write(captured);
    }
    if (!json && selection.count() > 1) {
      String time = ScriptDurations.format(selection.task(0, false).plan().timeNanos());
      out()
          .printf(
              Locale.ROOT,
              "%s simulations of %s passed, %s failed, in %.1f s%n",
              FormatUtils.formatCount(passed),
              time.replaceAll("([0-9])([a-z])", "$1 $2"),
              FormatUtils.formatCount(failed),
              (System.nanoTime() - started) / 1e9);
    }
    if (!capture && failed == 0) {
      traces.warnIfRequested();
    }
    return failed == 0;
  }

  /** Reports a failed run. The first failure is also minimized and saved. */
  private void reportFailure(Finished run, boolean first) throws IOException {
    if (!json) {
      print(run, null);
    }
    MinimizedRun minimized = first ? traces.saveFailure(run, selection) : null;
    if (json) {
      print(run, minimized);
      return;
    }
    if (minimized != null) {
      out().println("  minimized: " + minimized.difference() + " (" + minimized.runs() + " runs)");
      out().println("  " + minimized.reproduce());
      out().println("  the annotated trace was written to " + minimized.file());
    }
    String without = selection.disabledRule();
    if (without != null && first) {
      String failure = String.valueOf(run.result().failure());
      out().println(DisabledRules.explainFailure(Rule.named(without), failure));
    }
  }

  private void print(Finished run, @Nullable MinimizedRun minimized) {
    String name = run.task().backend();
    if (json) {
      out().println(toJson(name, run.result(), minimized));
    } else {
      String column = selection.hasAllBackends() ? "%-5s ".formatted(name) : "";
      out().println(column + run.result().report().stripTrailing());
    }
  }

  private static ObjectNode toJson(
      String name, SimResult result, @Nullable MinimizedRun minimized) {
    SimResult.Counts counts = result.counts();
    ObjectNode object = Json.object();
    object.put("backend", name);
    object.put("seed", result.plan().seed());
    result.plan().features().forEach(object.putArray("features")::add);
    object.put("passed", result.passed());
    object.put("verdict", result.verdict());
    String failure = result.failure();
    if (failure != null) {
      object.put("failure", failure);
      object.put("failed_at_nanos", result.failedAtNanos());
      object.put("reproduce", result.reproduce());
    }
    if (minimized != null) {
      object.put("smaller_reproduce", minimized.reproduce());
      object.put("smaller_trace", minimized.file().toString());
    }
    object.put("trace_hash", result.hashText());
    object.put("events", counts.events());
    object.put("messages", counts.messages());
    object.put("lost", counts.lost());
    object.put("faults", counts.faults());
    object.put("operations", counts.operations());
    object.put("completed", counts.completed());
    object.put("commands", counts.commands());
    object.put("elections", counts.elections());
    return object;
  }
}
