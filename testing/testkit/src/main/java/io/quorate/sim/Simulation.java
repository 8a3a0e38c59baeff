// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import io.quorate.api.statemachine.StateMachine;
import io.quorate.api.statemachine.TypedStateMachine;
import io.quorate.core.apply.DeterminismAudit;
import io.quorate.sim.RandomSimulationPlanGenerator.StorageModel;
import io.quorate.sim.cluster.ConfigurableBackendFactory;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.fault.Fault;
import io.quorate.sim.fault.FaultKind;
import io.quorate.sim.fault.ScriptDurations;
import io.quorate.sim.machine.StateMachineTestConfig;
import io.quorate.sim.machine.StateMachineWorkload;
import io.quorate.sim.machine.ValueFormatters;
import io.quorate.sim.operator.OperatorRun;
import io.quorate.sim.rule.Rule;
import io.quorate.sim.workload.KvWorkload;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a group of replicas in a deterministic simulation, on one thread and in virtual time. All
 * randomness comes from one seed, so the same seed on the same code produces the same events.
 *
 * <pre>{@code
 * SimResult result = Simulation.of(backend).seed(42).time(Duration.ofSeconds(20)).run();
 * }</pre>
 *
 * <p>This class is immutable. Each configuration method returns a modified copy.
 */
public final class Simulation {
  /** The backends that support all features. */
  static final List<String> BUILT_IN = List.of("paxos", "raft", "s3", "vsr");

  private final SimBackend backend;
  private final Options options;

  /** The settings of a simulation. They are modified only before they reach its constructor. */
  private static final class Options {
    StorageModel storageModel = StorageModel.DISKS;
    long seed = 1;
    Duration time = Duration.ofSeconds(20);
    String faults = "swarm";
    boolean capture;
    boolean audit;
    boolean switching;
    boolean maySwitch;
    boolean operable; // whether the operator, which loads all plugins, would run this backend

    int nodes; // 0 for a random size
    @Nullable FeatureSelection features;
    @Nullable String command;
    SimRun.@Nullable WorkloadFactory workloadFactory; // null for the simulator's own state machine

    Options copy() {
      Options copy = new Options();
      copy.storageModel = storageModel;
      copy.seed = seed;
      copy.time = time;
      copy.faults = faults;
      copy.capture = capture;
      copy.audit = audit;
      copy.switching = switching;
      copy.maySwitch = maySwitch;
      copy.operable = operable;
      copy.nodes = nodes;
      copy.features = features;
      copy.command = command;
      copy.workloadFactory = workloadFactory;
      return copy;
    }
  }

  private Simulation(SimBackend backend, Options options) {
    this.backend = backend;
    this.options = options;
  }

  /**
   * Creates a simulation of a built-in backend. By default, it uses seed 1 and injects a random mix
   * of faults for 20 seconds.
   */
  public static Simulation of(Backends backend) {
    return of(backend.simulated().name());
  }

  /**
   * Creates a simulation of the backend with this name, such as {@code paxos}.
   *
   * @throws IllegalStateException if the backend is not on the class path
   */
  public static Simulation of(String backend) {
    boolean operable = BUILT_IN.contains(backend) && Backends.names().containsAll(BUILT_IN);
    return of(Backends.simulated(backend)).with(copy -> copy.operable = operable);
  }

  /**
   * Creates a simulation of the given backend. By default, it uses seed 1 and injects a random mix
   * of faults for 20 seconds.
   */
  public static Simulation of(SimBackend backend) {
    Options options = new Options();
    options.storageModel = StorageModel.of(backend.traits());
    return new Simulation(backend, options);
  }

  /**
   * Returns a copy with backend-independent plans: a seed produces the same group, workload and
   * faults on every backend. If all four built-in backends are on the class path, some seeds also
   * switch between them.
   */
  public Simulation alike() {
    boolean maySwitch = BUILT_IN.contains(backend.name()) && Backends.names().containsAll(BUILT_IN);
    return with(copy -> {
      copy.storageModel = StorageModel.ALL;
      copy.maySwitch = maySwitch;
    });
  }

