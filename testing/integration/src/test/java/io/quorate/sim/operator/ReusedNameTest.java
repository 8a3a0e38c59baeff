// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.group.ChangeRequest;
import io.quorate.core.group.MemberChange;
import io.quorate.core.port.Backend;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.StopReason;
import io.quorate.sim.trace.TraceLog;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Scripts the failures that the random operator has found. A step throws if a check fails. */
final class ReusedNameTest {
  private final DataCenter site = new DataCenter(new World(1, 1_000_000, new TraceLog(false)));
  private final SimRandom random = site.world().random("test");
  private final Inventory inventory = new Inventory(site.newSpec("raft"));
  private final AdminClient admin =
      new AdminClient(site, inventory, new HistoryChecker(site, inventory), random);

  @Test
  void rebuiltMemberDoesNotLeadFromTheSnapshotOfItsPredecessor() {
    Machine first = create("paxos");
    var unused = admin.backUp(first);
    add("n2", "b");
    admin.remove(first);
    Machine rebuilt = joining("n1", "a");
    inventory.members.put(rebuilt.name(), rebuilt);
    rebuilt.start();
    var add = new ChangeRequest(new MemberChange.Add(rebuilt.name(), "a", false), null, true);
    inventory
        .voters()
        .getLast()
        .gateway()
        .admin(new AdminCommand.ChangeMembers(add), new ResultSink(result -> {}), 0);
    World world = site.world();
    assertThat(
            world.runUntil(
                () -> !rebuilt.snapshots().list().isEmpty(), world.now() + 5 * DataCenter.SECOND))
        .isTrue();

    rebuilt.setPartitioned(true);

    assertThat(
            world.runUntil(() -> rebuilt.hasRole(Role.LEADER), world.now() + 5 * DataCenter.SECOND))
        .as("leads alone")
        .isFalse();
    admin.awaitCaughtUp(inventory.intact());
  }

  @ParameterizedTest
  @CsvSource({"raft, paxos, false", "paxos, vsr, true", "s3, raft, false", "s3, raft, true"})
  void wipedOnlyVoterDoesNotLeadFromTheSnapshotOfALearner(
      String from, String to, boolean crashesAfterDownload) {
    Machine original = create(from);
    admin.switchBackend(site.newSpec(to), inventory.intact());
    admin.add(joining("n2", "b"), true);
    admin.awaitCaughtUp(inventory.intact());
    original.crash();
    Machine empty = site.provision(original.name(), "a", inventory.currentFile());
    inventory.substitutes.put(empty.name(), empty);
    empty.start();

    World world = site.world();
    if (crashesAfterDownload) {
      world.runUntil(
          () -> !empty.snapshots().list().isEmpty(), world.now() + 5 * DataCenter.SECOND);
      empty.crash();
      empty.start();
    }
    assertThat(
            world.runUntil(() -> empty.hasRole(Role.LEADER), world.now() + 5 * DataCenter.SECOND))
        .as("leads alone")
        .isFalse();
    assertThat(empty.gateway().report().health()).contains("empty or outdated");

    empty.crash();
    inventory.substitutes.clear();
    admin.awaitCaughtUp(inventory.intact());
  }

  @Test
  void twoWipedVotersFormNoQuorumFromEachOthersSnapshots() {
    create("s3");
    add("n2", "b");
    admin.switchBackend(site.newSpec("raft"), inventory.intact());
    admin.awaitCaughtUp(inventory.intact());
    for (Machine original : inventory.intact()) {
      original.crash();
      Machine empty = site.provision(original.name(), original.address(), inventory.currentFile());
      inventory.substitutes.put(empty.name(), empty);
      empty.start();
      admin.sleep(3 * DataCenter.SECOND);
    }

    assertThat(inventory.substitutes.values())
        .allMatch(empty -> empty.generation() == 1 && !empty.hasRole(Role.LEADER));
  }

  @Test
  void oldMachineStopsAlthoughItsNameIsConnected() {
    Machine old = create("raft");
    add("n2", "b");
    add("n3", "c");
    old.crash();
    admin.remove(old);
    add("n1", "e");
    admin.sleep(DataCenter.SECOND);
    old.start();

    admin.sleep(2 * DataCenter.SECOND);

    assertThat(old.stopReason()).as("the old machine keeps running").contains("outdated");
    admin.awaitCaughtUp(inventory.intact());
  }

  @Test
  void emptyDirectoryIgnoresTheSwitchOfASupersededHistory() throws Exception {
    Machine old = create("raft");
    RecoveryTools.Backup backup = admin.backUp(old);
    admin.switchBackend(site.newSpec("vsr"), inventory.intact());
    inventory.beginHistory();
    Machine restored = joining("n2", "b");
    inventory.members.put(restored.name(), restored);
    restored.setFile(inventory.currentFile());
    new RecoveryTools(site, random).restore(backup, List.of(restored));
    restored.start();
    admin.awaitCaughtUp(List.of(restored));

    Machine empty = joining("n3", "c");
    ConfigFile listsBoth = empty.file().joining(old.name(), old.address());

    assertThat(new MachineProbe(site, empty, old.file()).latestSwitch()).isNotNull();
    assertThat(new MachineProbe(site, empty, listsBoth).latestSwitch()).isNull();
  }

