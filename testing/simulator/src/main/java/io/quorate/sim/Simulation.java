// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import io.quorate.api.statemachine.StateMachine;
import io.quorate.api.statemachine.TypedStateMachine;
import io.quorate.core.apply.DeterminismAudit;
import io.quorate.sim.RandomSimulationPlanGenerator.StorageModel;
import io.quorate.sim.cluster.ConfigurableBackendFactory;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.fault.Fault;
import io.quorate.sim.fault.ScriptDurations;
import io.quorate.sim.machine.StateMachineTestConfig;
import io.quorate.sim.machine.ValueFormatters;
import io.quorate.sim.rule.Rule;
import io.quorate.sim.workload.KvWorkload;
import io.quorate.sim.workload.SimWorkload;
import java.time.Duration;
import java.util.List;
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
  private final SimBackend backend;
  private final StorageModel storageModel;
  private final long seed;
  private final Duration time;
  private final String faults;
  private final RunOptions runOptions;

  /**
   * The optional settings of a simulation.
   *
   * @param capture whether to keep the full trace
   * @param audit whether to apply every command twice
   * @param command the shell command that reproduces the run, or null to derive it from the seed
   * @param nodes the group size, or 0 for a random size
   * @param workloadFactory the workload, or null for the register workload that tests the protocol
   * @param extension the extension that adds backend switches, or null for none
   */
  private record RunOptions(
      boolean capture,
      boolean audit,
      @Nullable String command,
      int nodes,
      SimWorkload.@Nullable Factory workloadFactory,
      SimulationExtension.@Nullable Factory extension) {}

  private Simulation(
      SimBackend backend,
      StorageModel storageModel,
      long seed,
      Duration time,
      String faults,
      RunOptions runOptions) {
    this.backend = backend;
    this.storageModel = storageModel;
    this.seed = seed;
    this.time = time;
    this.faults = faults;
    this.runOptions = runOptions;
  }

  /**
   * Creates a simulation of a built-in backend. By default, it uses seed 1 and injects a random mix
   * of faults for 20 seconds.
   */
  public static Simulation of(Backends backend) {
    return of(backend.simulated());
  }

  /**
   * Creates a simulation of the backend with this name, such as {@code paxos}.
   *
   * @throws IllegalStateException if the backend is not on the class path
   */
  public static Simulation of(String backend) {
    return of(Backends.simulated(backend));
  }

  /**
   * Creates a simulation of the given backend. By default, it uses seed 1 and injects a random mix
   * of faults for 20 seconds.
   */
  public static Simulation of(SimBackend backend) {
    RunOptions none = new RunOptions(false, false, null, 0, null, null);
    return new Simulation(
        backend, StorageModel.of(backend.traits()), 1, Duration.ofSeconds(20), "swarm", none);
  }

  /**
   * Returns a copy with backend-independent plans: a seed produces the same group, workload and
   * faults on every backend.
   */
  public Simulation alike() {
    return new Simulation(backend, StorageModel.ALL, seed, time, faults, runOptions);
  }

  /**
   * Returns a copy in which the group starts on this backend and then switches at random between
   * Raft, VSR, Paxos and S3. Every backend gets random settings.
   *
   * @throws IllegalArgumentException if this backend is not one of the four
   * @throws IllegalStateException if one of the four is not on the class path
   */
  public Simulation switching() {
    return new Simulation(
        backend,
        StorageModel.SWITCHING,
        seed,
        time,
        faults,
        new RunOptions(
            runOptions.capture,
            runOptions.audit,
            runOptions.command,
            runOptions.nodes,
            runOptions.workloadFactory,
            BackendSwitchExtension.factory(backend.name())));
  }

  /** Returns a copy with the given seed. */
  public Simulation seed(long other) {
    return new Simulation(backend, storageModel, other, time, faults, runOptions);
  }

  /** Returns a copy that injects faults for the given virtual time. */
  public Simulation time(Duration other) {
    return new Simulation(backend, storageModel, seed, other, faults, runOptions);
  }

  /**
   * Returns a copy with the given faults.
   *
   * @param names {@code swarm} for a random mix, {@code none}, or fault families such as {@code
   *     crash,partition}
   */
  public Simulation faults(String names) {
    return new Simulation(backend, storageModel, seed, time, names, runOptions);
  }

  /** Returns a copy that keeps the full trace. */
  public Simulation capture() {
    return with(
        new RunOptions(
            true,
            runOptions.audit,
            runOptions.command,
            runOptions.nodes,
            runOptions.workloadFactory,
            runOptions.extension));
  }

  /**
   * Returns a copy that checks determinism with {@link DeterminismAudit}. Every command is also
   * applied to a copy of the state restored from a snapshot, and the outcomes must match. The trace
   * is unaffected.
   */
  public Simulation audit() {
    return with(
        new RunOptions(
            runOptions.capture,
            true,
            runOptions.command,
            runOptions.nodes,
            runOptions.workloadFactory,
            runOptions.extension));
  }

  /** Returns a copy that reports the given shell command as the way to reproduce a run. */
  public Simulation reproducedBy(String command) {
    return with(
        new RunOptions(
            runOptions.capture,
            runOptions.audit,
            command,
            runOptions.nodes,
            runOptions.workloadFactory,
            runOptions.extension));
  }

  /**
   * Returns a copy with a fixed number of replicas instead of a random number. There is no
   * equivalent command-line option.
   */
  public Simulation nodes(int number) {
    return with(
        new RunOptions(
            runOptions.capture,
            runOptions.audit,
            null,
            number,
            runOptions.workloadFactory,
            runOptions.extension));
  }

  /**
   * Returns a simulation of your own state machine, with commands as byte arrays.
   *
   * @param factory creates an empty state machine each time a replica starts
   */
  public <M extends StateMachine> MachineSimulation<M, byte[], byte[]> machine(
      Supplier<? extends M> factory) {
    return new MachineSimulation<>(
        this,
        new StateMachineTestConfig<M, byte[], byte[]>(
            factory, bytes -> bytes, bytes -> bytes, ValueFormatters.BYTES),
        seed,
        seed);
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
    return new MachineSimulation<>(
        this,
        new StateMachineTestConfig<M, C, Q>(
            factory,
            sample.commands()::encode,
            sample.queries()::encode,
            ValueFormatters.typed(sample.commands(), sample.results(), sample.queries())),
        seed,
        seed);
  }

  /** Like {@link #typed(Supplier)}, with a factory that the audit can call in other JVMs. */
  public <M extends TypedStateMachine<C, R, Q>, C, R, Q> MachineSimulation<M, C, Q> typed(
      StateMachineFactory<? extends M> factory) {
    return this.<M, C, R, Q>typed((Supplier<? extends M>) factory);
  }

  /** Returns a copy with the given workload. */
  Simulation workloadFactory(SimWorkload.Factory other) {
    return with(
        new RunOptions(
            runOptions.capture,
            runOptions.audit,
            runOptions.command,
            runOptions.nodes,
            other,
            runOptions.extension));
  }

  private Simulation with(RunOptions other) {
    return new Simulation(backend, storageModel, seed, time, faults, other);
  }

  /** Returns the name of the backend. */
  public String backend() {
    return backend.name();
  }

  /** Returns the plan generated from the seed and options. */
  public SimPlan plan() {
    SimPlan plan =
        RandomSimulationPlanGenerator.generate(
            seed, time.toNanos(), faults, storageModel, runOptions.nodes);
    boolean flexible =
        faults.equals("swarm")
            && storageModel != StorageModel.ALL
            && storageModel != StorageModel.SWITCHING
            && ConfigurableBackendFactory.hasFlexibleQuorums(backend);
    return flexible ? plan.withQuorum(RandomSimulationPlanGenerator.randomQuorum(plan)) : plan;
  }

  /**
   * Throws {@link IllegalArgumentException} if the backend does not support the plan's faults or
   * quorum size.
   */
  public void check(SimPlan plan) {
    if (plan.quorum() != 0 && storageModel == StorageModel.SWITCHING) {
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
          && storageModel != StorageModel.SWITCHING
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
    SimWorkload.Factory workloadFactory = runOptions.workloadFactory;
    if (workloadFactory == null) {
      workloadFactory = (world, options) -> new KvWorkload(world, options, runOptions.audit);
    }
    return new SimRun(
            backend, plan, runOptions.capture, workloadFactory, runOptions.extension, reproduce())
        .run();
  }

  /** Runs the given fault schedule instead of a random one. */
  public SimResult run(List<Fault> schedule) {
    return run(plan().withFaults(schedule));
  }

  /** Returns a shell command that reproduces this simulation. */
  public String reproduce() {
    if (runOptions.command != null) {
      return runOptions.command;
    }
    if (runOptions.nodes != 0) {
      return "a test with " + runOptions.nodes + " replicas and seed " + seed;
    }
    return "./quorate sim --backend "
        + (storageModel == StorageModel.ALL ? "all" : backend.name())
        + (storageModel == StorageModel.SWITCHING ? " --switch" : "")
        + " --seed "
        + seed
        + " --time "
        + ScriptDurations.format(time.toNanos())
        + " --faults "
        + faults
        + (runOptions.audit ? " --audit" : "")
        + Rule.option();
  }
}
