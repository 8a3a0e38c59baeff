// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import static io.quorate.sim.operator.Replicas.address;

import io.quorate.api.NodeId;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.port.Backend;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.workload.LoadProfile;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;

/**
 * An operator with a fleet of machines, and the steps that its procedures share. {@link
 * RandomOperator} combines them at random, and tests take them in a fixed order.
 */
class Operator {
  final World world;
  final Fleet fleet;
  final Inventory inventory;
  final HistoryChecker checker;
  final AdminClient admin;
  final RecoveryTools tools;
  final DiskDamage damage;
  SimRandom random;

  /** Takes over a cluster without machines. */
  Operator(SimCluster cluster, String stream, long faultsEndNanos, LoadProfile profile) {
    world = cluster.world();
    random = world.random(stream);
    fleet = new Fleet(cluster);
    inventory = new Inventory(fleet.backends(), cluster.protocol());
    checker = new HistoryChecker(fleet, inventory, faultsEndNanos, profile);
    admin = new AdminClient(fleet, inventory, checker, random);
    tools = new RecoveryTools(fleet, random);
    damage = new DiskDamage(fleet, inventory, tools);
    cluster.setOperator(damage);
  }

  final List<SimNode> members() {
    return inventory.intact();
  }

  /** Begins a history with stopped machines, whose files list each other. */
  final List<SimNode> provisionGroup(Collection<NodeId> names, Function<NodeId, String> addresses) {

    inventory.beginHistory();
    names.forEach(name -> provision(name, addresses.apply(name)));
    updateFiles();
    return members();
  }

  /** Returns a stopped member with an empty disk. */
  final SimNode provision(NodeId name, String address) {
    SimNode machine = fleet.provision(name, address, inventory.currentFile());
    inventory.members.put(name, machine);
    return machine;
  }

  /** Returns a stopped machine with an empty disk, which takes the place of a member. */
  final SimNode replaceDisk(SimNode lost) {
    return provision(lost.id(), address(lost));
  }

  /** Returns a stopped machine with an empty disk, which stands in until the member returns. */
  final SimNode substitute(SimNode member, ConfigFile file) {
    SimNode empty = fleet.provision(member.id(), address(member), file);
    inventory.substitutes.put(empty.id(), empty);
    return empty;
  }

  /** Returns a stopped machine that will start with {@code --join}. */
  final SimNode joining(NodeId name, String address) {
    return fleet.provision(name, address, inventory.currentFile().joining(name, address));
  }

  final void updateFiles() {
    members().forEach(member -> fleet.setFile(member, inventory.currentFile()));
  }

  /** Runs {@code init} with a chosen group id, so that a majority can start the group. */
  final void initialize() {
    inventory.groupId = GroupIdentity.of(random.nextLong());
    for (SimNode member : members()) {
      fleet.setFile(member, inventory.currentFile().withGroupId(inventory.groupId));
      tools.initialize(member);
    }
  }

  /** Starts all members, and waits until they have caught up. */
  final void startAll() {
    members().forEach(fleet::start);
    admin.awaitCaughtUp(members());
  }

  /** Runs {@code recover --force-members} on a stopped machine, which is then the only member. */
  final void forceMembers(SimNode survivor, long second) throws Backend.CannotRecover {
    tools.forceMembers(survivor, inventory.backend, second);
    inventory.beginHistory();
    inventory.members.put(survivor.id(), survivor);
  }
}