  @Test
  void replicaThatMissedAMoveToAnotherBucketRejoinsWithTheNewFile() {
    Machine first = create("s3");
    Machine absent = add("n2", "b");
    absent.crash();
    admin.switchBackend(site.newSpec("s3"), List.of(first));

    absent.setFile(inventory.currentFile());
    absent.start();

    admin.awaitCaughtUp(inventory.intact());
    assertThat(absent.generation()).isEqualTo(1);
  }

  @Test
  void viewChangeCountsRebuiltMember() throws Backend.CannotRecover {
    admin.remove(rebuildAfterLostDisk());

    admin.awaitCaughtUp(inventory.intact());
  }

  @Test
  void recoveryCountsRebuiltMember() throws Backend.CannotRecover {
    assertThat(loseDisk(rebuildAfterLostDisk()).hasRole(Role.RECOVERING)).isFalse();
  }

  @Test
  void twoS3ReplicasWithOneNameDoNotKeepDeposingEachOther() {
    Machine first = create("s3");
    joining("n1", "b").start();

    admin.sleep(10 * DataCenter.SECOND);

    assertThat(first.gateway().report().epoch()).isLessThan(15);
    admin.awaitCaughtUp(List.of());
  }

  @Test
  void switchDoesNotWaitForAFormerMemberWhoseAddressWasReused() {
    Machine first = create("raft");
    add("n2", "b");
    admin.remove(first);
    add("n3", "a");

    admin.switchBackend(site.newSpec("s3"), inventory.intact());

    assertThat(inventory.backend.name()).isEqualTo("s3");
  }

  @Test
  void secondGroupStopsAndTheOriginalDiskRejoins() {
    Machine original = create("raft");
    add("n2", "b");
    add("n3", "c");
    Machine empty = site.provision(original.name(), "a", original.file());
    inventory.substitutes.put(empty.name(), empty);
    empty.setPartitioned(true);
    empty.start();
    admin.sleep(2 * DataCenter.SECOND);
    empty.setPartitioned(false);
    assertStops(empty, StopReason.DUPLICATE_GROUP);

    inventory.substitutes.clear();
    original.start();
    admin.awaitCaughtUp(inventory.intact());
  }

  @Test
  void supersededMemberJoinsWithAnEmptyDirectory() throws Backend.CannotRecover {
    Machine survivor = create("raft");
    Machine old = add("n2", "b");
    inventory.intact().forEach(Machine::crash);
    new RecoveryTools(site, random).forceMembers(survivor, inventory.backend);
    inventory.beginHistory();
    inventory.members.put(survivor.name(), survivor);
    survivor.start();
    admin.awaitCaughtUp(inventory.intact());
    old.start();
    assertStops(old, StopReason.SUPERSEDED);

    add("n2", "b");
  }

  @Test
  void memberThatMissedASwitchRejoinsWhenItReachesAPeer() {
    List<Machine> others = List.of(create("s3"), add("n2", "b"));
    Machine late = add("n3", "c");
    late.crash();
    admin.switchBackend(site.newSpec("raft"), others);
    admin.sleep(5 * DataCenter.SECOND);
    late.setPartitioned(true);
    late.start();
    assertStops(late, StopReason.SWITCH_MISSED);

    late.setPartitioned(false);
    admin.awaitCaughtUp(inventory.intact());
    assertThat(late.gateway().report().protocol().details()).doesNotContainKey(StopReason.DETAIL);
  }

  private void assertStops(Machine machine, StopReason reason) {
    admin.sleep(2 * DataCenter.SECOND);
    assertThat(machine.gateway().report().protocol().details())
        .containsEntry(StopReason.DETAIL, reason.label());
  }

  /** Recovers and then rebuilds n3 in a VSR group of three. Returns n2. */
  private Machine rebuildAfterLostDisk() throws Backend.CannotRecover {
    create("vsr");
    Machine second = add("n2", "b");
    admin.remove(loseDisk(add("n3", "c")));
    add("n3", "c");
    return second;
  }

  private Machine create(String backend) {
    inventory.backend = site.newSpec(backend);
    inventory.beginHistory();
    Machine first = joining("n1", "a");
    inventory.members.put(first.name(), first);
    first.setFile(inventory.currentFile());
    first.start();
    admin.awaitCaughtUp(List.of(first));
    return first;
  }

  private Machine joining(String name, String address) {
    return site.provision(
        NodeId.of(name), address, inventory.currentFile().joining(NodeId.of(name), address));
  }

  private Machine add(String name, String address) {
    Machine machine = joining(name, address);
    admin.add(machine, false);
    return machine;
  }

  private Machine loseDisk(Machine old) throws Backend.CannotRecover {
    old.crash();
    Machine machine = site.provision(old.name(), old.address(), inventory.currentFile());
    inventory.members.put(machine.name(), machine);
    new RecoveryTools(site, random).recoverLostDisk(machine, 0);
    machine.start();
    admin.awaitCaughtUp(List.of(machine));
    return machine;
  }
}
