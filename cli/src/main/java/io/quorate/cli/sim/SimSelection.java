// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.sim;

import io.quorate.bench.FileErrors;
import io.quorate.bench.Launcher;
import io.quorate.cli.support.ArgumentUtils;
import io.quorate.cli.support.CommandException;
import io.quorate.cli.support.CommandPart;
import io.quorate.cli.support.LongRange;
import io.quorate.node.config.DataSize;
import io.quorate.node.config.TextFiles;
import io.quorate.sim.Backends;
import io.quorate.sim.SimPlan;
import io.quorate.sim.SimResult;
import io.quorate.sim.SimScript;
import io.quorate.sim.Simulation;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.fault.FaultScheduleGenerator;
import io.quorate.sim.fault.ScriptDurations;
import io.quorate.sim.rule.Rule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code sim} that select the backends, seeds and faults to simulate. */
final class SimSelection extends CommandPart {
  private static final Duration OPERATOR_TIME = Duration.ofSeconds(10);
  private static final Duration DEFAULT_TIME = Duration.ofSeconds(60);
  private static final String ALL = "all";
  private static final DataSize SCENARIO_SIZE_MAX = DataSize.ofMebibytes(4);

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
      converter = LongRange.SeedConverter.class,
      description =
          "The random seed, or a range such as 1..1000 to run one simulation per seed; default 1.")
  private @Nullable LongRange givenSeeds;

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

  private final Set<String> scenarioWarnings = new HashSet<>();
  private List<Simulation> simulations = List.of();
  private @Nullable String script;
  private boolean audit;

  @Nullable String disabledRule() {
    return without;
  }

  boolean hasAllBackends() {
    return backend.strip().equalsIgnoreCase(ALL);
  }

  boolean hasOneSeed() {
    return seeds().count() == 1;
  }

  private LongRange seeds() {
    return givenSeeds == null ? new LongRange(1, 1) : givenSeeds;
  }

  void checkOptions() {
    rejectCombination("--operator", "--switch", "--scenario", "--without", "--audit", "--columns");
    if (operator && isGiven("--trace") && hasAllBackends()) {
      throw CommandException.usageError("--operator can write the --trace of only one backend");
    }
    if (switching && features != null && List.of(features.split(",")).contains("-switch")) {
      throw CommandException.usageError(
          "--switch cannot be combined with --features -switch. Remove one of them");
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
  }

  /** Loads the backends and the scenario, and checks that each backend can run the first seed. */
  void resolve(Map<String, SimBackend> backends, boolean audit) {
    this.audit = audit;
    disableRule();
    simulations = selectSimulations(backends).stream().map(this::configure).toList();
    script = scenario == null ? null : read(scenario);
    if (script != null && script.replaceAll("#.*", "").isBlank()) {
      warn(scenario + " is empty or has only comments, so no faults are injected");
    }
    simulations.forEach(each -> createTask(each, seeds().first()));
  }

  /** Returns the number of simulations to run. */
  long count() {
    return seeds().count() * simulations.size();
  }

  /** Returns one of the simulations, which are ordered by seed and then by backend. */
  SimTask task(long index, boolean captureTrace) {
    Simulation each = simulations.get((int) (index % simulations.size()));
    return createTask(
        captureTrace ? each.capture() : each, seeds().first() + index / simulations.size());
  }

  /** Disables the rule of {@code --without}, and by default selects a backend that has it. */
  private void disableRule() {
    if (without == null) {
      return;
    }
    Rule rule = Rule.named(without);

    if (!isGiven("--backend")) {
      backend = rule.protocols().get(0);
    } else if (!hasAllBackends() && !rule.protocols().contains(backend.toLowerCase(Locale.ROOT))) {
      throw CommandException.usageError(
          "--without: "
              + rule.word()
              + " applies only to "
              + String.join(" and ", rule.protocols())
              + ", but --backend is "
              + backend);
    }

    Rule.leaveOut(rule);
  }

  private List<Simulation> selectSimulations(Map<String, SimBackend> backends) {
    if (hasAllBackends()) {
      return backends.values().stream().map(each -> simulationOf(each).alike()).toList();
    }
    SimBackend found = backends.get(backend.strip().toLowerCase(Locale.ROOT));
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

  private SimTask createTask(Simulation simulation, long seed) {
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
            return new SimTask(one, plan);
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
      return new SimTask(simulation.reproducedBy(command), plan);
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

  /** Warns if the only run of a scenario has passed without injecting all of its faults. */
  void checkTriggersFired(SimTask task, SimResult result) {
    if (script == null || !hasOneSeed()) {
      return;
    }
    String name = task.backend();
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
  String replayCommand(Simulation simulation, Path file) {
    return Launcher.command()
        + " sim --backend "
        + simulation.backend()
        + (switching ? " --switch" : "")
        + " --scenario "
        + Launcher.quote(file.toString())
        + (audit ? " --audit" : "")
        + Rule.option();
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
