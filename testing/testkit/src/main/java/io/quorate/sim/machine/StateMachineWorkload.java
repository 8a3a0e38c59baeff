// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.machine;

import io.quorate.api.NodeId;
import io.quorate.api.Receipt;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.client.LogClient;
import io.quorate.core.events.EventRetentionConfig;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.outside.Receiver;
import io.quorate.sim.workload.LoadProfile;
import io.quorate.sim.workload.SimWorkload;
import io.quorate.sim.workload.WatchClient;
import io.quorate.sim.workload.WorkloadOptions;
import io.quorate.sim.world.World;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The workload for a user's state machine and its clients. The state machine is its own reference
 * model: one instance that applies all commands in order gives the expected results.
 *
 * @hidden
 */
public final class StateMachineWorkload<M extends StateMachine, C, Q> extends SimWorkload {
  private static final int REPORTED_COMMANDS_MAX = 12;

  private final StateMachineTestConfig<M, C, Q> config;
  private final ExecutionTree tree;
  private final Map<NodeId, RecordingStateMachine<M>> machines = new HashMap<>();
  private final List<StateMachineClient<C, Q>> clients = new ArrayList<>();
  private final @Nullable RollingUpgrade rollout;
  private SimWorkload host = this;
  private @Nullable WatchClient watcher;
  private @Nullable StateMachineDefect defect;

  /** The history that has failed a final check. */
  private @Nullable ExecutionLog failedLog;

  /**
   * Creates the workload, which must then be connected to a cluster.
   *
   * @param timeNanos the duration of the fault phase, over which an upgrade is spread
   */
  public StateMachineWorkload(
      World world,
      WorkloadOptions options,
      StateMachineTestConfig<M, C, Q> config,
      long timeNanos) {
    super(world, options, new LoadProfile());
    this.config = config;
    var log = new ExecutionLog(world, config.formatters);
    this.tree = new ExecutionTree(log);
    UpgradeSpec upgrade = config.upgrade;
    this.rollout = upgrade == null ? null : new RollingUpgrade(world, upgrade, log, timeNanos);
  }

  @Override
  public StateMachine stateMachine(NodeId node) {
    var machine =
        new RecordingStateMachine<>(
            node, config, world, tree, profile, rollout != null && rollout.hasNewCode(node));
    machines.put(node, machine);
    return machine;
  }

  /** Takes the clients from another workload. Call this before {@link #connect}. */
  public void runBeside(SimWorkload other) {
    host = other;
  }

  @Override
  protected void addClients(SimCluster to) {
    if (to.isOperated()) {
      tree.allowBranches();
    }
    if (!config.receivers.isEmpty()) {
      to.useReceiver(new Receiver(world, config.receivers));
    }
    for (int i = 1; i <= options.clients(); i++) {
      var connection = host.addClient("c" + i, options.client());
      clients.add(add(new StateMachineClient<>(this, i, connection, tree, config, rollout)));
    }
    if (rollout != null) {
      rollout.start(to);
    }
  }

  @Override
  public CompletableFuture<Receipt> submit(
      int client, Function<byte[], CompletableFuture<Receipt>> via) {
    // The user's generator knows only the numbers of the regular clients.
    return clients.get(client % clients.size()).submitVia(via);
  }

  @Override
  public void addWatch() {
    LogClient client = cluster().clientOfMembers("watcher", options.client());
    // Large events may exceed the retention's size limit, so any of them may be reported as gone.
    var retention = EventRetentionConfig.DEFAULT.inMemoryOnly();
    watcher = add(new WatchClient(world, client, tree.latest().events(), retention));
  }

  @Override
  public void stop() {
    afterRollout(() -> clients.forEach(StateMachineClient::stop));
    if (watcher != null) {
      watcher.stop();
    }
  }

  @Override
  public void startLivenessCheck() {
    afterRollout(super::startLivenessCheck);
  }

