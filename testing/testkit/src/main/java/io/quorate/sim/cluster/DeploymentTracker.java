// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.api.NodeId;
import io.quorate.core.port.LocalGateway;
import io.quorate.core.port.ReplicaReport;
import io.quorate.sim.trace.TraceKind;
import io.quorate.sim.world.World;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Supplier;

/**
 * Tracks which version of the state machine is installed on each machine, and checks the invariants
 * of upgrades. It schedules no events before the first deployment.
 */
public final class DeploymentTracker {
  private static final long CHECK_INTERVAL_NANOS = 250_000_000;

  private record VersionActivation(int from, int to) {}

  private final World world;
  private final Supplier<List<SimNode>> nodes;
  private final Map<NodeId, Integer> installed = new TreeMap<>();

  /** The version activations that any replica has applied, by index. */
  private final TreeMap<Long, VersionActivation> activations = new TreeMap<>();

  private BiPredicate<NodeId, String> isExpected = (node, reason) -> false;
  private boolean used;
  private int newest = 1;
  private int active = 1;

  DeploymentTracker(World world, Supplier<List<SimNode>> nodes) {
    this.world = world;
    this.nodes = nodes;
  }

  /**
   * Returns the state machine version installed on a machine. A new machine gets the newest
   * version.
   */
  public int versionOf(NodeId node) {
    return installed.computeIfAbsent(node, id -> newest);
  }

  /** Installs a version on a machine. It takes effect at the next start. */
  public void install(NodeId node, int version) {
    if (!used) {
      used = true;
      nodes.get().forEach(each -> installed.putIfAbsent(each.id(), newest));
      checkSuspensions();
    }
    if (version < versionOf(node)) {
      world.coverage().hit(version < active ? "upgrade.late rollback" : "upgrade.rollback");
    }
    installed.put(node, version);
    newest = Math.max(newest, version);
  }

  /** Checks that all replicas migrate their state at the same index, once for each version. */
  public void onUpgrade(NodeId node, long index, int from, int to) {
    VersionActivation activation = new VersionActivation(from, to);
    if (activation.equals(activations.get(index))) {
      return;
    }
    if (from != active || to <= from || activations.ceilingKey(index) != null) {
      world.fail(
          node
              + " applied "
              + activation
              + " at index "
              + index
              + ", which conflicts with the earlier version activations "
              + activations);
      return;
    }
    activations.put(index, activation);
    onActivated(node, index, to);
  }

  /** Records an activation without checking it, because each history has its own. */
  public void onActivated(NodeId node, long index, int to) {
    active = Math.max(active, to);
    world.coverage().hit("upgrade.activated");
    world.trace(TraceKind.LIFE, node.value(), "activates version " + to, index);
  }

  /**
   * Checks that a replica applies a command using the state machine version that is active at the
   * command's index.
   *
   * @param codeVersion the highest version that its code supports
   * @param stateVersion the version to which its state was migrated
   * @param contextVersion the version that the apply context reports
   */
  public void onApply(
      NodeId node, long index, int codeVersion, int stateVersion, int contextVersion) {
    Map.Entry<Long, VersionActivation> last = activations.floorEntry(index);
    int expected = last == null ? 1 : last.getValue().to();
    if (contextVersion > codeVersion || contextVersion != expected || stateVersion != expected) {
      world.fail(
          node
              + " applied command "
              + index
              + " with context version "
              + contextVersion
              + ", code version "
              + codeVersion
              + " and state version "
              + stateVersion
              + ", but the active version is "
              + expected);
    }
  }

  /** Returns true if a replica has stopped because its code is older than the active version. */
  boolean isTooOld(int codeVersion, String reason) {
    // A newer version may already be activated in the committed log, even though no replica has
    // applied that entry yet.
    return codeVersion < active
        ? reason.contains("version")
        : codeVersion < newest && reason.contains("supports only version " + codeVersion + ".");
  }

  /** Installs the newest version on a machine whose code was too old, as an operator would. */
  void redeploy(NodeId node) {
    world.coverage().hit("upgrade.too old");
    installed.put(node, newest);
  }

  /** Tolerates the suspensions that match a replica and a reason. */
  public void tolerateSuspensions(BiPredicate<NodeId, String> expected) {
    isExpected = expected;
  }

  /** Returns true if a replica is suspended in a run with deployments. */
  public boolean isSuspended(SimNode node) {
    ReplicaReport report = used ? node.report() : null;
    return report != null && report.suspension().isPresent();
  }

  private void checkSuspensions() {
    for (SimNode node : nodes.get()) {
      if (node.isLive()) {
        node.ask(this::checkSuspension);
      }
    }
    world.after(CHECK_INTERVAL_NANOS, this::checkSuspensions);
  }

  private void checkSuspension(LocalGateway replica) {
    ReplicaReport report = replica.report();
    String reason = report.suspension().orElse(null);
    if (reason != null && !isExpected.test(report.node(), reason)) {
      world.fail(report.node() + " was suspended unexpectedly: " + reason);
    }
  }
}
