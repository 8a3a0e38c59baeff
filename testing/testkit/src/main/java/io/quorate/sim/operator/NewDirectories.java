// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import static java.util.stream.Collectors.toSet;

import io.quorate.core.group.GroupIdentity;
import io.quorate.core.identity.IdentityReport;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.disk.SimDisk;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;

/**
 * Checks the group id that the empty directory of a member gets. Without {@code group-id}, it may
 * trust another group that has a leader at its configured addresses; see limit 2 in {@code
 * docs/protocol/lifecycle.md}. The operator then empties the directory, and sets {@code group-id}.
 */
record NewDirectories(Fleet fleet, Inventory inventory) {
  private static final long POLL_NANOS = 2 * Fleet.MILLI;

  /** Watches a machine that joins, until its directory has the right id. */
  void watch(SimNode machine) {
    inventory.unconfirmed.add(machine);
    poll(machine, new HashSet<>());
  }

  private void poll(SimNode machine, Set<GroupIdentity> credible) {
    credible.addAll(groupsWithLeader(machine));
    GroupIdentity id = machine.isUp() ? Replicas.status(machine).identity() : GroupIdentity.UNKNOWN;
    if (id.equals(inventory.groupId) || !inventory.members.containsValue(machine)) {
      inventory.unconfirmed.remove(machine);
      return;
    }
    if (id.isKnown()) {
      fleet.stop(machine);
      startOver(machine, id, credible);
      fleet.start(machine);
    }
    fleet.world().after(POLL_NANOS, () -> poll(machine, credible));
  }

  /** Returns true if a prepared replacement has the right id. Otherwise it is empty afterwards. */
  boolean confirm(SimNode machine) {
    GroupIdentity id = Replicas.stored(machine).identity();
    if (!id.equals(inventory.groupId)) {
      startOver(machine, id, groupsWithLeader(machine));
    }
    return id.equals(inventory.groupId);
  }

  private void startOver(SimNode machine, GroupIdentity taken, Set<GroupIdentity> credible) {
    ConfigFile file = fleet.file(machine);
    if (file.groupId().isKnown() || !credible.contains(taken)) {
      fleet.world().fail(machine + " has taken the id of another group: " + taken);
    }
    fleet.world().coverage().hit("operator.new directory trusts another group");
    machine.trace("is emptied, because it has taken the id of another group");
    machine.disk().putBack(new SimDisk().copy());
    fleet.setFile(machine, file.withGroupId(inventory.groupId));
  }

  private Set<GroupIdentity> groupsWithLeader(SimNode machine) {
    return fleet.file(machine).members().values().stream()
        .map(machine.location()::reach)
        .filter(Objects::nonNull)
        .map(peer -> Replicas.status(peer).report())
        .filter(IdentityReport::hasLeader)
        .map(report -> report.history().id())
        .collect(toSet());
  }
}
