// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import io.quorate.api.NodeId;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.lifecycle.Bootstrap;
import io.quorate.core.lifecycle.StartupConfig;
import io.quorate.sim.cluster.BackendCatalog;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.cluster.SimPlugin;
import io.quorate.sim.cluster.SimProvisioner;
import io.quorate.sim.net.Link;
import io.quorate.sim.world.Participant;
import io.quorate.sim.world.World;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Provisions the machines of a {@link SimCluster} for the operator, writes their files and
 * partitions them. A replaced disk is a new machine, so the old one can always be started again.
 */
final class Fleet implements Participant {
  static final long MILLI = 1_000_000;
  static final long SECOND = 1_000 * MILLI;

  private final SimCluster cluster;
  private final SimProvisioner provisioner;
  private final Map<SimNode, ConfigFile> files = new LinkedHashMap<>();
  private final Map<SimNode, BackendSpec> firstBackends = new HashMap<>();
  private final Set<SimNode> partitioned = new HashSet<>();
  private final List<Link> cut = new ArrayList<>();

  Fleet(SimCluster cluster) {
    List<SimPlugin> plugins = new ArrayList<>();
    ServiceLoader.load(SimPlugin.class, Fleet.class.getClassLoader()).forEach(plugins::add);
    this.cluster = cluster;
    provisioner = new SimProvisioner(cluster, plugins);
  }

  SimCluster cluster() {
    return cluster;
  }

  SimProvisioner provisioner() {
    return provisioner;
  }

  World world() {
    return cluster.world();
  }

  BackendCatalog backends() {
    return provisioner.catalog();
  }

  /** Returns a new machine with an empty disk, which is powered off. */
  SimNode provision(NodeId name, String address, ConfigFile file) {
    SimNode machine = provisioner.provision(name, address);
    setFile(machine, file);
    applyPartition();
    return machine;
  }

  /** Returns all machines that match the filter, oldest first. */
  List<SimNode> machines(Predicate<SimNode> filter) {
    return files.keySet().stream().filter(filter).toList();
  }

  /** Starts a machine unless it is running. Powers off any other machine at its address. */
  void start(SimNode machine) {
    if (!machine.process().isPoweredOn()) {
      machine.trace("is powered on at " + Replicas.address(machine) + " with " + file(machine));
    }
    provisioner.powerOn(machine);
  }

  void stop(SimNode machine) {
    SimProvisioner.powerOff(machine);
  }

  /** Stops a machine, which will start with its new address in {@code --join}. */
  void relocate(SimNode machine, String address) {
    provisioner.relocate(machine, address);
    setFile(machine, file(machine).joining(machine.id(), address));
  }

  ConfigFile file(SimNode machine) {
    return Objects.requireNonNull(files.get(machine));
  }

  /** Replaces the configuration file, which the replica reads at its next start. */
  void setFile(SimNode machine, ConfigFile file) {
    files.put(machine, file);
    if (machine.disk().logBackend() == null) {
      firstBackends.put(machine, file.backend());
    }
    machine.location().list(file.members());
    machine.writeConfigFile(
        new StartupConfig(
            cluster.group(),
            machine.id(),
            "the disk of " + machine,
            file.names(),
            file.joins(),
            file.backend(),
            Bootstrap.AUTO,
            file.groupId(),
            /* loopback= */ false));
  }

  /** Returns true if a replica has halted because its file no longer names its first bucket. */
  boolean hasHaltedInLaterBucket(SimNode machine) {
    String reason = machine.haltReason();
    return reason != null
        && reason.contains("Correct quorate.s3.prefix")
        && Replicas.generation(machine) == 0
        && !file(machine).backend().equals(firstBackends.get(machine));
  }

  /** Puts the backend with which a directory was created back into its machine's file. */
  void restoreFirstBackend(SimNode machine) {
    BackendSpec first = Objects.requireNonNull(firstBackends.get(machine));
    machine.trace("gets its first backend back: " + first);
    setFile(machine, file(machine).withBackend(first));
  }

  /** Returns true if the machine is on the far side of the operator's network partition. */
  boolean isPartitioned(SimNode machine) {
    return partitioned.contains(machine);
  }

  void setPartitioned(SimNode machine, boolean value) {
    if (value ? partitioned.add(machine) : partitioned.remove(machine)) {
      applyPartition();
    }
  }

  /** Cuts the links across the partition, which is necessary again after the network was healed. */
  void applyPartition() {
    cut.forEach(Link::repair);
    cut.clear();
    for (SimNode from : files.keySet()) {
      for (SimNode to : files.keySet()) {
        if (isPartitioned(from) != isPartitioned(to)) {
          cut.add(from.linkTo(to));
        }
      }
    }
    cut.forEach(Link::cut);
  }

  @Override
  public void close() {
    provisioner.close();
  }
}
