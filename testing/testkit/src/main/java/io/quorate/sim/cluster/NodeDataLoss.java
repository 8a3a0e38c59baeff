// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.core.identity.DirectoryTools;
import io.quorate.core.identity.IdentityReport;
import io.quorate.core.identity.Membership;
import io.quorate.core.identity.Tombstone;
import io.quorate.core.port.Backend;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.sim.disk.SimDisk;
import io.quorate.sim.world.World;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Replaces the disk of a {@link SimNode}, and tracks whether its replica has lost data. */
public final class NodeDataLoss {
  private final SimCluster cluster;
  private final World world;
  private final SimNode node;
  private Tombstone tombstone = Tombstone.NONE;
  private final SimDisk disk;
  private boolean dead;
  private boolean rolledBack;
  private boolean wiped;
  private boolean replacedOnS3;
  private boolean stoppedEmpty;
  private boolean awaitsRecovery;
  private int losses;

  NodeDataLoss(SimCluster cluster, SimNode node) {
    this.cluster = cluster;
    this.node = node;
    world = cluster.world();
    disk = node.disk();
  }

  boolean isDead() {
    return dead;
  }

  boolean isRolledBack() {
    return rolledBack || hasLostCheckedDirectory();
  }

  /**
   * Returns true if a switch from S3 has recorded a directory that was replaced after its check.
   */
  private boolean hasLostCheckedDirectory() {
    if (!replacedOnS3 || cluster.bucket() != null || cluster.isOperated()) {
      return false;
    }
    IdentityReport own = report();
    IdentityReport group = cluster.bestReport();
    long holder = group == null ? 0 : group.roster().holderOf(node.id());
    return own != null && holder != 0 && holder != own.directory();
  }

  private void onReplaced() {
    rolledBack = cluster.bucket() == null;
    dead = false;
    if (!rolledBack && !replacedOnS3 && cluster.isSwitchable() && !cluster.isOperated()) {
      replacedOnS3 = true;
      recoverIfSealListsLostDirectory();
    }
  }

  private void recoverIfSealListsLostDirectory() {
    if (!rolledBack && node.isUp() && hasLostCheckedDirectory()) {
      rolledBack = true;
      recoverOnceAside();
    }
    if (replacedOnS3) {
      world.after(NodeProcess.RESTART_MEAN_NANOS, this::recoverIfSealListsLostDirectory);
    }
  }

  /** Returns true if the disk was wiped, and no peer has admitted the replica since. */
  public boolean isRejoiningAfterWipe() {
    Membership known = node.membership();
    return wiped && known != null && (!known.isMember() || known.awaitsGroupId());
  }

  /** Like {@link #isRejoiningAfterWipe}, but also true if the replica is down in that state. */
  public boolean isEmptyAfterWipe() {
    return node.isUp() ? isRejoiningAfterWipe() : stoppedEmpty;
  }

  void beforeCrash() {
    stoppedEmpty = isEmptyAfterWipe();
  }

  /** Gives up on a disk from which no replica can start. Fails the run if no fault explains it. */
  void onUnreadable(StorageFault fault) {
    dead = true;
    if (!cluster.isExpendable(node.machine())) {
      world.fail(
          fault, node.machine() + " cannot start on an undamaged disk: " + fault.getMessage());
    }
  }

  void wipe() {
    node.crash();
    world.coverage().hit("node.wiped");
    wiped = true;
    stoppedEmpty = true;
    if (cluster.bucket() == null) {
      disk.wipe();
    } else {
      // The leader of a sealed log may still count an acknowledgement from before the switch.
      disk.wipeAndRecordLostEntries();
    }
    onReplaced();
  }

  void putBack(SimDisk.Copy copy) {
    node.crash();
    world.coverage().hit("node.old copy");
    disk.putBack(copy);
    onReplaced();
  }

