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
 * Runs a group of replicas in a simulated world: one thread, virtual time, every choice from one
 * seed. The same seed on the same code gives the same run, event by event.
 *
 * <pre>{@code
 * SimResult result = Simulation.of(backend).seed(42).time(Duration.ofSeconds(20)).run();
 * }</pre>
 *
 * <p>Immutable; every method gives another simulation.
 */
public final class Simulation {
  private final SimBackend backend;
  private final Ground ground;
  private final long seed;
  private final Duration time;
  private final String faults;
  private final Extras extras;

  /**
   * What most runs leave as it is.
   *
   * @param capture whether to keep every line of the trace
   * @param audit whether to apply every command twice
   * @param command line for the shell that runs the same; null: the one that names the seed
   * @param nodes size of the group; 0: as the seed draws it
   * @param works what is replicated; null: registers, to find out about the protocol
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

  /** Seed 1, twenty seconds, swarm faults, on one of the backends that come with Quorate. */
  public static Simulation of(Backends backend) {
    return of(backend.simulated());
  }

  /** Seed 1, twenty seconds, swarm faults. */
  public static Simulation of(SimBackend backend) {
    Extras none = new Extras(false, false, null, 0, null);
    return new Simulation(
        backend, Ground.of(backend.traits()), 1, Duration.ofSeconds(20), "swarm", none);
  }

  /**
   * The same, with plans that are drawn for every kind of protocol: equal seeds give the same
   * group, workload and faults, whatever the backend.
   */
  public Simulation alike() {
    return new Simulation(backend, Ground.ALL, seed, time, faults, extras);
  }

  /** The same with another seed. */
  public Simulation seed(long other) {
    return new Simulation(backend, ground, other, time, faults, extras);
  }

  /** The same with another virtual time under faults. */
  public Simulation time(Duration other) {
    return new Simulation(backend, ground, seed, other, faults, extras);
  }

  /**
   * The same with other faults: {@code swarm}, {@code none}, or families such as {@code
   * crash,partition}.
   */
  public Simulation faults(String names) {
    return new Simulation(backend, ground, seed, time, names, extras);
  }

  /** The same, keeping every line of the trace. */
  public Simulation capture() {
    return with(new Extras(true, extras.audit, extras.command, extras.nodes, extras.works));
  }

  /**
   * The same, applying every command twice, on the state and on a copy of it made through a
   * snapshot, which must come to the same; see {@link DeterminismAudit}. The trace stays as it is.
   */
  public Simulation audit() {
    return with(new Extras(extras.capture, true, extras.command, extras.nodes, extras.works));
  }

  /** The same, for plans that another command makes than the one that names the seed. */
  public Simulation reproducedBy(String command) {
    return with(new Extras(extras.capture, extras.audit, command, extras.nodes, extras.works));
  }

  /** The same with a group of this size, whatever the seed draws. No command runs the same. */
  public Simulation nodes(int number) {
    String command = "a test that asks for " + number + " replicas and seed " + seed;
    return with(new Extras(extras.capture, extras.audit, command, number, extras.works));
  }

  /**
   * A simulation that replicates a state machine of one's own, whose clients send bytes.
   *
   * @param kind makes an empty one, for each start of a replica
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
   * A simulation that replicates a typed state machine of one's own; clients send its commands, and
   * reports name them as their {@code toString} does.
   *
   * @param kind makes an empty one, for each start of a replica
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

  /** The same, replicating something else. */
  Simulation works(Work.Maker other) {
    return with(new Extras(extras.capture, extras.audit, extras.command, extras.nodes, other));
  }

  private Simulation with(Extras other) {
    return new Simulation(backend, ground, seed, time, faults, other);
  }

  /** Name of the backend. */
  public String backend() {
    return backend.name();
  }

  /** What will be run. */
  public SimPlan plan() {
    SimPlan plan = Swarm.draw(seed, time.toNanos(), faults, ground, extras.nodes);
    boolean flexible =
        faults.equals("swarm")
            && ground != Ground.ALL
            && ConfigurableBackend.hasFlexibleQuorums(backend);
    return flexible ? plan.withQuorum(Swarm.quorum(plan)) : plan;
  }

  /** Throws {@link IllegalArgumentException} if the backend cannot suffer a fault of the plan. */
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
            "\"" + fault + "\" needs a backend whose log is in an object store, as s3 is");
      }
    }
  }

  /** Runs it. */
  public SimResult run() {
    return run(plan());
  }

  /** Runs a plan that was made from this simulation's, such as a smaller one. */
  public SimResult run(SimPlan plan) {
    Work.Maker works = extras.works;
    if (works == null) {
      works = (world, options) -> new Workload(world, options, extras.audit);
    }
    return new SimRun(backend, plan, extras.capture, works, reproduce()).run();
  }

  /** Runs with a schedule of one's own instead of a drawn one. */
  public SimResult run(List<Fault> schedule) {
    return run(plan().withFaults(schedule));
  }

  /** One line for the shell that runs the same again. */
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
