// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.api.NodeId;
import io.quorate.core.identity.IdentityReport;
import io.quorate.core.lifecycle.StartupConfig;
import io.quorate.sim.disk.SimDisk;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The configuration file of a {@link SimNode}. Unless a test writes one, it follows the cluster.
 */
public final class NodeConfigFile {
  private final SimCluster cluster;
  private final SimNode node;
  private final NodeId id;
  private final SimDisk disk;
  private @Nullable StartupConfig written;
  private boolean namesAllStores = true;

  NodeConfigFile(SimCluster cluster, SimNode node) {
    this.cluster = cluster;
    this.node = node;
    id = node.id();
    disk = node.disk();
  }

  void write(@Nullable StartupConfig file) {
    written = file;
  }

  /** Returns true if the operator adds the settings of each bucket before a replica needs them. */
  boolean namesAllStores() {
    return namesAllStores;
  }

  /** Sets whether the file has all buckets, or only that of the selected backend. */
  public void nameAllStores(boolean all) {
    namesAllStores = all;
  }

  boolean isWritten() {
    return written != null;
  }

  /** Returns false if a start could create a second log in a bucket that the group has left. */
  boolean mayStart() {
    // An S3 replica that has missed the switch has neither file, but it has a hard state.
    return !mayCreateLogAfterSwitch() || disk.hardState() != null || canReachSwitchedPeer();
  }

  StartupConfig read() {
    if (written != null) {
      return written;
    }
    int generation =
        disk.configuredGeneration() < 0 ? cluster.switches() : disk.configuredGeneration();
    List<NodeId> members = node.isInitialMember() ? cluster.members() : List.of(id);
    boolean missedSwitch =
        node.startRefusal() != null && (disk.backend().read() != null || !node.isInitialMember());
    if (missedSwitch || mayCreateLogAfterSwitch()) {
      members = cluster.machines(); // The other initial members may all have been replaced.
    }
    var file =
        new StartupConfig(
            cluster.group(),
            id,
            "the disk of " + id,
            members,
            !node.isInitialMember(),
            cluster.spec(generation));
    // The initial members, which this machine lists, may all have been replaced.
    IdentityReport group =
        cluster.machines().equals(cluster.members()) ? null : cluster.bestReport();
    return group == null ? file : file.withGroupId(group.history().id());
  }

  private boolean mayCreateLogAfterSwitch() {
    return written == null
        && node.isInitialMember()
        && cluster.switches() > 0
        && cluster.bucket() == null
        && disk.configuredGeneration() >= 0
        && cluster.spec(disk.configuredGeneration()).name().equals("s3")
        && disk.members().read() == null
        && disk.backend().read() == null;
  }

  private boolean canReachSwitchedPeer() {
    // Use the probe's route, because a late DNS record can hide a running peer.
    return cluster.machines().stream()
        .map(node.location()::reachListed)
        .anyMatch(peer -> peer != null && peer.lifecycle().status().seal() != null);
  }
}