  void recoverOnceAside() {
    if (!rolledBack || dead || cluster.isOperated()) {
      return;
    }
    Membership known = node.membership();
    if (!node.isAside()
        && node.startRefusal() == null
        && (known == null || known.waitReason() == null)) {
      world.after(NodeProcess.RESTART_MEAN_NANOS, this::recoverOnceAside);
      return;
    }
    if (cluster.bucket() != null) { // The group has switched to an object store in the meantime.
      wipe();
      node.start();
      return;
    }
    try {
      cluster.backend().afterLostDisk(cluster.members().size());
    } catch (Backend.CannotRecover e) {
      node.crash();
      dead = true;
      return;
    }
    loseDisk();
    node.start();
  }

  void loseDisk() {
    node.crash();
    world.coverage().hit("node.disk lost");
    rolledBack = false;
    replacedOnS3 = false;
    dead = false;
    if (cluster.isOperated()) {
      disk.putBack(new SimDisk().copy());
      cluster.operator().recoverLostDisk(node);
      return;
    }
    if (aloneKnowsSealedBucket()) {
      // With the new backend's file, no process could find the state. S3 needs no recovery.
      disk.wipeAndRecordLostEntries();
      disk.configure(cluster.switches() - 1);
      return;
    }
    IdentityReport group = Objects.requireNonNull(cluster.bestReport());
    try {
      disk.lose(cluster.backend().afterLostDisk(cluster.members().size()));
      disk.configure(cluster.switches());
      DirectoryTools.replaceLostDisk(disk.members(), node.id(), group);
      watchReplacement(++losses, group.roster().holderOf(node.id()));
    } catch (Backend.CannotRecover e) {
      throw new IllegalStateException(e.getMessage(), e);
    }
  }

  /** Returns true if the group is leaving a bucket that no other machine can find. */
  private boolean aloneKnowsSealedBucket() {
    int sealed = cluster.switches() - 1;
    return isS3(sealed)
        && cluster.nodes().stream().noneMatch(peer -> !peer.equals(node) && mayFind(peer, sealed));
  }

  private boolean mayFind(SimNode peer, int sealed) {
    SimDisk stored = peer.disk();
    if (stored.hardState() == null && stored.backend().read() == null) {
      return stored.configuredGeneration() == sealed;
    }
    // A bucket does not name its successor once it is retired.
    return peer.generation() >= sealed || !isS3(sealed - 1);
  }

  private boolean isS3(int generation) {
    return generation >= 0 && cluster.spec(generation).name().equals("s3");
  }

  /** Recovers again if the group has recorded another directory since, as the replica advises. */
  private void watchReplacement(int loss, long replaced) {
    world.after(
        NodeProcess.RESTART_MEAN_NANOS,
        () -> {
          IdentityReport own = report();
          IdentityReport group = cluster.bestReport();
          if (loss != losses
              || rolledBack
              || node.isGone()
              || own == null
              || group == null
              || cluster.bucket() != null) {
            return;
          }
          long holder = group.roster().holderOf(node.id());
          if (holder == 0 || holder == replaced) {
            watchReplacement(loss, replaced);
          } else if (holder != own.directory()) {
            boolean wasUp = node.isUp();
            loseDisk();
            if (wasUp) {
              node.start();
            }
          }
        });
  }

  /** Returns what the machine knows of its group, or null if its members file is unreadable. */
  @Nullable IdentityReport report() {
    try {
      Membership known =
          node.isUp()
              ? node.lifecycle().members().membership()
              : Membership.read(disk.members(), node.id(), List.of(), 0);
      return known.report(true, false, List.of());
    } catch (StorageFault e) {
      return null;
    }
  }

  boolean awaitsRecovery() {
    return awaitsRecovery;
  }

  /** Prevents a start while {@code recover --lost-disk} has not succeeded. */
  public void setAwaitsRecovery(boolean awaits) {
    awaitsRecovery = awaits;
  }

  Tombstone tombstone() {
    return tombstone;
  }

  /** Gives an empty disk what a destroyed group has left on it. */
  public void setTombstone(Tombstone left) {
    tombstone = left;
  }
}