  /**
   * Returns a copy in which the group starts on this backend and then switches at random between
   * Raft, VSR, Paxos and S3. Every backend gets random settings.
   *
   * @throws IllegalArgumentException if this backend is not one of the four
   * @throws IllegalStateException if one of the four is not on the class path
   */
  public Simulation switching() {
    BackendSwitchExtension.plugins(backend.name());
    return with(copy -> {
      copy.storageModel = StorageModel.SWITCHING;
      copy.switching = true;
    });
  }

  /** Returns a copy with the given seed. */
  public Simulation seed(long other) {
    return with(copy -> copy.seed = other);
  }

  /** Returns a copy that injects faults for the given virtual time. */
  public Simulation time(Duration other) {
    return with(copy -> copy.time = other);
  }

  /**
   * Returns a copy with the given faults.
   *
   * @param names {@code swarm} for a random mix, {@code none}, or fault families such as {@code
   *     crash,partition}
   */
  public Simulation faults(String names) {
    return with(copy -> copy.faults = names);
  }

  /**
   * Returns a copy with the given features, such as sleeping groups or bursts of commands. The
   * default is {@code random} for Raft, VSR, Paxos and S3, and {@code none} for other backends.
   *
   * <p>With {@code none}, a seed keeps its plan when later versions add features or fault families.
   *
   * @param names {@code none}, or a list such as {@code sleep,bursts}. In a list, {@code random}
   *     lets the seed select further features, and {@code -sleep} excludes one of them
   * @throws IllegalArgumentException if a name is unknown
   */
  public Simulation features(String names) {
    FeatureSelection selection = FeatureSelection.parse(names);
    return with(copy -> copy.features = selection);
  }

  /** Returns a copy that keeps the full trace. */
  public Simulation capture() {
    return with(copy -> copy.capture = true);
  }

  /**
   * Returns a copy that checks determinism with {@link DeterminismAudit}. Every command is also
   * applied to a copy of the state restored from a snapshot, and the outcomes must match. The trace
   * is unaffected.
   */
  public Simulation audit() {
    return with(copy -> copy.audit = true);
  }

  /** Returns a copy that reports the given shell command as the way to reproduce a run. */
  public Simulation reproducedBy(String command) {
    return with(copy -> copy.command = command);
  }

  /**
   * Returns a copy with a fixed number of replicas instead of a random number. There is no
   * equivalent command-line option.
   */
  public Simulation nodes(int number) {
    return with(copy -> {
      copy.nodes = number;
      copy.command = null;
    });
  }

  /**
   * Returns a simulation of your own state machine, with commands as byte arrays.
   *
   * @param factory creates an empty state machine each time a replica starts
   */
  public <M extends StateMachine> MachineSimulation<M, byte[], byte[]> machine(
      Supplier<? extends M> factory) {
    return test(
        new StateMachineTestConfig<M, byte[], byte[]>(
            factory, bytes -> bytes, bytes -> bytes, ValueFormatters.BYTES));
  }

  /** Like {@link #machine(Supplier)}, with a factory that the audit can call in other JVMs. */
  public <M extends StateMachine> MachineSimulation<M, byte[], byte[]> machine(
      StateMachineFactory<? extends M> factory) {
    return machine((Supplier<? extends M>) factory);
  }

  /**
   * Returns a simulation of your own typed state machine. Reports format commands with {@code
   * toString}.
   *
   * @param factory creates an empty state machine each time a replica starts
   */
  public <M extends TypedStateMachine<C, R, Q>, C, R, Q> MachineSimulation<M, C, Q> typed(
      Supplier<? extends M> factory) {
    M sample = factory.get();
    var formatters = ValueFormatters.typed(sample.commands(), sample.results(), sample.queries());
    return test(
        new StateMachineTestConfig<M, C, Q>(
            factory, sample.commands()::encode, sample.queries()::encode, formatters));
  }

  /** Like {@link #typed(Supplier)}, with a factory that the audit can call in other JVMs. */
  public <M extends TypedStateMachine<C, R, Q>, C, R, Q> MachineSimulation<M, C, Q> typed(
      StateMachineFactory<? extends M> factory) {
    return this.<M, C, R, Q>typed((Supplier<? extends M>) factory);
  }

  private <M extends StateMachine, C, Q> MachineSimulation<M, C, Q> test(
      StateMachineTestConfig<M, C, Q> config) {
    return new MachineSimulation<>(this, config).seeds(options.seed, options.seed);
  }

