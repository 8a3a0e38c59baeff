// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.peers.Membership;
import io.quorate.core.port.Backend;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.sim.cluster.ClusterOperator;
import io.quorate.sim.cluster.NodeLocation;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.cluster.SimProvisioner;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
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

  private static final long POLL_NANOS = 100 * Fleet.MILLI;

  /** Just below the 15 s after which a replica follows a calling leader, to allow for drift. */
  private static final long CALLS_NANOS_MAX = 14 * Fleet.SECOND;

  private final Fleet fleet;
  private final Inventory inventory;
  private final RecoveryTools tools;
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
        inventory.voters().size() >= 3
            || (wanted == Tolerance.ANY && fleet.backends().usesObjectStore(inventory.backend));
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
    return SimProvisioner.isRolledBack(member)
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
      if (members().stream()
          .anyMatch(member -> !inventory.backend.name().equals(member.disk().logBackend()))) {
        return false;
      }
      fleet.setFile(machine, inventory.currentFile()); // The step "wipe" covers outdated files.
    }
    fleet.world().coverage().hit("operator.has a damaged disk");
    damaged = machine;
    return true;
  }

  @Override
  public void recoverLostDisk(SimNode machine) {
    recoverLostDisk(machine, 0);
  }

  void recoverLostDisk(SimNode machine, long clockErrorSeconds) {
    machine.disk().heal();
    stopImpostorsFor(machine);
    fleet.world().after(POLL_NANOS, () -> stopPersistentCallers(machine, new HashMap<>()));
    try {
      tools.recoverLostDisk(machine, clockErrorSeconds);
    } catch (Backend.CannotRecover e) {
      fleet.world().fail("cannot recover " + machine + ": " + e.getMessage());
    }
  }

  /** Protects the members that have lost their disks and do not know their history yet. */
  void stopImpostors() {
    for (SimNode member : inventory.intact()) {
      if (lacksHistory(member)) {
        stopImpostorsFor(member);
      }
    }
  }

  private boolean lacksHistory(SimNode member) {
    Membership stored = stored(member);
    return stored == null || (stored.isMembershipUnconfirmed() && !stored.identity().isKnown());
  }

  /**
   * Stops the callers from another history shortly before an empty directory would follow their
   * leader. It sees the same as in a recovery of that history with an outdated member list.
   */
  private void stopPersistentCallers(SimNode empty, Map<GroupIdentity, Long> sinceNanos) {
    if (!inventory.members.containsValue(empty) || !lacksHistory(empty)) {
      return;
    }
    long now = fleet.world().now();
    List<SimNode> others = otherHistories();
    for (SimNode other : others) {
      if (Replicas.address(empty).equals(NodeLocation.of(other).known().get(empty.id()))
          && canHaveLeader(other, others)
          && now - sinceNanos.computeIfAbsent(identity(other), id -> now) >= CALLS_NANOS_MAX) {
        fleet.world().coverage().hit("operator.stops a persistent caller");
        fleet.stop(other);
      }
    }
    fleet.world().after(POLL_NANOS, () -> stopPersistentCallers(empty, sinceNanos));
  }

  private List<SimNode> otherHistories() {
    List<GroupIdentity> current =
        inventory.intact().stream().map(this::identity).filter(GroupIdentity::isKnown).toList();
    return fleet.machines(machine ->
        SimProvisioner.isPoweredOn(machine)
            && !inventory.members.containsValue(machine)
            && !current.contains(identity(machine)));
  }

  /**
   * Stops the machines of other histories that have the address of a member, if they hold all such
   * addresses, report a backend switch, or have the member's name and can elect a leader. While the
   * real members are silent, an empty directory sees the same as in a recovery of that history.
   */
  private void stopImpostorsFor(SimNode empty) {
    List<SimNode> others = otherHistories();
    Map<NodeId, String> listed = new TreeMap<>(fleet.file(empty).members());
    listed.remove(empty.id());
    boolean holdAll = others.stream().map(Replicas::address).toList().containsAll(listed.values());
    for (SimNode other : others) {
      String address = Replicas.address(other);
      if ((listed.containsValue(address) && (holdAll || other.disk().backend().read() != null))
          || (address.equals(listed.get(other.id())) && canHaveLeader(other, others))) {
        fleet.world().coverage().hit("operator.stops an impostor");
        fleet.stop(other);
      }
    }
  }

  private boolean canHaveLeader(SimNode machine, List<SimNode> running) {
    List<SimNode> group =
        running.stream().filter(each -> !identity(each).conflictsWith(identity(machine))).toList();
    List<NodeId> names = group.stream().map(SimNode::id).toList();
    return group.stream()
        .anyMatch(each -> {
          Membership stored = stored(each);
          return stored == null
              || Replicas.hasRole(each, Role.LEADER)
              || (stored.exclusion() == null
                  && !stored.configuration().voters().isEmpty()
                  && stored.configuration().quorumHolds(names::contains));
        });
  }

  private GroupIdentity identity(SimNode machine) {
    Membership stored = stored(machine);
    return stored == null ? GroupIdentity.UNKNOWN : stored.identity();
  }

  /** Returns the content of a machine's members file, or null if it cannot be read. */
  private @Nullable Membership stored(SimNode machine) {
    try {
      return Membership.read(
          machine.disk().members(), machine.id(), fleet.file(machine).names(), 0);
    } catch (StorageFault e) {
      return null;
    }
  }
}
