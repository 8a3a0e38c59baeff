// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.api.NodeId;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.identity.Tombstone;
import io.quorate.core.runtime.switching.BackendSwitchStatus;
import io.quorate.core.runtime.switching.ReplicaLifecycle;
import io.quorate.sim.objectstore.SimBucket;
import java.util.List;
import java.util.SortedMap;
import java.util.function.BiConsumer;

/**
 * Provides the machines of a cluster that starts with none. Several machines may have the same
 * replica name or address, and may run different histories.
 */
public final class SimProvisioner implements AutoCloseable {
  private final SimCluster cluster;
  private final BackendCatalog catalog;
  private final OperatedLogs logs;
  private final SwitchSupport support;

  /** Attaches to a cluster without machines. */
  public SimProvisioner(SimCluster cluster, List<SimPlugin> plugins) {
    this.cluster = cluster;
    catalog = new BackendCatalog(cluster, plugins, epoch -> {});
    logs = new OperatedLogs(cluster, catalog);
    support = new SwitchSupport(cluster, catalog);
    cluster.enableSwitching(
        this::newEnvironment,
        generation -> new BackendSpec(cluster.protocol(), ""),
        new SimBucket(cluster.world(), cluster.options().store()));
  }

  private SimReplicaEnvironment newEnvironment(SimNode node, SimNode.ProcessContext context) {
    SwitchSupport.PerProcess process = support.start(node, context);
    return new SimReplicaEnvironment(
        cluster, node, context, new OperatedProcessChecker(node, logs, process), process);
  }

  /** Sets the operator. Call this before any machine starts. */
  public void setOperator(ClusterOperator operator) {
    cluster.setOperator(operator);
  }

  /** Sets the listener for {@link #onSwitchStep}. */
  public void setSwitchListener(BiConsumer<SimNode, BackendSwitchStep> listener) {
    support.setListener(listener);
  }

  /** Reports that a backend switch has reached a step on the given machine. */
  public void onSwitchStep(SimNode node, BackendSwitchStep step) {
    support.onStep(node, step);
  }

  /** Makes faults and checks apply to the log of a running member. */
  public void activateLogOf(SimNode member) {
    cluster.activate(member.backend().opened());
  }

  /** Returns the backends that the machines can run. */
  public BackendCatalog catalog() {
    return catalog;
  }

  /** Returns a new machine with an empty disk, which is powered off. */
  public SimNode provision(NodeId name, String address) {
    SimNode node =
        cluster.add(
            cluster.machines().contains(name)
                ? NodeId.of(name + "-" + (cluster.nodes().size() + 1))
                : name,
            name);
    relocate(node, address);
    return node;
  }

  /** Powers a machine off, and sets the address that it takes when it is powered on. */
  public void relocate(SimNode node, String address) {
    powerOff(node);
    node.location().moveTo(address, cluster.addresses().newIp());
  }

  /** Starts a machine, after powering off any other machine at its address. */
  public void powerOn(SimNode node) {
    if (!isPoweredOn(node)) {
      String address = node.location().address();
      String ip = cluster.addresses().publishedIp(address);
      SimNode occupant = cluster.addresses().nodeAt(ip);
      if (occupant != null) {
        powerOff(occupant);
      }
      node.location().moveTo(address, ip);
      node.process().setPoweredOn(true);
    }
    node.start();
  }

  /** Crashes a machine. Nothing but {@link #powerOn} starts it again. */
  public static void powerOff(SimNode node) {
    node.process().setPoweredOn(false);
    node.crash();
  }

  /** Returns true if a machine is running, or will restart by itself. */
  public static boolean isPoweredOn(SimNode node) {
    return node.process().isPoweredOn();
  }

  /** Returns true if a disk fault or old code may have halted the replica, which then restarts. */
  public static boolean mayHalt(SimNode node) {
    String reason = String.valueOf(node.haltReason());
    return node.isRolledBack()
        || node.process().isTooOld(reason)
        || (node.process().mayHalt(reason) && !node.isAside());
  }

  /** Returns true if a fault has replaced the machine's disk with an older or empty one. */
  public static boolean isRolledBack(SimNode node) {
    return node.isRolledBack();
  }

  /** Gives an empty disk what a destroyed group has left on it. */
  public static void setTombstone(SimNode node, Tombstone tombstone) {
    node.data().setTombstone(tombstone);
  }

  /** Makes any further halt of a repaired machine a failure. */
  public static void onRepaired(SimNode node) {
    node.process().forbidHalt();
  }

  /** Returns the life cycle of a machine that is up. */
  public static ReplicaLifecycle lifecycleOf(SimNode node) {
    return node.lifecycle();
  }

  /** Returns the statuses of the configured peers that answer a machine. */
  public static SortedMap<NodeId, BackendSwitchStatus> statusesSeenBy(SimNode node) {
    return SimStartupProbe.statuses(node, node.configFile().peers());
  }

  /** Keeps a machine from starting while {@code recover --lost-disk} has not succeeded on it. */
  public static void setAwaitsRecovery(SimNode node, boolean awaits) {
    node.data().setAwaitsRecovery(awaits);
  }

  /** Removes all buckets but that of the selected backend from a machine's file. */
  public static void nameOnlySelectedStore(SimNode node) {
    node.config().nameOnlySelectedStore();
  }

  /** Adds the settings of every bucket to a machine's file. */
  public static void nameAllStores(SimNode node) {
    node.config().nameAllStores();
  }

  @Override
  public void close() {
    support.close();
  }
}
