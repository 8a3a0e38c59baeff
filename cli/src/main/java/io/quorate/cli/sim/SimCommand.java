// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.sim;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.bench.FileErrors;
import io.quorate.bench.Launcher;
import io.quorate.cli.support.ArgumentUtils;
import io.quorate.cli.support.CommandException;
import io.quorate.cli.support.FormatUtils;
import io.quorate.cli.support.Json;
import io.quorate.cli.support.Subcommand;
import io.quorate.node.config.DataSize;
import io.quorate.node.config.TextFiles;
import io.quorate.sim.AnnotatedTrace;
import io.quorate.sim.Backends;
import io.quorate.sim.Minimiser;
import io.quorate.sim.SimPlan;
import io.quorate.sim.SimResult;
import io.quorate.sim.SimScript;
import io.quorate.sim.Simulation;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimPlugin;
import io.quorate.sim.fault.FaultScheduleGenerator;
import io.quorate.sim.fault.ScriptDurations;
import io.quorate.sim.rule.Rule;
import io.quorate.sim.trace.SpaceTime;
import io.quorate.sim.trace.TraceComparison;
import io.quorate.sim.trace.TraceLine;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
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
  private static final Duration OPERATOR_TIME = Duration.ofSeconds(10);
  private static final Duration DEFAULT_TIME = Duration.ofSeconds(60);
  private static final String ALL = "all";
  private static final DataSize SCENARIO_SIZE_MAX = DataSize.ofMebibytes(4);
  private static final int JOBS_MAX = 1024;
  private static final int MINIMIZER_RUNS_MAX = 10_000;

  private final Map<String, SimBackend> backends;
  private final Set<String> scenarioWarnings = new HashSet<>();

  @Option(
      names = "--backend",
      paramLabel = "<name>",
      defaultValue = "raft",
      description =
          "The backend to simulate, or 'all' to run every backend with the same workload"
              + " and faults, except that only built-in backends switch; default ${DEFAULT-VALUE}.")
  private String backend;

  @Option(
      names = "--seed",
      paramLabel = "<n|a..b>",
      converter = SeedRange.Converter.class,
      description =
          "The random seed, or a range such as 1..1000 to run one simulation per seed; default 1.")
  private @Nullable SeedRange givenSeeds;

  @Option(
      names = "--time",
      paramLabel = "<time>",
      description =
          "Simulated time during which faults are injected; default 60s (10s with --operator).")
  private @Nullable Duration givenTime;

  @Option(
      names = "--faults",
      paramLabel = "<names>",
      completionCandidates = FaultFamilyNames.class,
      description =
          "Faults to inject: swarm (a random selection, the default), none, or a"
              + " comma-separated list of fault families. Some families apply only to certain"
              + " backends. Available: ${COMPLETION-CANDIDATES}.")
  private @Nullable String givenFaults;

  @Option(
      names = "--features",
      paramLabel = "<names>",
      description =
          "What a run combines with the faults: random (the seed selects, the default), none, or a"
              + " comma-separated list such as sleep,bursts or random,-sleep.")
  private @Nullable String features;

  @Option(
      names = "--switch",
      description =
          "Switch randomly between all four backends during the run, starting with --backend.")
  private boolean switching;

  @Option(
      names = "--operator",
      description =
          "Simulate an operator who makes mistakes, such as wiping disks, reusing names and"
              + " starting old machines after a recovery. Add --faults to inject faults too."
              + " Without this option, a tenth of the seeds have an operator.")
  private boolean operator;

  @Option(
      names = "--scenario",
      paramLabel = "<file>",
      description =
          "Run this scenario file instead of a random one. --seed and --time override it.")
  private @Nullable Path scenario;

  @Option(
      names = "--without",
      paramLabel = "<rule|list>",
      description =
          "Disable one of the protocol's safety rules to demonstrate the failure that it"
              + " prevents. Pass 'list' to print the available rules.")
  private @Nullable String without;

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

  /** The simulation for one seed. */
  private record SimulationTask(Simulation simulation, SimPlan plan) {}

  /** The result of minimizing a failing run. */
  private record MinimizedRun(Path file, String reproduce, String difference, int runs) {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (without != null && !MutantClassLoader.isActive()) {
      return MutantClassLoader.run(without, spec());
    }
    checkOptions();
    disableRule();
    SeedRange seeds = givenSeeds == null ? new SeedRange(1, 1) : givenSeeds;
    List<Simulation> simulations = selectSimulations().stream().map(this::configure).toList();
    String script = scenario == null ? null : read(scenario);
    if (script != null && script.replaceAll("#.*", "").isBlank()) {
      warn(scenario + " is empty or has only comments, so no faults are injected");
    }
    simulations.forEach(each -> createTask(each, script, seeds.first()));
    boolean passed = runAll(simulations, script, seeds);
    if (trace != null && passed && seeds.count() > 1) {
      warn(trace + " was not written, because no run failed. To trace a run, pass a single --seed");
    }
    if (without != null && passed && !json) {
      out().println(MutantClassLoader.noFailureMessage(Rule.named(without)));
    }
    return passed ? 0 : 1;
  }

  private Simulation configure(Simulation simulation) {
    String names = operator ? withOperator(features) : features;
    Simulation switched =
        switching ? ArgumentUtils.parse("--switch: ", simulation::switching) : simulation;
    Simulation featured =
        names == null
            ? switched
            : ArgumentUtils.parse("--features: ", () -> switched.features(names));
    return audit ? featured.audit() : featured;
  }

  private static String withOperator(@Nullable String names) {
    return "none".equals(names)
        ? "operator,switch"
        : Objects.requireNonNullElse(names, "random") + ",operator,switch";
  }

  private SimResult run(SimulationTask task) {
    return task.simulation().run(task.plan());
  }

  private void checkOptions() {
    rejectCombination("--operator", "--switch", "--scenario", "--without", "--audit", "--columns");
    if (operator && trace != null && backend.strip().equalsIgnoreCase(ALL)) {
      throw CommandException.usageError("--operator can write the --trace of only one backend");
    }
    if (switching && features != null && List.of(features.split(",")).contains("-switch")) {
      throw CommandException.usageError(
          "--switch cannot be combined with --features -switch. Remove one of them");
    }
    if (jobs < 1 || jobs > JOBS_MAX) {
      throw CommandException.usageError(
          "--jobs must be between 1 and " + JOBS_MAX + ", was " + jobs);
    }
    if (givenTime != null && givenTime.isZero()) {
      throw CommandException.usageError("--time must be positive");
    }
    for (String other : List.of("--faults", "--features")) {
      if (scenario != null && isGiven(other)) {
        throw CommandException.usageError(
            other + " cannot be combined with --scenario. Set it in the file instead");
      }
    }
    Path file = trace;
    if (columns && file == null) {
      throw CommandException.usageError("--columns requires --trace <file>");
    }
    if (file != null) {
      Path directory = file.toAbsolutePath().getParent();
      if (Files.isDirectory(file) || (Files.exists(file) && !Files.isWritable(file))) {
        throw CommandException.usageError("--trace: " + file + " is not a writable file");
      }
      if (directory == null || !Files.isDirectory(directory) || !Files.isWritable(directory)) {
        throw CommandException.usageError(
            "--trace: the parent directory of " + file + " is missing or not writable");
      }
    }
  }

  /**
   * Disables the protocol rule given by {@code --without}. Unless other options override it, also
   * selects a backend that has the rule and turns off minimization of a user-supplied scenario.
   */
  private void disableRule() {
    if (without == null) {
      return;
    }
    Rule rule = Rule.named(without);

    if (!isGiven("--backend")) {
      backend = rule.protocols().get(0);
    } else if (!backend.equalsIgnoreCase(ALL)
        && !rule.protocols().contains(backend.toLowerCase(Locale.ROOT))) {
      throw CommandException.usageError(
          "--without: "
              + rule.word()
              + " applies only to "
              + String.join(" and ", rule.protocols())
              + ", but --backend is "
              + backend);
    }
    if (scenario != null && !isGiven("--minimise")) {
      minimise = Duration.ZERO;
    }
    Rule.leaveOut(rule);
  }

  private List<Simulation> selectSimulations() {
    String name = backend.strip().toLowerCase(Locale.ROOT);
    if (name.equals(ALL)) {
      return backends.values().stream().map(each -> simulationOf(each).alike()).toList();
    }
    SimBackend found = backends.get(name);
    if (found == null) {
      throw CommandException.usageError(
          "--backend: \""
              + backend
              + "\" cannot be simulated; available: "
              + String.join(", ", backends.keySet())
              + ", "
              + ALL);
    }
    return List.of(simulationOf(found));
  }

  /** Seeds select the operator only for a backend that is loaded by its name. */
  private static Simulation simulationOf(SimBackend backend) {
    return Backends.names().contains(backend.name())
        ? Simulation.of(backend.name())
        : Simulation.of(backend);
  }

  private static String read(Path file) {
    try {
      return TextFiles.read(file, SCENARIO_SIZE_MAX);
    } catch (IOException e) {
      throw CommandException.usageError(
          "the scenario "
              + file
              + (Files.exists(file)
                  ? " cannot be read: " + FileErrors.reason(e)
                  : " does not exist"));
    }
  }

  private SimulationTask createTask(Simulation simulation, @Nullable String script, long seed) {
    if (script == null) {
      Simulation one =
          simulation
              .seed(seed)
              .time(Objects.requireNonNullElse(givenTime, operator ? OPERATOR_TIME : DEFAULT_TIME))
              .faults(Objects.requireNonNullElse(givenFaults, operator ? "none" : "swarm"));
      SimPlan plan = ArgumentUtils.parse(givenFaults == null ? "" : "--faults: ", one::plan);
      return ArgumentUtils.parse(
          "--features: ",
          () -> {
            one.check(plan);
            return new SimulationTask(one, plan);
          });
    }
    OptionalLong ownSeed = givenSeeds == null ? OptionalLong.empty() : OptionalLong.of(seed);
    OptionalLong ownTime =
        givenTime == null ? OptionalLong.empty() : OptionalLong.of(givenTime.toNanos());
    try {
      SimPlan plan = SimScript.parse(script, ownSeed, ownTime, this::warnAboutScenario);
      simulation.check(plan);
      String command =
          replayCommand(simulation, Objects.requireNonNull(scenario))
              + (ownSeed.isEmpty() ? "" : " --seed " + seed)
              + (ownTime.isEmpty() ? "" : " --time " + ScriptDurations.format(ownTime.getAsLong()));
      return new SimulationTask(simulation.reproducedBy(command), plan);
    } catch (IllegalArgumentException e) {
      throw CommandException.usageError(scenario + ", " + e.getMessage());
    }
  }

  /**
   * Prints a warning unless it has already been printed. Duplicates occur because the scenario is
   * parsed again for every seed and backend.
   */
  private void warnAboutScenario(String warning) {
    if (scenarioWarnings.add(warning)) {
      warn(scenario + ", " + warning);
    }
  }

  private void checkTriggersFired(SimulationTask task, SimResult result) {
    String name = task.simulation().backend();
    long planned =
        task.plan().faults().stream()
            .filter(fault -> fault.isFor(name) && fault.atNanos() <= task.plan().timeNanos())
            .count();
    if (result.counts().faults() < planned) {
      warn(
          "only %s of the %s faults in %s were injected with %s, because a \"when\" condition was never met"
              .formatted(result.counts().faults(), planned, scenario, name));
    }
  }

  /** Returns the command that replays a scenario file. */
  private String replayCommand(Simulation simulation, Path file) {
    String name = file.toString();
    return Launcher.command()
        + " sim --backend "
        + simulation.backend()
        + (switching ? " --switch" : "")
        + " --scenario "
        + FormatUtils.shellQuote(name)
        + (audit ? " --audit" : "")
        + Rule.option();
  }

  /** Runs the seeds in parallel and reports them in order. Returns true if all passed. */
  private boolean runAll(List<Simulation> simulations, @Nullable String script, SeedRange seeds)
      throws IOException, InterruptedException {
    long started = System.nanoTime();
    long passed = 0;
    long failed = 0;
    boolean single = seeds.count() == 1;
    Path file = trace;
    boolean capture = single && file != null;
    List<SimResult> captured = new ArrayList<>();
    long runCount = seeds.count() * simulations.size();
    ExecutorService pool = Executors.newFixedThreadPool((int) Math.min(jobs, runCount));
    try {
      ArrayDeque<SimulationTask> tasks = new ArrayDeque<>();
      ArrayDeque<Future<SimResult>> running = new ArrayDeque<>();
      long next = 0;
      while (next < runCount || !running.isEmpty()) {
        while (next < runCount && running.size() < 16L * jobs) {
          Simulation each = simulations.get((int) (next % simulations.size()));
          long seed = seeds.first() + next / simulations.size();
          SimulationTask task = createTask(capture ? each.capture() : each, script, seed);
          tasks.add(task);
          running.add(pool.submit(() -> run(task)));
          next++;
        }
        if (failed == 0) { // A violation keeps its exit status.
          stopIfOutputLost();
        }
        SimulationTask task = tasks.remove();
        SimResult result = running.remove().get();
        if (result.passed()) {
          passed++;
          if (script != null && single) {
            checkTriggersFired(task, result);
          }
          print(task, result, null);
          if (capture) {
            captured.add(result);
          }
        } else {
          failed++;
          if (!keepGoing) {
            pool.shutdownNow();
          }
          reportFailure(task, result, failed == 1);
          if (!keepGoing) {
            break;
          }
        }
      }
    } catch (ExecutionException e) {
      throw new IllegalStateException("failed to run a simulation", e.getCause());
    } finally {
      pool.shutdownNow();
    }
    if (capture && captured.size() == simulations.size()) {
      Files.writeString(Objects.requireNonNull(file), formatTraces(simulations, captured));
    }
    if (!json && runCount > 1) {
      String time =
          ScriptDurations.format(
              createTask(simulations.get(0), script, seeds.first()).plan().timeNanos());
      out()
          .println(
              String.format(
                  Locale.ROOT,
                  "%s simulations of %s passed, %s failed, in %.1f s",
                  FormatUtils.formatCount(passed),
                  time.replaceAll("([0-9])([a-z])", "$1 $2"),
                  FormatUtils.formatCount(failed),
                  (System.nanoTime() - started) / 1e9));
    }
    return failed == 0;
  }

  /** Reports a failed run. The first failure is also minimized and saved. */
  private void reportFailure(SimulationTask task, SimResult result, boolean first)
      throws IOException {
    if (!json) {
      print(task, result, null);
    }
    MinimizedRun minimized = null;
    Path file = trace;
    if (first && !minimise.isZero()) {
      minimized = minimize(task, result);
    } else if (first && file != null) {
      Files.writeString(
          file, formatTrace(run(new SimulationTask(task.simulation().capture(), task.plan()))));
    }
    if (json) {
      print(task, result, minimized);
    } else if (minimized != null) {
      out().println("  minimized: " + minimized.difference() + " (" + minimized.runs() + " runs)");
      out().println("  " + minimized.reproduce());
      out().println("  the annotated trace was written to " + minimized.file());
    }
    if (without != null && first && !json) {
      out()
          .println(
              MutantClassLoader.explainFailure(
                  Rule.named(without), String.valueOf(result.failure())));
    }
  }

  private @Nullable MinimizedRun minimize(SimulationTask task, SimResult failed) {
    Path given = trace;
    Path file =
        given != null
            ? given
            : Path.of(
                "quorate-sim-%s-seed-%s.txt"
                    .formatted(task.simulation().backend(), failed.plan().seed()));
    Minimiser minimiser = new Minimiser(task.simulation(), MINIMIZER_RUNS_MAX, minimise);
    SimResult minimized = minimiser.minimise(failed);
    try {
      Files.writeString(
          file, AnnotatedTrace.of(failed, minimized, replayCommand(task.simulation(), file)));
    } catch (IOException e) {
      PrintWriter err = err();
      err.println(
          "quorate: cannot write the minimized run to "
              + file
              + ": "
              + FileErrors.reason(e)
              + ". Choose another file with --trace");
      return null;
    }
    String difference = AnnotatedTrace.difference(failed.plan(), minimized.plan());
    return new MinimizedRun(
        file, replayCommand(task.simulation(), file), difference, minimiser.runs());
  }

  private void print(SimulationTask task, SimResult result, @Nullable MinimizedRun minimized) {
    String name = task.simulation().backend();
    if (json) {
      out().println(toJson(name, result, minimized).toString());
    } else {
      String report = result.report().stripTrailing();
      out()
          .println(
              backend.equalsIgnoreCase(ALL)
                  ? String.format(Locale.ROOT, "%-5s %s", name, report)
                  : report);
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

  /** Formats the trace of one run, or a side-by-side summary of several. */
  private String formatTraces(List<Simulation> simulations, List<SimResult> results) {
    if (results.size() == 1) {
      return formatTrace(results.get(0));
    }
    TraceComparison comparison = new TraceComparison();
    for (int i = 0; i < results.size(); i++) {
      comparison.add(simulations.get(i).backend(), results.get(i).trace());
    }
    return comparison.draw();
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

  /** Lists the fault families for the help text and for shell completion. */
  static final class FaultFamilyNames implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return Stream.of(
              FaultScheduleGenerator.ALL,
              FaultScheduleGenerator.REPAIRED,
              FaultScheduleGenerator.CHANGING,
              List.of(FaultScheduleGenerator.UPGRADE),
              FaultScheduleGenerator.SWITCHING,
              FaultScheduleGenerator.STORE)
          .flatMap(List::stream)
          .iterator();
    }
  }
}