  /** Returns a copy with the given workload. */
  Simulation workloadFactory(SimRun.WorkloadFactory other) {
    return with(copy -> copy.workloadFactory = other);
  }

  private Simulation with(Consumer<Options> change) {
    Options copy = options.copy();
    change.accept(copy);
    return new Simulation(backend, copy);
  }

  /** Returns the name of the backend. */
  public String backend() {
    return backend.name();
  }

  /** Returns the plan generated from the seed and options. */
  public SimPlan plan() {
    FeatureSelection selection = options.features;
    if (selection == null) {
      selection =
          BUILT_IN.contains(backend.name()) ? FeatureSelection.RANDOM : FeatureSelection.NONE;
    }
    List<SimFeature> features = selection.select(options.seed, this::isEligible);
    boolean operated = features.contains(SimFeature.OPERATOR);
    StorageModel model =
        features.contains(SimFeature.SWITCH) ? StorageModel.SWITCHING : options.storageModel;
    SimPlan plan =
        RandomSimulationPlanGenerator.generate(
            options.seed,
            options.time.toNanos(),
            options.faults,
            model,
            options.nodes,
            selection.isNone(),
            features.contains(SimFeature.SLEEP));
    if (model == StorageModel.STORE && !BUILT_IN.contains(backend.name())) {
      plan = withRequestedMemberChanges(plan);
    }
    for (SimFeature feature : features) {
      plan = plan.with(feature, true);
    }
    if (operated) {
      plan = OperatorExtension.addSteps(withSwitches(plan), options.faults, options.nodes);
      check(plan);
      return plan;
    }
    boolean flexible =
        options.faults.equals("swarm")
            && !plan.has(SimFeature.DEFAULTS)
            && model != StorageModel.ALL
            && model != StorageModel.SWITCHING
            && ConfigurableBackendFactory.hasFlexibleQuorums(backend);
    return withSwitches(
        flexible ? plan.withQuorum(RandomSimulationPlanGenerator.randomQuorum(plan)) : plan);
  }

  private boolean isEligible(SimFeature feature) {
    if (feature == SimFeature.OPERATOR) {
      return maySelectOperator();
    }
    boolean swarm = List.of(options.faults.split(",")).contains("swarm");
    return switch (feature.scope()) {
      case ALWAYS -> true;
      case SWARM -> swarm;
      case OWN_STATE_MACHINE -> swarm && options.workloadFactory == null;
      case ALL_BACKENDS -> swarm && options.maySwitch;
    };
  }

  /** Returns true unless an option asks for something that the operator would change or omit. */
  private boolean maySelectOperator() {
    return !options.audit
        // The operator omits some checks of a user's state machine, and discards writes.
        && options.workloadFactory == null
        && options.operable
        && options.faults.equals("swarm")
        && options.nodes == 0
        && !options.switching
        && Rule.option().isEmpty();
  }

  private SimPlan withSwitches(SimPlan plan) {
    return options.switching ? plan.with(SimFeature.SWITCH, true) : plan;
  }

  /**
   * Throws {@link IllegalArgumentException} if the backend does not support the plan's faults or
   * quorum size.
   */
  public void check(SimPlan plan) {
    boolean operated = plan.has(SimFeature.OPERATOR);
    if (operated) {
      if (options.audit) {
        throw new IllegalArgumentException(
            "the operator cannot be combined with an audit. Remove one of them");
      }
      OperatorExtension.check(plan);
    }
    boolean switching = operated || withSwitches(plan).has(SimFeature.SWITCH);
    if (plan.has(SimFeature.SWITCH) && !operated && !BUILT_IN.contains(backend.name())) {
      throw new IllegalArgumentException(
          "the feature \"switch\" cannot start from "
              + backend.name()
              + "; use one of "
              + BUILT_IN);
    }
    if (plan.quorum() != 0 && switching) {
      throw new IllegalArgumentException(
          "backend switches are simulated only with majority quorums. Remove \"quorum\""
              + " from the scenario.");
    }
    if (plan.quorum() != 0 && !ConfigurableBackendFactory.hasFlexibleQuorums(backend)) {
      throw new IllegalArgumentException(
          backend.name()
              + " does not support flexible quorums. Remove \"quorum\", or use vsr or paxos.");
    }
    for (Fault fault : plan.faults()) {
      if (fault.isFor(backend.name())
          && fault.kind().needsStore()
          && !switching
          && !backend.traits().sharedStore()) {
        throw new IllegalArgumentException(
            "\"" + fault + "\" requires a backend that uses an object store, such as s3");
      }
    }
  }

