// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.machine;

import io.quorate.api.NodeId;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Deploys new code by rolling restarts. Upgrades all replicas but one, rolls them back, and then
 * upgrades all replicas. The replica that is left out is upgraded last, so the new version cannot
 * become active while any replica runs the old code.
 */
final class RollingUpgrade {
  private static final long FAST_STEP_NANOS = 200_000_000;
  private static final int DOWNTIME_NANOS_MAX = 100_000_000;

  /**
   * The maximum number of steps to wait for the new version to activate. A lost replica can prevent
   * activation.
   */
  private static final int ACTIVATION_STEPS_MAX = 25;

  private static final int NEW_COMMANDS_KEPT = 256;

  private record Restart(SimNode node, boolean newCode) {}

  private final World world;
  private final UpgradeSpec upgrade;
  private final ExecutionLog log;
  private final long timeNanos;
  private final SimRandom random;
  private final ArrayDeque<Restart> restarts = new ArrayDeque<>();
  private final Set<NodeId> upgraded = new TreeSet<>();
  private final List<byte[]> newCommands = new ArrayList<>();
  private final List<Runnable> whenFinished = new ArrayList<>();
  private long stepNanos;
  private int activationSteps;
  private boolean started;

  RollingUpgrade(World world, UpgradeSpec upgrade, ExecutionLog log, long timeNanos) {
    this.world = world;
    this.upgrade = upgrade;
    this.log = log;
    this.timeNanos = timeNanos;
    this.random = world.random("rollout");
  }

  /** Schedules the restarts during the first two thirds of the fault injection phase. */
  void start(SimCluster cluster) {
    // Do not compare snapshots byte for byte. They contain exception messages, which may change
    // between versions, and the new code may serialize the same state differently.
    cluster.oracle().allowDifferentSnapshots();
    List<SimNode> order = new ArrayList<>(cluster.nodes());
    Collections.rotate(order, random.below(order.size()));
    List<SimNode> allButLast = order.subList(0, order.size() - 1);
    allButLast.forEach(node -> restarts.add(new Restart(node, true)));
    allButLast.forEach(node -> restarts.add(new Restart(node, false)));
    order.forEach(node -> restarts.add(new Restart(node, true)));
    stepNanos = Math.max(DOWNTIME_NANOS_MAX, timeNanos * 2 / 3 / restarts.size());
    world.after(stepNanos, () -> step(cluster));
  }

  /** Returns true if the next start of a replica uses the new code. */
  boolean hasNewCode(NodeId node) {
    return upgraded.contains(node);
  }

  /**
   * Returns a command for the new version with 50% probability. Returns null otherwise, or if the
   * deployment has not started.
   */
  byte @Nullable [] newCommand(SimRandom commandRandom, int client) {
    byte[] command =
        started && commandRandom.chance(0.5)
            ? upgrade.generateCommand(commandRandom, client)
            : null;
    if (command != null && newCommands.size() < NEW_COMMANDS_KEPT) {
      newCommands.add(command);
    }
    return command;
  }

  /**
   * Speeds up the remaining restarts, and runs the action after clients have used the new version.
   */
  void finishThen(Runnable action) {
    stepNanos = FAST_STEP_NANOS;
    whenFinished.add(action);
  }

  /** Returns the first incompatibility between the versions, or null if none was found. */
  @Nullable StateMachineDefect check() {
    return new UpgradeCompatibilityChecker(upgrade, log).run(newCommands);
  }

  private void step(SimCluster cluster) {
    started = started || isEstablished(cluster);
    if (started && !restarts.isEmpty()) {
      restart(restarts.removeFirst());
    } else if (!whenFinished.isEmpty() && isFinished()) {
      world.after(FAST_STEP_NANOS, () -> whenFinished.forEach(Runnable::run));
      return;
    }
    scheduleAfter(stepNanos, () -> step(cluster));
  }

  /** Waits in short intervals, so that {@link #finishThen} can cut a long wait short. */
  private void scheduleAfter(long nanos, Runnable action) {
    if (nanos <= FAST_STEP_NANOS || !whenFinished.isEmpty()) {
      world.after(Math.min(nanos, FAST_STEP_NANOS), action);
    } else {
      world.after(FAST_STEP_NANOS, () -> scheduleAfter(nanos - FAST_STEP_NANOS, action));
    }
  }

  private boolean isFinished() {
    return log.activeVersion() == upgrade.newVersion() || ++activationSteps > ACTIVATION_STEPS_MAX;
  }

  /**
   * Returns true once the group has applied a command and the leader knows all replicas. Starting
   * the deployment earlier could activate the new version before the rollback is tested.
   */
  private boolean isEstablished(SimCluster cluster) {
    SimNode leader = cluster.leader();
    if (leader == null || !log.hasCommands()) {
      return false;
    }
    var known = cluster.oracle().configurationOf(leader.id());
    return cluster.bucket() == null
        || (known != null && cluster.members().stream().allMatch(known::has));
  }

  private void restart(Restart restart) {
    SimNode node = restart.node();
    if (restart.newCode()) {
      upgraded.add(node.id());
    } else {
      upgraded.remove(node.id());
    }
    // Skip a stopped replica, because it restarts when the fault that stopped it ends.
    if (node.isUp()) {
      node.crash();
      node.breakConnections(random);
      world.after(1_000_000L + random.below(DOWNTIME_NANOS_MAX), node::start);
    }
  }
}
