// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.api.NodeId;
import io.quorate.core.lifecycle.StartupConfig;
import io.quorate.sim.disk.SimDisk;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The configuration file of a {@link SimNode}. Unless a test writes one, it follows the cluster.
 */
final class NodeConfigFile {
  private final SimCluster cluster;
  private final SimNode node;
  private final NodeId id;
  private final SimDisk disk;
  private @Nullable StartupConfig written;
  private boolean losesProbes;

  NodeConfigFile(SimCluster cluster, SimNode node) {
    this.cluster = cluster;
    this.node = node;
    id = node.id();
    disk = node.disk();
  }

  void write(@Nullable StartupConfig file) {
    written = file;
  }

  boolean isWritten() {
    return written != null;
  }

  /** Prepares a start, or returns false if an empty majority could create a second group. */
  boolean tryPrepareStart() {
    boolean risky = mayBootstrapAfterSwitch();
    losesProbes = risky && cluster.expend(id);
    // An S3 replica that has missed the switch has neither file, but it has a hard state.
    return !risky || losesProbes || disk.hardState() != null || canReachSwitchedPeer();
  }

  StartupConfig read() {
    if (written != null) {
      return written;
    }
    int generation =
        disk.configuredGeneration() < 0 ? cluster.switches() : disk.configuredGeneration();
    List<NodeId> members = node.isFounder() ? cluster.members() : List.of(id);
    boolean missedSwitch = node.startRefusal() != null && disk.backend().read() != null;
    if (missedSwitch || (mayBootstrapAfterSwitch() && !losesProbes)) {
      members = cluster.machines(); // The other initial members may all have been replaced.
    }
    return new StartupConfig(
        cluster.group(),
        id,
        "the disk of " + id,
        members,
        !node.isFounder(),
        cluster.spec(generation));
  }

  private boolean mayBootstrapAfterSwitch() {
    return written == null
        && node.isFounder()
        && cluster.switches() > 0
        && cluster.bucket() == null
        && disk.members().read() == null
        && disk.backend().read() == null;
  }

  private boolean canReachSwitchedPeer() {
    // Use the probe's route, because a late DNS record can hide a running peer.
    return cluster.machines().stream()
        .map(node.location()::reachListed)
        .anyMatch(peer -> peer != null && peer.lifecycle().status().seal() != null);
  }

  /** Returns true if the startup probes of this process time out. */
  boolean losesProbes() {
    return losesProbes;
  }
}
