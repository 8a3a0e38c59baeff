// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import static io.quorate.sim.operator.Replicas.address;

import io.quorate.api.NodeId;
import io.quorate.core.port.Backend;
import io.quorate.sim.Backends;
import io.quorate.sim.cluster.ClusterOptions;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.trace.TraceLog;
import io.quorate.sim.workload.LoadProfile;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import java.util.List;
import org.junit.jupiter.api.AfterEach;

/** A cluster on which a test takes the operator's steps. A step throws if a check fails. */
abstract class OperatorFixture {
  final Fleet fleet;
  final SimRandom random;
  final Inventory inventory;
  final AdminClient admin;
  final DiskDamage damage;

  OperatorFixture() {
    this(1);
  }

  OperatorFixture(long seed) {
    fleet =
        new Fleet(
            new SimCluster(
                new World(seed, 1_000_000, new TraceLog(false)),
                ClusterOptions.calm(0),
                Backends.simulated("raft"),
                this::newStateMachine));
    random = fleet.world().random("test");
    inventory = new Inventory(fleet.backends().newDefaultSpec("raft"));
    admin =
        new AdminClient(
            fleet, inventory, new HistoryChecker(fleet, inventory, 0, new LoadProfile()), random);
    damage = new DiskDamage(fleet, inventory, new RecoveryTools(fleet, random));
    fleet.provisioner().setOperator(damage);
  }

  WriteList newStateMachine(NodeId machine) {
    return new WriteList(fleet.cluster(), machine, new LoadProfile(), false, 1);
  }

  @AfterEach
  void stopThreads() {
    fleet.close();
  }

  SimNode create(String backend) {
    inventory.backend = fleet.backends().newDefaultSpec(backend);
    SimNode first = provisionAlone("n1", "a");
    fleet.start(first);
    admin.awaitCaughtUp(List.of(first));
    return first;
  }

  SimNode joining(String name, String address) {
    return fleet.provision(
        NodeId.of(name), address, inventory.currentFile().joining(NodeId.of(name), address));
  }

  SimNode add(String name, String address) {
    SimNode machine = joining(name, address);
    admin.add(machine, false);
    return machine;
  }

  SimNode loseDisk(SimNode old) {
    fleet.stop(old);
    SimNode machine = replaceDisk(old);
    damage.recoverLostDisk(machine);
    fleet.start(machine);
    admin.awaitCaughtUp(List.of(machine));
    return machine;
  }

  void force(SimNode survivor) throws Backend.CannotRecover {
    inventory.intact().forEach(fleet::stop);
    new RecoveryTools(fleet, random).forceMembers(survivor, inventory.backend);
    inventory.beginHistory();
    inventory.members.put(survivor.id(), survivor);
    fleet.start(survivor);
    admin.awaitCaughtUp(inventory.intact());
  }

  /** Returns a stopped machine with an empty disk, which takes the place of a member. */
  SimNode replaceDisk(SimNode lost) {
    SimNode empty = fleet.provision(lost.id(), address(lost), inventory.currentFile());
    inventory.members.put(empty.id(), empty);
    return empty;
  }

  /** Returns a stopped machine with an empty disk, which stands in until the member returns. */
  SimNode substitute(SimNode member) {
    SimNode empty = fleet.provision(member.id(), address(member), inventory.currentFile());
    inventory.substitutes.put(empty.id(), empty);
    return empty;
  }

  /** Restores a backup as a new history with one member. */
  SimNode restoreAlone(RecoveryTools.Backup backup, String name, String address) throws Exception {
    SimNode restored = provisionAlone(name, address);
    new RecoveryTools(fleet, random).restore(backup, List.of(restored));
    fleet.start(restored);
    admin.awaitCaughtUp(List.of(restored));
    return restored;
  }

  private SimNode provisionAlone(String name, String address) {
    inventory.beginHistory();
    SimNode only = joining(name, address);
    inventory.members.put(only.id(), only);
    fleet.setFile(only, inventory.currentFile());
    return only;
  }
}
