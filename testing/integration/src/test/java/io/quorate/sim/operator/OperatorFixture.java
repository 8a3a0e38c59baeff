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
import io.quorate.sim.world.World;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;

/** A cluster on which a test takes the operator's steps. A step throws if a check fails. */
abstract class OperatorFixture extends Operator {
  OperatorFixture() {
    this(1, 1);
  }

  OperatorFixture(long seed, int codeVersion) {
    super(newCluster(seed, codeVersion), "test", 0, new LoadProfile());
  }

  private static SimCluster newCluster(long seed, int codeVersion) {
    var cluster = new AtomicReference<SimCluster>();
    cluster.set(
        new SimCluster(
            new World(seed, 1_000_000, new TraceLog(false)),
            ClusterOptions.calm(0),
            Backends.simulated("raft"),
            machine ->
                new WriteList(cluster.get(), machine, new LoadProfile(), false, codeVersion)));
    return cluster.get();
  }

  @AfterEach
  void stopThreads() {
    fleet.close();
  }

  SimNode create(String backend) {
    inventory.selectBackend(backend);
    provisionGroup(List.of(NodeId.of("n1")), _ -> "a");
    startAll();
    return member("n1");
  }

  /** Creates n1 and adds n2 and n3. Returns the member of the given name. */
  SimNode createThree(String backend, String name) {
    create(backend);
    addTwo();
    return member(name);
  }

  /** Adds n2 at the address b, and n3 at c. */
  List<SimNode> addTwo() {
    return List.of(add("n2", "b"), add("n3", "c"));
  }

  SimNode member(String name) {
    return inventory.members.get(NodeId.of(name));
  }

  SimNode joining(String name, String address) {
    return joining(NodeId.of(name), address);
  }

  SimNode add(String name, String address) {
    SimNode machine = joining(name, address);
    admin.add(machine, false);
    return machine;
  }

  /** Stops a member, and keeps the operator from starting it. */
  void keepStopped(SimNode member) {
    fleet.stop(member);
    inventory.inTransit = member;
  }

  void switchBackend(String backend, List<SimNode> checked) {
    admin.switchBackend(fleet.backends().newDefaultSpec(backend), checked);
  }

  /** Returns a stopped replacement of a member, on which {@code recover --lost-disk} has run. */
  SimNode prepareReplacement(SimNode lost) {
    SimNode machine = replaceDisk(lost);
    damage.recoverLostDisk(machine);
    return machine;
  }

  SimNode loseDisk(SimNode old) {
    fleet.stop(old);
    SimNode machine = prepareReplacement(old);
    fleet.start(machine);
    admin.awaitCaughtUp(List.of(machine));
    return machine;
  }

  void force(SimNode survivor) throws Backend.CannotRecover {
    members().forEach(fleet::stop);
    forceMembers(survivor, RecoveryTools.wallSecond(survivor));
    startAll();
  }

  SimNode substitute(SimNode member) {
    return substitute(member, inventory.currentFile());
  }

  /** Restores a backup as a new history with one member. */
  SimNode restoreAlone(RecoveryTools.Backup backup, String name, String address) throws Exception {
    tools.restore(backup, provisionGroup(List.of(NodeId.of(name)), _ -> address));
    startAll();
    return member(name);
  }
}