  /**
   * Runs the action after any upgrade has finished. Faults can delay the upgrade, and clients must
   * keep running until they have used the new version.
   */
  private void afterRollout(Runnable action) {
    if (rollout == null) {
      action.run();
    } else {
      rollout.finishThen(action);
    }
  }

  @Override
  public long stateIndex(SimNode node) {
    return node.isUp() ? machineOf(node).index() : -1;
  }

  @Override
  public long stateDigest(SimNode node) {
    return node.isUp() ? machineOf(node).stateHash() : -1;
  }

  private RecordingStateMachine<M> machineOf(SimNode node) {
    return Objects.requireNonNull(machines.get(node.machine()));
  }

  @Override
  public void finish() {
    String rejection = tree.logs().getFirst().rejection();
    if (rejection != null && tree.logs().stream().noneMatch(ExecutionLog::hasCommands)) {
      world.fail(
          "the leader rejected every command; check the clients' commands and requiredVersion()."
              + " First rejected command: "
              + rejection);
      return;
    }
    for (ExecutionLog log : tree.logs()) {
      check(log);
      if (world.failure() != null) {
        failedLog = log;
        return;
      }
    }
  }

  private void check(ExecutionLog log) {
    defect = checkDeployment(log);
    if (defect == null) {
      String wrong = DivergenceAnalyzer.compare(config.latest(), log);
      if (wrong != null) {
        world.fail(wrong);
      } else if (config.audit) {
        defect = DivergenceAnalyzer.analyze(config.latest(), log);
      }
    }
    if (defect != null) {
      world.fail("the state machine is unsafe to replicate: " + defect.cause().text());
    }
  }

  /**
   * Checks for behavior that depends on JVM defaults or on the code version, which the run itself
   * may not expose.
   */
  private @Nullable StateMachineDefect checkDeployment(ExecutionLog log) {
    StateMachineDefect found = LocaleAndTimeZoneChecker.checkTimeZone(config.latest(), log);
    if (found == null && config.audit) {
      found = LocaleAndTimeZoneChecker.checkLocale(config.latest(), log);
    }
    return found == null && rollout != null ? rollout.check() : found;
  }

  /** Replays the run's commands and returns the first defect found, or null. */
  public @Nullable StateMachineDefect diagnose() {
    try {
      if (defect == null) {
        defect = checkDeployment(reportedLog());
      }
      if (defect == null) {
        defect = DivergenceAnalyzer.analyze(config.latest(), reportedLog());
      }
      return defect;
    } catch (RuntimeException e) { // An exception in user code must not hide the run's own failure.
      return null;
    }
  }

  private ExecutionLog reportedLog() {
    return Objects.requireNonNullElse(failedLog, tree.latest());
  }

  /** Adds the outcomes of this run's commands to those of earlier seeds. */
  public void addTo(CommandFailureTracker failed) {
    ExecutionLog log = tree.latest();
    log.commands().forEach(applied -> failed.add(applied, log));
  }

  Collection<AppliedCommand> commands() {
    return tree.latest().commands();
  }

  /** Returns the checks that this run skipped, each with its reason. */
  public Set<String> skippedChecks() {
    Set<String> skipped = new LinkedHashSet<>(tree.latest().skippedChecks());
    if (!config.audit) {
      skipped.add("the checks of snapshots, the locale and other JVMs: call audit()");
    }
    if (config.queries == null) {
      skipped.add("the checks of queries: call queries()");
    }
    return skipped;
  }

  /** Returns the last commands and their outcomes, one per line. */
  public List<String> recentCommands() {
    ExecutionLog log = reportedLog();
    return log.lastCommands(REPORTED_COMMANDS_MAX).stream()
        .map(applied -> log.format(applied) + " -> " + applied.outcome().format(config.formatters))
        .toList();
  }

  @Override
  public long called() {
    return clients.stream().mapToLong(StateMachineClient::called).sum();
  }

  @Override
  public long completed() {
    return clients.stream().mapToLong(StateMachineClient::completed).sum();
  }

  @Override
  public long applied() {
    return commands().size();
  }
}
