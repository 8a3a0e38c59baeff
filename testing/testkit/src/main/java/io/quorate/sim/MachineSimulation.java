// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.session.SessionLimits;
import io.quorate.sim.cluster.ClusterOptions;
import io.quorate.sim.machine.CommandFailureTracker;
import io.quorate.sim.machine.CrossJvmChecker;
import io.quorate.sim.machine.Draw;
import io.quorate.sim.machine.StateMachineDefect;
import io.quorate.sim.machine.StateMachineTestConfig;
import io.quorate.sim.machine.StateMachineWorkload;
import io.quorate.sim.machine.UpgradeSpec;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tests your state machine in a simulated group, with random faults and clients that submit your
 * commands. Create one with {@link Simulation#machine} or {@link Simulation#typed}.
 *
 * <p>This class is immutable. Each configuration method returns a modified copy.
 *
 * @param <M> the state machine type
 * @param <C> the command type
 * @param <Q> the query type
 */
public final class MachineSimulation<M extends StateMachine, C, Q> {
  private static final Duration MINIMIZE_TIMEOUT = Duration.ofSeconds(10);
  private static final int MINIMIZE_RUNS_MAX = 300;
  private static final int COMMAND_BYTES_MAX = 64 << 20;

  private final Simulation simulation;
  private final StateMachineTestConfig<M, C, Q> config;

  MachineSimulation(Simulation simulation, StateMachineTestConfig<M, C, Q> config) {
    this.simulation = simulation;
    this.config = config;
  }

  /** Returns a copy with the given number of clients, which submit the generated commands. */
  public MachineSimulation<M, C, Q> clients(int number, Draw<? extends C> commands) {
    if (number < 1) {
      throw new IllegalArgumentException("the number of clients must be at least 1, was " + number);
    }
    return with(copy -> {
      copy.clients = number;
      copy.commands = commands;
    });
  }

  /** Returns a copy whose clients also send the generated queries as linearizable reads. */
  public MachineSimulation<M, C, Q> queries(Draw<? extends Q> queries) {
    return with(copy -> copy.queries = queries);
  }

  /** Returns a copy that checks an invariant after every command, on every replica. */
  public MachineSimulation<M, C, Q> invariant(Predicate<? super M> predicate) {
    return invariant("number " + (config.invariants.size() + 1), predicate);
  }

  /** Returns a copy that checks a named invariant after every command, on every replica. */
  public MachineSimulation<M, C, Q> invariant(String name, Predicate<? super M> predicate) {
    return with(copy -> copy.invariants.put(name, predicate));
  }

  /**
   * Returns a copy with a simulated external receiver for one effect type. Calls to it are randomly
   * lost, rejected and duplicated.
   *
   * @param answer maps the payload to a state machine command, or to null for none
   */
  public MachineSimulation<M, C, Q> effect(
      String type, Function<byte[], byte @Nullable []> answer) {
    return with(copy -> copy.receivers.put(type, answer));
  }

  /** Returns a copy that uses the given function to format commands in reports. */
  public MachineSimulation<M, C, Q> words(Function<byte[], String> command) {
    return with(copy -> copy.formatters = copy.formatters.withCommand(command));
  }

  /**
   * Returns a copy that audits the state machine for determinism after every run. Each command is
   * replayed on copies restored from a snapshot, and must produce the same result and state. This
   * finds bugs that the run itself did not trigger.
   *
   * <p>The commands are also replayed in {@linkplain #jvms other JVMs}. The audit briefly changes
   * the JVM's default locale.
   */
  public MachineSimulation<M, C, Q> audit() {
    return with(copy -> copy.audit = true);
  }

  /**
   * Returns a copy whose {@link #audit} replays the commands in this many new JVMs. The default is
   * 4.
   *
   * @param count at least 2, or 0 to skip this check
   */
  public MachineSimulation<M, C, Q> jvms(int count) {
    if (count < 0 || count == 1) {
      throw new IllegalArgumentException(
          "the number of JVMs must be 0 or at least 2, was " + count);
    }
    return with(copy -> copy.jvms = count);
  }

  /**
   * Returns a copy that passes each skipped check, with the reason, to a listener instead of
   * standard error. The listener is called after all seeds have passed, and may throw to fail the
   * test.
   */
  public MachineSimulation<M, C, Q> onSkipped(Consumer<String> listener) {
    return with(copy -> copy.onSkipped = listener);
  }

  /**
   * Returns a simulation that deploys new code during each run: it upgrades all replicas but one,
   * rolls them back, and then upgrades all replicas. The run fails if the two versions cannot work
   * in one group. The group's members do not change in these runs.
   *
   * <p>An invariant is also checked on the new state machine if that is an instance of the
   * invariant's parameter type.
   *
   * @param newCode creates an empty state machine with the same name and a higher version
   */
  public MachineSimulation<M, C, Q> upgradeTo(Supplier<? extends StateMachine> newCode) {
    return with(copy -> copy.upgradeTo(newCode, null));
  }

  /**
   * Like {@link #upgradeTo(Supplier)}, but clients also submit the commands of the new version once
   * the first replica has been restarted.
   *
   * @param newCommands generates byte arrays, or typed commands if the new state machine is typed
   */
  public MachineSimulation<M, C, Q> upgradeTo(
      Supplier<? extends StateMachine> newCode, Draw<?> newCommands) {
    return with(copy -> copy.upgradeTo(newCode, newCommands));
  }

  /** Like {@link #upgradeTo(Supplier)}, with a factory that the audit can call in other JVMs. */
  public MachineSimulation<M, C, Q> upgradeTo(StateMachineFactory<?> newCode) {
    return upgradeTo((Supplier<? extends StateMachine>) newCode);
  }

  /**
   * Like {@link #upgradeTo(Supplier, Draw)}, with a factory that the audit can call in other JVMs.
   */
  public MachineSimulation<M, C, Q> upgradeTo(StateMachineFactory<?> newCode, Draw<?> newCommands) {
    return upgradeTo((Supplier<? extends StateMachine>) newCode, newCommands);
  }

  /** Returns a copy that injects faults for the given virtual time per seed. */
  public MachineSimulation<M, C, Q> time(Duration time) {
    return new MachineSimulation<>(simulation.time(time), config);
  }

  /** Returns a copy with the given faults. See {@link Simulation#faults}. */
  public MachineSimulation<M, C, Q> faults(String names) {
    return new MachineSimulation<>(simulation.faults(names), config);
  }

  /**
   * Returns a copy with the given features. See {@link Simulation#features}.
   *
   * <p>The feature {@code operator} adds restores and forced recoveries, and checks each resulting
   * history separately. It is never selected at random, and cannot be used with {@code upgradeTo}.
   */
  public MachineSimulation<M, C, Q> features(String names) {
    return new MachineSimulation<>(simulation.features(names), config);
  }

  /** Returns a copy that runs the seeds from {@code first} to {@code last}, inclusive. */
  public MachineSimulation<M, C, Q> seeds(long first, long last) {
    if (last < first) {
      throw new IllegalArgumentException(
          "the seed range is empty: first seed " + first + " is greater than last seed " + last);
    }
    return with(copy -> {
      copy.firstSeed = first;
      copy.lastSeed = last;
    });
  }

  private MachineSimulation<M, C, Q> with(Consumer<StateMachineTestConfig<M, C, Q>> change) {
    StateMachineTestConfig<M, C, Q> copy = config.copy();
    change.accept(copy);
    return new MachineSimulation<>(simulation, copy);
  }

  /**
   * Runs the seeds and throws an {@link AssertionError} that describes the first failure, if any.
   */
  public void assertPasses() {
    String failure = run();
    if (failure != null) {
      throw new AssertionError(failure);
    }
  }

  /** Runs the seeds until one fails. Returns its report, or null if all pass. */
  public @Nullable String run() {
    if (config.commands == null) {
      throw new IllegalStateException(
          "no clients are configured; call clients(3, (random, client) -> …)");
    }
    UpgradeSpec upgrade = config.upgrade;
    String problem = upgrade == null ? null : upgrade.problem();
    if (problem != null) {
      return problem;
    }
    CommandFailureTracker failed = new CommandFailureTracker();
    Set<String> skipped = new LinkedHashSet<>();
    CrossJvmChecker otherJvms = new CrossJvmChecker(config, skipped::add);
    for (long seed = config.firstSeed; seed <= config.lastSeed; seed++) {
      var seedRun = new SeedRun(seed);
      SimResult result =
          seedRun.seeded.run(withRaisedLimits(withFixedMembers(seedRun.seeded.plan())));
      if (seedRun.last != null) {
        seedRun.last.addTo(failed);
      }
      if (failed.isConclusive()) {
        break;
      }
      if (!result.passed()) {
        return formatReport(seedRun, result);
      }
      StateMachineWorkload<M, C, Q> passed = Objects.requireNonNull(seedRun.last);
      skipped.addAll(passed.skippedChecks());
      String difference =
          otherJvms.add(seed, passed) || seed == config.lastSeed ? otherJvms.check() : null;
      if (difference != null) {
        return simulation.backend() + ", " + difference;
      }
    }
    if (failed.problem() == null) {
      skipped.forEach(config.onSkipped);
    }
    return failed.problem();
  }

  /**
   * Disables membership changes in upgrade runs. The replica that keeps the old code must remain a
   * voter, or the new version could become active before the rollback.
   */
  private SimPlan withFixedMembers(SimPlan plan) {
    if (config.upgrade != null && plan.has(SimFeature.OPERATOR)) {
      throw new IllegalArgumentException(
          "upgradeTo cannot be combined with the operator. Remove one of them");
    }
    return config.upgrade == null
        ? plan
        : plan.withFaults(
            plan.faults().stream()
                .filter(fault -> !fault.kind().family().equals("members"))
                .toList());
  }

  /**
   * Returns a copy of the plan with higher size and session limits, because the randomly chosen
   * limits may be too small for the user's commands.
   */
  private SimPlan withRaisedLimits(SimPlan plan) {
    ClusterOptions original = plan.cluster();
    SimPlan raised =
        plan.withCluster(
            original
                .withCommandBytesMax(COMMAND_BYTES_MAX)
                .withSessionLimits(SessionLimits.DEFAULT));
    return config.clients == 0
        ? raised
        : raised.withWorkload(raised.workload().withClients(config.clients));
  }

  private final class SeedRun {
    private final Simulation seeded;
    private @Nullable StateMachineWorkload<M, C, Q> last;

    /** Keeps the workload of the most recent run of a seed, so that a failure can be diagnosed. */
    SeedRun(long seed) {
      long timeNanos = simulation.seed(seed).plan().timeNanos();
      seeded =
          simulation
              .seed(seed)
              .workloadFactory((world, plan) ->
                  last = new StateMachineWorkload<>(world, plan.workload(), config, timeNanos));
    }
  }

  private String formatReport(SeedRun seedRun, SimResult failed) {
    StateMachineDefect found = seedRun.last == null ? null : seedRun.last.diagnose();
    SimResult smaller =
        new Minimiser(seedRun.seeded, MINIMIZE_RUNS_MAX, MINIMIZE_TIMEOUT).minimise(failed);
    // If the bug is nondeterministic, the minimized run may pass. Report the original run in that
    // case.
    SimResult reported = smaller.passed() ? failed : smaller;
    StateMachineDefect again = seedRun.last == null ? null : seedRun.last.diagnose();
    StateMachineDefect finding = again == null ? found : again;
    int clients = reported.plan().workload().clients();
    StringBuilder text = new StringBuilder();
    text.append(seedRun.seeded.backend()).append(", seed ").append(failed.plan().seed());
    text.append(": ").append(reported.failure());
    if (finding != null) {
      text.append("\n  likely cause: ").append(finding.cause().text());
      text.append("\n  seen at: ").append(finding.symptom());
    }
    text.append("\n  smallest failing run: ")
        .append(Math.ceilDiv(reported.plan().timeNanos(), 1_000_000))
        .append(" ms, ")
        .append(clients == 1 ? "1 client, " : clients + " clients, ")
        .append(
            reported.plan().faults().isEmpty()
                ? "no faults"
                : "faults " + reported.plan().faults());
    if (!reported.plan().features().isEmpty()) {
      text.append(", features ").append(reported.plan().features());
    }
    if (seedRun.last != null) {
      seedRun.last.recentCommands().forEach(line -> text.append("\n    ").append(line));
    }
    text.append("\n  reproduce with seeds(")
        .append(failed.plan().seed())
        .append(", ")
        .append(failed.plan().seed())
        .append(")");
    return text.toString();
  }
}