  /** Runs the simulation. */
  public SimResult run() {
    return run(plan());
  }

  /** Runs a plan derived from this simulation's plan, such as a minimized one. */
  public SimResult run(SimPlan plan) {
    return prepare(plan).run();
  }

  /** Returns a run with all features of a plan, which has not started yet. */
  SimRun prepare(SimPlan plan) {
    SimRun.WorkloadFactory user = options.workloadFactory;
    if (user != null && plan.has(SimFeature.REWORDED)) {
      throw new IllegalArgumentException(
          "the feature \"reworded\" needs the simulator's own state machine. Remove it");
    }
    if (!plan.has(SimFeature.OPERATOR)) {
      return FeatureExtensions.attach(newRun(withSwitches(plan)));
    }
    boolean switches = plan.has(SimFeature.SWITCH);
    if (switches) {
      BUILT_IN.forEach(Backends::plugin); // Throws if one is not on the class path.
    }
    SimRun.WorkloadFactory operator =
        (world, given) -> {
          var beside =
              user == null ? null : (StateMachineWorkload<?, ?, ?>) user.create(world, given);
          return new OperatorRun(
              world, plan.cluster().nodes(), plan.faults(), plan.timeNanos(), switches, beside);
        };
    return FeatureExtensions.attach(workloadFactory(operator).newRun(plan));
  }

  private SimRun newRun(SimPlan plan) {
    SimRun.WorkloadFactory workloadFactory = options.workloadFactory;
    if (workloadFactory == null) {
      workloadFactory = (world, given) -> new KvWorkload(world, given.workload(), options.audit);
    }
    return new SimRun(backend, plan, options.capture, workloadFactory, reproduce());
  }

  /** Runs the given fault schedule instead of a random one. */
  public SimResult run(List<Fault> schedule) {
    return run(with(copy -> copy.operable = false).plan().withFaults(schedule));
  }

  /**
   * Runs a plan without reaching the code of any feature, so that the caller can be compiled for a
   * browser.
   *
   * @throws IllegalArgumentException if the plan has features
   */
  public SimResult runWithoutFeatures(SimPlan plan) {
    if (!withSwitches(plan).features().isEmpty()) {
      throw new IllegalArgumentException(
          "features are not supported here. Remove the \"features\" line, or use 'quorate sim'");
    }
    SimRun run = newRun(plan);
    run.workload.connect(run.cluster);
    return run.run();
  }

  /** A custom backend on an object store need not discover members that the configuration omits. */
  private SimPlan withRequestedMemberChanges(SimPlan plan) {
    String family = FaultKind.CHANGE_MEMBERS.family();
    return List.of(options.faults.split(",")).contains(family)
        ? plan
        : plan.withFaults(
            plan.faults().stream().filter(each -> !each.kind().family().equals(family)).toList());
  }

  /** Returns a shell command that reproduces this simulation. */
  public String reproduce() {
    if (options.command != null) {
      return options.command;
    }
    if (options.nodes != 0) {
      return "a test with " + options.nodes + " replicas and seed " + options.seed;
    }
    return System.getProperty("quorate.command", "./quorate")
        + " sim --backend "
        + (options.storageModel == StorageModel.ALL ? "all" : backend.name())
        + (options.switching ? " --switch" : "")
        + " --seed "
        + options.seed
        + " --time "
        + ScriptDurations.format(options.time.toNanos())
        + " --faults "
        + options.faults
        + featuresOption()
        + (options.audit ? " --audit" : "")
        + Rule.option();
  }

  /** The command has every backend, so it may select the operator where this simulation cannot. */
  private String featuresOption() {
    FeatureSelection selection =
        Objects.requireNonNullElse(options.features, FeatureSelection.RANDOM);
    Simulation command = with(copy -> copy.operable = BUILT_IN.contains(backend.name()));
    if (!selection
        .select(options.seed, this::isEligible)
        .containsAll(selection.select(options.seed, command::isEligible))) {
      return " --features " + selection.text() + ",-" + SimFeature.OPERATOR.word();
    }
    return options.features == null ? "" : " --features " + selection.text();
  }
}
