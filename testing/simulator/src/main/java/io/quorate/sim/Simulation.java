// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import io.quorate.api.statemachine.StateMachine;
import io.quorate.api.statemachine.TypedStateMachine;
import io.quorate.core.apply.DeterminismAudit;
import io.quorate.sim.Swarm.Ground;
import io.quorate.sim.cluster.ConfigurableBackend;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.fault.Fault;
import io.quorate.sim.fault.Times;
import io.quorate.sim.machine.Setup;
import io.quorate.sim.machine.Words;
import io.quorate.sim.rule.Rule;
import io.quorate.sim.workload.Work;
import io.quorate.sim.workload.Workload;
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
  private final Ground ground;
  private final long seed;
  private final Duration time;
  private final String faults;
  private final Extras extras;

  /**
   * Less common options.
   *
   * @param capture whether to keep the full trace
   * @param audit whether to apply every command twice
   * @param command the shell command that reproduces the run, or null to derive it from the seed
   * @param nodes the group size, or 0 for a random size
   * @param works the workload, or null for the register workload that tests the protocol
   */
  private record Extras(
      boolean capture,
      boolean audit,
      @Nullable String command,
      int nodes,
      Work.@Nullable Maker works) {}

  private Simulation(
      SimBackend backend, Ground ground, long seed, Duration time, String faults, Extras extras) {
    this.backend = backend;
    this.ground = ground;
    this.seed = seed;
    this.time = time;
    this.faults = faults;
    this.extras = extras;
  }

  /** Creates a simulation of a built-in backend with seed 1 and 20 seconds of swarm faults. */
  public static Simulation of(Backends backend) {
    return of(backend.simulated());
  }

  /** Creates a simulation with seed 1 and 20 seconds of swarm faults. */
  public static Simulation of(SimBackend backend) {
    Extras none = new Extras(false, false, null, 0, null);
    return new Simulation(
        backend, Ground.of(backend.traits()), 1, Duration.ofSeconds(20), "swarm", none);
  }

  /**
   * Returns a copy with backend-independent plans: a seed produces the same group, workload and
   * faults on every backend.
   */
  public Simulation alike() {
    return new Simulation(backend, Ground.ALL, seed, time, faults, extras);
  }

  /** Returns a copy with the given seed. */
  public Simulation seed(long other) {
    return new Simulation(backend, ground, other, time, faults, extras);
  }

  /** Returns a copy that injects faults for the given virtual time. */
  public Simulation time(Duration other) {
    return new Simulation(backend, ground, seed, other, faults, extras);
  }

  /**
   * Returns a copy with the given faults.
   *
   * @param names {@code swarm} for a random mix, {@code none}, or fault families such as {@code
   *     crash,partition}
   */
  public Simulation faults(String names) {
    return new Simulation(backend, ground, seed, time, names, extras);
  }

  /** Returns a copy that keeps the full trace. */
  public Simulation capture() {
    return with(new Extras(true, extras.audit, extras.command, extras.nodes, extras.works));
  }

  /**
   * Returns a copy that checks determinism with {@link DeterminismAudit}. Every command is also
   * applied to a copy of the state restored from a snapshot, and the outcomes must match. The trace
   * is unaffected.
   */
  public Simulation audit() {
    return with(new Extras(extras.capture, true, extras.command, extras.nodes, extras.works));
  }

  /** Returns a copy that reports the given shell command as the way to reproduce a run. */
  public Simulation reproducedBy(String command) {
    return with(new Extras(extras.capture, extras.audit, command, extras.nodes, extras.works));
  }

  /** Returns a copy with a fixed group size. No shell command reproduces such a run. */
  public Simulation nodes(int number) {
    String command = "a test with " + number + " replicas and seed " + seed;
    return with(new Extras(extras.capture, extras.audit, command, number, extras.works));
  }

  /**
   * Returns a simulation of your own state machine, with commands as byte arrays.
   *
   * @param kind creates an empty state machine each time a replica starts
   */
  public <M extends StateMachine> MachineSimulation<M, byte[], byte[]> machine(
      Supplier<? extends M> kind) {
    return new MachineSimulation<>(
        this,
        new Setup<M, byte[], byte[]>(kind, bytes -> bytes, bytes -> bytes, Words.BYTES),
        seed,
        seed);
  }

  /**
   * Returns a simulation of your own typed state machine. Reports format commands with {@code
   * toString}.
   *
   * @param kind creates an empty state machine each time a replica starts
   */
  public <M extends TypedStateMachine<C, R, Q>, C, R, Q> MachineSimulation<M, C, Q> typed(
      Supplier<? extends M> kind) {
    M sample = kind.get();
    return new MachineSimulation<>(
        this,
        new Setup<M, C, Q>(
            kind,
            sample.commands()::encode,
            sample.queries()::encode,
            Words.typed(sample.commands(), sample.results(), sample.queries())),
        seed,
        seed);
  }

  /** Returns a copy with the given workload. */
  Simulation works(Work.Maker other) {
    return with(new Extras(extras.capture, extras.audit, extras.command, extras.nodes, other));
  }

  private Simulation with(Extras other) {
    return new Simulation(backend, ground, seed, time, faults, other);
  }

  /** Returns the name of the backend. */
  public String backend() {
    return backend.name();
  }

  /** Returns the plan generated from the seed and options. */
  public SimPlan plan() {
    SimPlan plan = Swarm.draw(seed, time.toNanos(), faults, ground, extras.nodes);
    boolean flexible =
        faults.equals("swarm")
            && ground != Ground.ALL
            && ConfigurableBackend.hasFlexibleQuorums(backend);
    return flexible ? plan.withQuorum(Swarm.quorum(plan)) : plan;
  }

  /**
   * Throws {@link IllegalArgumentException} if the backend does not support the plan's faults or
   * quorum size.
   */
  public void check(SimPlan plan) {
    if (plan.quorum() != 0 && !ConfigurableBackend.hasFlexibleQuorums(backend)) {
      throw new IllegalArgumentException(
          backend.name() + " has no flexible quorums. Remove \"quorum\", or use vsr or paxos.");
    }
    for (Fault fault : plan.faults()) {
      if (fault.isFor(backend.name())
          && fault.kind().needsStore()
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
    Work.Maker works = extras.works;
    if (works == null) {
      works = (world, options) -> new Workload(world, options, extras.audit);
    }
    return new SimRun(backend, plan, extras.capture, works, reproduce()).run();
  }

  /** Runs the given fault schedule instead of a random one. */
  public SimResult run(List<Fault> schedule) {
    return run(plan().withFaults(schedule));
  }

  /** Returns a shell command that reproduces this simulation. */
  public String reproduce() {
    if (extras.command != null) {
      return extras.command;
    }
    return "./quorate sim --backend "
        + (ground == Ground.ALL ? "all" : backend.name())
        + " --seed "
        + seed
        + " --time "
        + Times.text(time.toNanos())
        + " --faults "
        + faults
        + (extras.audit ? " --audit" : "")
        + Rule.option();
  }
}
