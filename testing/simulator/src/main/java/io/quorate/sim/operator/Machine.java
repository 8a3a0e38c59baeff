// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.lifecycle.StartRefusedException;
import io.quorate.core.port.LogStore;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.ReplicaDoor;
import io.quorate.core.port.SnapshotStore;
import io.quorate.core.runtime.replica.Replica;
import io.quorate.core.runtime.switching.BackendMetadata;
import io.quorate.core.runtime.switching.BackendSwitchStatus;
import io.quorate.sim.clock.SimClock;
import io.quorate.sim.disk.SimDisk;
import io.quorate.sim.disk.SimLogStore;
import io.quorate.sim.disk.SimSnapshotStore;
import io.quorate.sim.trace.TraceKind;
import io.quorate.sim.world.CrashSwitch;
import io.quorate.sim.world.SimRandom;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A data directory with a name, an address and a configuration file. A replaced disk is a new
 * machine, so the old one can always be started again.
 */
final class Machine {
  private final DataCenter site;
  private final String label;
  private final NodeId name;
  private final String address;
  private final SimRandom random;
  private final SimClock clock;
  private final SimDisk disk = new SimDisk();
  private ConfigFile file;
  private @Nullable String storedBackend;
  private @Nullable MachineProcess process;

  private boolean partitioned;
  private int skippedGeneration = -1;
  private int connectedGeneration = -1;

  Machine(DataCenter site, int number, NodeId name, String address, ConfigFile file) {
    this.site = site;
    this.name = name;
    this.address = address;
    this.file = file;
    label = name + "@" + address + "#" + number;
    random = site.world().random("machine/" + number);
    clock = new SimClock(site.world(), random.between(1, 1L << 40), 0, 0);
  }

  /** Starts the replica unless it is running. Powers off any other machine at its address. */
  void start() {
    Machine occupant = site.at(address);
    if (equals(occupant)) {
      return;
    }
    if (occupant != null) {
      occupant.crash();
    }
    trace("starts with " + file);

    try {
      process = new MachineProcess(site, this, new SimRandom(random.nextLong()));
    } catch (StartRefusedException | StorageFault e) {
      trace("refuses to start: " + e.getMessage());
    }
  }

  void crash() {
    MachineProcess running = process;
    if (running != null) {
      trace("stops");
      process = null;
      running.kill();
      disk.losePower();
    }
  }

  /** Returns why the replica has halted or been excluded, or null. */
  @Nullable String stopReason() {
    return process == null ? null : process.lifecycle().haltReason();
  }

  boolean isUp() {
    return process != null;
  }

  boolean hasRole(Role role) {
    Replica replica = process == null ? null : process.lifecycle().replica();
    return replica != null && replica.role().role() == role;
  }

  /** Returns the process of a machine that is up. */
  MachineProcess process() {
    return Objects.requireNonNull(process);
  }

  ReplicaDoor gateway() {
    return process().lifecycle().gateway();
  }

  BackendSwitchStatus status() {
    return process().lifecycle().status();
  }

  /** Returns the machine that answers this one at an address, or null if none does. */
  @Nullable Machine reach(@Nullable String target) {
    Machine other = site.at(target);
    return other != null && !equals(other) && other.partitioned == partitioned ? other : null;
  }

  /** Returns true if the machine is on the far side of the network partition. */
  boolean isPartitioned() {
    return partitioned;
  }

  void setPartitioned(boolean value) {
    partitioned = value;
  }

  NodeId name() {
    return name;
  }

  String address() {
    return address;
  }

  SimClock clock() {
    return clock;
  }

  SimDisk disk() {
    return disk;
  }

  LogStore openLog() {
    return new SimLogStore(disk, new CrashSwitch(), random, (write, discarded) -> {});
  }

  SnapshotStore snapshots() {
    return new SimSnapshotStore(disk, new CrashSwitch());
  }

  ConfigFile file() {
    return file;
  }

  /** Replaces the configuration file, which the replica reads at its next start. */
  void setFile(ConfigFile changed) {
    file = changed;
  }

  @Nullable String storedBackend() {
    return storedBackend;
  }

  /** Returns the number of backend switches that the directory has recorded. */
  int generation() {
    byte[] stored = disk.backend().read();
    return stored == null ? 0 : BackendMetadata.decode(stored).seal().generation();
  }

  void onPeerConnected(Machine peer) {
    // Two voters that a forced switch from S3 has skipped are known only to each other.
    if (skippedGeneration != generation() || peer.skippedGeneration != generation()) {
      connectedGeneration = generation();
    }
  }

  void onSkippedBySwitch(int generation) {
    skippedGeneration = generation;
  }

  boolean hasConnectedIn(int generation) {
    return connectedGeneration == generation;
  }

  void setStoredBackend(String backend) {
    storedBackend = backend;
  }

  void trace(String what) {
    site.world().tell(TraceKind.LIFE, label, null, what, 0);
  }

  @Override
  public String toString() {
    return label;
  }
}
