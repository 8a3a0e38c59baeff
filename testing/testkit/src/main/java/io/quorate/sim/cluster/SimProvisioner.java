// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.api.NodeId;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.runtime.switching.BackendSwitchStatus;
import io.quorate.sim.objectstore.SimBucket;
import java.util.List;
import java.util.SortedMap;

/**
 * Provides the machines of a cluster that starts with none. Several machines may have the same
 * replica name or address, and may run different histories.
 */
public final class SimProvisioner extends SwitchSupport {
  private final BackendCatalog catalog;
  private final OperatedLogs logs;

  /** Attaches to a cluster without machines. */
  public SimProvisioner(SimCluster cluster, List<SimPlugin> plugins) {
    super(cluster);
    catalog = new BackendCatalog(cluster, plugins, epoch -> {});
    logs = new OperatedLogs(cluster, catalog);

    cluster.enableSwitching(
        this::newEnvironment,
        generation -> new BackendSpec(cluster.protocol(), ""),
        new SimBucket(cluster.world(), cluster.options().store()));
  }

  @Override
  ProcessChecker newChecker(SimNode node, PerProcess process) {
    return new OperatedProcessChecker(node, logs, process);
  }

  /** Makes faults and checks apply to the log of a running member. */
  public void activateLogOf(SimNode member) {
    cluster.activate(member.backend().opened());
  }

  @Override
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
    if (!node.process().isPoweredOn()) {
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

  /** Returns true if a disk fault or old code may have halted the replica, which then restarts. */
  public static boolean mayHalt(SimNode node) {
    String reason = String.valueOf(node.haltReason());
    return node.isRolledBack()
        || node.process().isTooOld(reason)
        || (node.process().mayHalt(reason) && !node.isAside());
  }

  /** Returns the statuses of the configured peers that answer a machine. */
  public static SortedMap<NodeId, BackendSwitchStatus> statusesSeenBy(SimNode node) {
    return SimStartupProbe.statuses(node, node.configFile().peers());
  }
}
