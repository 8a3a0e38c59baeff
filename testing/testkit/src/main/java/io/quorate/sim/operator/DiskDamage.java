// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import io.quorate.core.port.Backend;
import io.quorate.core.recovery.LostDiskRecovery;
import io.quorate.sim.cluster.ClusterOperator;
import io.quorate.sim.cluster.SimNode;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Limits permanent disk faults to one member, and to times at which the group can spare it. The
 * operator repairs that member before a step that relies on it.
 */
final class DiskDamage implements ClusterOperator {
  /** The damage that the current step tolerates. */
  enum Tolerance {
    NONE,
    REPAIRABLE,
    ANY
  }

  private final Fleet fleet;
  private final Inventory inventory;
  private final RecoveryTools tools;
  private final Set<SimNode> awaitingGroup = new HashSet<>();
  private Tolerance tolerance = Tolerance.NONE;
  private @Nullable SimNode damaged;

  DiskDamage(Fleet fleet, Inventory inventory, RecoveryTools tools) {
    this.fleet = fleet;
    this.inventory = inventory;
    this.tools = tools;
  }

  void tolerate(Tolerance wanted) {
    // A procedure may switch from the object store to a group of one or two disks.
    boolean redundant =
        inventory.voters().size() >= 3 || (wanted == Tolerance.ANY && inventory.usesObjectStore());
    tolerance = redundant && inventory.substitutes.isEmpty() ? wanted : Tolerance.NONE;
  }

  /** Returns the damaged member, if any, which the caller must repair. */
  @Nullable SimNode take() {
    SimNode member = damaged;
    damaged = null;
    return member;
  }

  /** Returns true if a disk has damage that its replica cannot repair, or has not noticed. */
  static boolean needsNewDisk(SimNode member) {
    member.disk().heal();
    return member.isRolledBack()
        || Replicas.snapshots(member).list().size() < member.disk().snapshotSlots().size()
        || !member.disk().damaged().isEmpty();
  }

  @Override
  public List<SimNode> members() {
    return inventory.intact();
  }

  @Override
  public int history() {
    return inventory.history;
  }

  @Override
  public boolean tryAllowDamage(SimNode machine, boolean repairable) {
    if (tolerance == Tolerance.NONE
        || (tolerance == Tolerance.REPAIRABLE && !repairable)
        || !members().contains(machine)
        || (damaged != null && damaged != machine)) {
      return false;
    }
    if (!repairable) {
      // A member that has missed a switch is no replacement for a lost disk yet.
      if (members().stream().anyMatch(this::hasMissedSwitch)) {
        return false;
      }
      fleet.setFile(machine, inventory.currentFile()); // The step "wipe" covers outdated files.
    }
    fleet.world().coverage().hit("operator.has a damaged disk");
    damaged = machine;
    return true;
  }

  private boolean hasMissedSwitch(SimNode member) {
    return inventory.unrecorded.containsKey(member)
        || !inventory.backend.name().equals(member.disk().logBackend());
  }

  /** Repeats {@code recover --lost-disk} until the group responds. The machine waits for that. */
  @Override
  public void recoverLostDisk(SimNode machine) {
    machine.disk().heal();
    try {
      tools.recoverLostDisk(machine);
      if (!new NewDirectories(fleet, inventory).confirm(machine)) {
        tools.recoverLostDisk(machine);
      }
      machine.data().setAwaitsRecovery(false);
      awaitingGroup.remove(machine);
    } catch (LostDiskRecovery.GroupUnavailable e) {
      machine.data().setAwaitsRecovery(true);
      awaitingGroup.add(machine);
      fleet.world().after(Fleet.SECOND / 2, () -> retry(machine));
    } catch (Backend.CannotRecover e) {
      fleet.world().fail("cannot recover " + machine + ": " + e.getMessage());
    }
  }

  private void retry(SimNode machine) {
    if (awaitingGroup.contains(machine) && inventory.members.containsValue(machine)) {
      recoverLostDisk(machine);
      machine.start();
    }
  }
}
