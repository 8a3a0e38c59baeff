// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.session.SessionLimits;
import io.quorate.sim.cluster.ClusterOptions;
import io.quorate.sim.machine.Draw;
import io.quorate.sim.machine.FailedCommands;
import io.quorate.sim.machine.Finding;
import io.quorate.sim.machine.MachineWork;
import io.quorate.sim.machine.Setup;
import io.quorate.sim.machine.Upgrade;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tries a service of one's own: its state machine in a group of replicas, under the faults of a
 * seed, driven by clients that send its commands. See {@link Simulation#machine} and {@link
 * Simulation#typed}.
 *
 * <p>Immutable; every method gives another one.
 *
 * @param <M> the state machine
 * @param <C> its commands
 * @param <Q> its queries
 */
public final class MachineSimulation<M extends StateMachine, C, Q> {
  private static final Duration SMALLER_MAX = Duration.ofSeconds(10);
  private static final int SMALLER_RUNS_MAX = 300;
  private static final int ROOM_BYTES = 64 << 20;

  private final Simulation simulation;
  private final Setup<M, C, Q> setup;
  private final long firstSeed;
  private final long lastSeed;

  MachineSimulation(Simulation simulation, Setup<M, C, Q> setup, long firstSeed, long lastSeed) {
    this.simulation = simulation;
    this.setup = setup;
    this.firstSeed = firstSeed;
    this.lastSeed = lastSeed;
  }

  /** The same with so many clients, which submit these commands. */
  public MachineSimulation<M, C, Q> clients(int number, Draw<? extends C> commands) {
    if (number < 1) {
      throw new IllegalArgumentException("a service needs at least one client, not " + number);
    }
    return with(setup.with(number, commands, setup.queries()));
  }

  /** The same with clients that also ask these queries, and get linearizable answers. */
  public MachineSimulation<M, C, Q> queries(Draw<? extends Q> queries) {
    return with(setup.with(setup.clients(), setup.commands(), queries));
  }

  /** The same with something that must hold after every command, on every replica. */
  public MachineSimulation<M, C, Q> invariant(Predicate<? super M> holds) {
    return invariant("number " + (setup.invariants().size() + 1), holds);
  }

  /** The same with something that must hold after every command, and a name for it. */
  public MachineSimulation<M, C, Q> invariant(String name, Predicate<? super M> holds) {
    Map<String, Predicate<? super M>> more = new LinkedHashMap<>(setup.invariants());
    more.put(name, holds);
    return with(setup.withInvariants(more));
  }

  /**
   * The same with somebody outside who does what effects of a type ask for. Calls are lost, refused
   * and repeated, as the seed draws them.
   *
   * @param answer given the payload; what it returns is a command of the state machine, null for
   *     none
   */
  public MachineSimulation<M, C, Q> effect(
      String type, Function<byte[], byte @Nullable []> answer) {
    TreeMap<String, Function<byte[], byte @Nullable []>> more = new TreeMap<>(setup.receivers());
    more.put(type, answer);
    return with(setup.withReceivers(more));
  }

  /** The same with other words for commands, in reports. */
  public MachineSimulation<M, C, Q> words(Function<byte[], String> command) {
    return with(setup.withWords(command));
  }

  /**
   * The same, examining the state machine after every run: each command is applied again on copies
   * that went through a snapshot, and must come to the same. Finds mistakes that the run itself
   * survived by luck. It also changes the JVM's default locale for the length of one short replay.
   */
  public MachineSimulation<M, C, Q> audit() {
    return with(setup.audited());
  }

  /**
   * Returns a simulation that deploys new code during each run: to all replicas but one, back
   * again, and then to all. The run fails if the two versions cannot work in one group. The group's
   * members do not change in these runs.
   *
   * <p>Invariants are also checked on the new code if it has the type that they take.
   *
   * @param newCode creates an empty state machine with the same name and a higher version
   */
  public MachineSimulation<M, C, Q> upgradeTo(Supplier<? extends StateMachine> newCode) {
    return with(setup.withUpgrade(new Upgrade(setup.kind(), newCode, null)));
  }

  /**
   * Like {@link #upgradeTo(Supplier)}, with clients that also submit new commands from the first
   * restart on.
   *
   * @param newCommands generates byte arrays, or commands of the new code if that is typed
   */
  public MachineSimulation<M, C, Q> upgradeTo(
      Supplier<? extends StateMachine> newCode, Draw<?> newCommands) {
    return with(setup.withUpgrade(new Upgrade(setup.kind(), newCode, newCommands)));
  }

  /** The same with another virtual time under faults, for each seed. */
  public MachineSimulation<M, C, Q> time(Duration time) {
    return new MachineSimulation<>(simulation.time(time), setup, firstSeed, lastSeed);
  }

  /** The same with other faults, see {@link Simulation#faults}. */
  public MachineSimulation<M, C, Q> faults(String names) {
    return new MachineSimulation<>(simulation.faults(names), setup, firstSeed, lastSeed);
  }

  /** The same with these seeds, the last one included. */
  public MachineSimulation<M, C, Q> seeds(long first, long last) {
    if (last < first) {
      throw new IllegalArgumentException("there are no seeds from " + first + " to " + last);
    }
    return new MachineSimulation<>(simulation, setup, first, last);
  }

  private MachineSimulation<M, C, Q> with(Setup<M, C, Q> other) {
    return new MachineSimulation<>(simulation, other, firstSeed, lastSeed);
  }

  /** Runs all seeds, and throws an {@link AssertionError} that tells of the first that fails. */
  public void assertPasses() {
    String failure = run();
    if (failure != null) {
      throw new AssertionError(failure);
    }
  }

  /** Runs the seeds up to the first that fails; its report, or null if all passed. */
  public @Nullable String run() {
    if (setup.commands() == null) {
      throw new IllegalStateException("say what clients submit: clients(3, (random, client) -> …)");
    }
    Upgrade upgrade = setup.upgrade();
    String problem = upgrade == null ? null : upgrade.problem();
    if (problem != null) {
      return problem;
    }
    FailedCommands failed = new FailedCommands();
    for (long seed = firstSeed; seed <= lastSeed; seed++) {
      Stage<M, C, Q> stage = new Stage<>(simulation.seed(seed), setup);
      SimResult result = stage.run(roomy(withFixedMembers(stage.simulation.plan())));
      if (stage.last != null) {
        stage.last.addTo(failed);
      }
      if (failed.isConclusive()) {
        break;
      }
      if (!result.passed()) {
        return report(stage, result);
      }
    }
    return failed.problem();
  }

  /** The replica that keeps the old code must remain a voter, or a rollback would be too late. */
  private SimPlan withFixedMembers(SimPlan plan) {
    return setup.upgrade() == null
        ? plan
        : plan.withFaults(
            plan.faults().stream()
                .filter(fault -> !fault.kind().family().equals("members"))
                .toList());
  }

  /** Commands of anybody's may be larger than those that the limits of a seed are drawn for. */
  private SimPlan roomy(SimPlan plan) {
    ClusterOptions drawn = plan.cluster();
    SimPlan roomy =
        plan.withCluster(drawn.withRoom(ROOM_BYTES).withSessionLimits(SessionLimits.DEFAULT));
    return setup.clients() == 0
        ? roomy
        : roomy.withWorkload(roomy.workload().withClients(setup.clients()));
  }

  /** One seed, and what was replicated in the last run of it. */
  private static final class Stage<M extends StateMachine, C, Q> {
    private final Simulation simulation;
    private @Nullable MachineWork<M, C, Q> last;

    Stage(Simulation simulation, Setup<M, C, Q> setup) {
      long timeNanos = simulation.plan().timeNanos();
      this.simulation =
          simulation.works((world, options) -> {
            MachineWork<M, C, Q> work = new MachineWork<>(world, options, setup, timeNanos);
            last = work;
            return work;
          });
    }

    SimResult run(SimPlan plan) {
      return simulation.run(plan);
    }
  }

  private String report(Stage<M, C, Q> stage, SimResult failed) {
    Finding found = stage.last == null ? null : stage.last.examine();
    SimResult smaller =
        new Minimiser(stage.simulation, SMALLER_RUNS_MAX, SMALLER_MAX).minimise(failed);
    SimResult told = smaller.passed() ? failed : smaller; // chance may have let it pass
    Finding again = stage.last == null ? null : stage.last.examine();
    Finding finding = again == null ? found : again;
    int clients = told.plan().workload().clients();
    StringBuilder text = new StringBuilder();
    text.append(stage.simulation.backend()).append(", seed ").append(failed.plan().seed());
    text.append(": ").append(told.failure());
    if (finding != null) {
      text.append("\n  likely cause: ").append(finding.cause().text());
      text.append("\n  seen at: ").append(finding.what());
    }
    text.append("\n  smallest run that shows it: ")
        .append(Math.ceilDiv(told.plan().timeNanos(), 1_000_000))
        .append(" ms, ")
        .append(clients == 1 ? "1 client, " : clients + " clients, ")
        .append(told.plan().faults().isEmpty() ? "no faults" : "faults " + told.plan().faults());
    if (stage.last != null) {
      stage.last.story().forEach(line -> text.append("\n    ").append(line));
    }
    text.append("\n  run it again with seeds(")
        .append(failed.plan().seed())
        .append(", ")
        .append(failed.plan().seed())
        .append(")");
    return text.toString();
  }
}
