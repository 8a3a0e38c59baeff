// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.group.ChangeRequest;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.MemberChange;
import io.quorate.core.port.Backend;
import io.quorate.core.port.ReplyUtils;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.StopReason;
import io.quorate.sim.cluster.SimAddresses;
import io.quorate.sim.cluster.SimMachines;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.disk.SimDisk;
import io.quorate.sim.net.PeerConnections;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The wrong machine reaches a replica that does not know the right holder of its name yet. */
final class WrongHolderTest extends OperatorFixture {
  private final List<PeerConnections.Connected> connections = new ArrayList<>();

  WrongHolderTest() {
    world.subscribe((kind, at, what) -> {
      if (what instanceof PeerConnections.Connected made) {
        connections.add(made);
      }
    });
  }

  @Test
  void laggingReplicaDropsTheOldMachineWhenItCatchesUp() {
    SimNode old = createThree("vsr", "n3");
    SimNode lagging = joining("n4", "d");
    admin.add(lagging, true);
    fleet.stop(old);
    fleet.stop(lagging);
    admin.remove(old);
    SimNode successor = add("n3", "e");

    connections.clear();
    startApart(old, lagging);
    assertThat(haveConnected(old, lagging)).isTrue();
    fleet.setPartitioned(lagging, false);
    fleet.cluster().network().link(old.toString(), lagging.toString()).repair();
    fleet.cluster().network().link(lagging.toString(), old.toString()).repair();
    admin.sleep(2 * Fleet.SECOND);

    assertThat(haveConnected(successor, lagging)).as("the successor is locked out").isTrue();
    admin.awaitCaughtUp(members());
  }

  @Test
  void removedMachineDoesNotKeepItsSuccessorFromAReplacement() {
    SimNode first = create("vsr");
    SimNode old = add("n2", "b");
    SimNode lost = add("n3", "c");
    fleet.stop(old);
    admin.remove(old);
    SimNode successor = add("n2", "d");
    SimNode recovering = prepareReplacement(lost);
    List.of(first, successor, lost).forEach(fleet::stop);
    fleet.start(old);
    fleet.start(recovering);
    run(Fleet.SECOND);

    fleet.start(successor);
    run(2 * Fleet.SECOND);

    admin.awaitCaughtUp(members());
    assertThat(haveConnected(old, recovering)).as("the removed machine is admitted").isFalse();
  }

  @Test
  void recoveringReplicaRejectsALeftoverJoiningDirectory() {
    SimNode lost = createThree("raft", "n3");
    SimNode leftover = joining("n2", "e");
    SimNode recovering = prepareReplacement(lost);

    startApart(leftover, recovering);

    assertThat(Replicas.hasRole(recovering, Role.RECOVERING)).isTrue();
    assertThat(leftover.location().reach("c")).isSameAs(recovering);
    assertThat(haveConnected(leftover, recovering)).as("the leftover is admitted").isFalse();
    admin.awaitCaughtUp(members());
  }

  @Test
  void memberThatGetsThePreviousIpAddressOfAnotherKeepsRunning() {
    SimNode caller = create("raft");
    SimNode previous = add("n2", "b");
    SimNode next = add("n3", "c");
    SimAddresses addresses = fleet.cluster().addresses();
    fleet.stop(previous);
    fleet.stop(next);
    addresses.publish("c", addresses.publishedIp("b"), 2 * Fleet.SECOND);
    addresses.publish("b", addresses.newIp(), 2 * Fleet.SECOND);
    fleet.start(next);
    admin.sleep(Fleet.SECOND);

    assertThat(caller.location().reach("b")).isSameAs(next);
    assertThat(next.haltReason()).isNull();
    admin.awaitCaughtUp(members());
  }

  /** {@link HistoryChecker} cannot demand the opposite of a superseded group in this position. */
  @Test
  void restoredTestSystemAtThePreviousIpAddressOfARunningMemberStopsNothing() throws Exception {
    SimNode first = create("raft");
    SimNode moved = add("n2", "b");
    add("n3", "c");
    var file =
        new ConfigFile(new TreeMap<>(Map.of(moved.id(), "test")), false, inventory.backend, 0);
    SimNode test = fleet.provision(moved.id(), "test", file);
    tools.restore(admin.backUp(first), List.of(test));
    SimAddresses addresses = fleet.cluster().addresses();
    fleet.stop(moved);
    addresses.publish("test", addresses.publishedIp("b"), 0);
    addresses.publish("b", addresses.newIp(), 10 * Fleet.SECOND);
    fleet.start(moved);
    run(Fleet.SECOND);

    checker.stayQuietUntil(Long.MAX_VALUE); // It would write to the test system too.
    fleet.start(test);
    run(5 * Fleet.SECOND);

    assertThat(first.location().reach("b")).isSameAs(test);
    assertThat(test.membership().history().ancestors()).contains(first.membership().identity());
    fleet.stop(test);
    admin.awaitCaughtUp(members());
  }

  @Test
  void recoveringReplicaRejectsTheLeaderOfAnOldHistoryThatCallsIt() throws Backend.CannotRecover {
    SimNode lost = create("raft");
    List<SimNode> old = List.of(add("n2", "d"), add("n3", "e"));
    force(lost);
    addTwo();
    SimNode recovering = prepareReplacement(lost);

    startApart(recovering, old.getFirst(), old.getLast());
    run(5 * Fleet.SECOND);

    assertThat(old).allMatch(SimNode::isAside);
    assertThat(old).as("joins the old history").noneMatch(each -> haveConnected(each, recovering));
    admin.awaitCaughtUp(members());
  }

  @Test
  void oneCurrentMemberInAnOutdatedFileConfirmsTheHistory() {
    SimNode lost = create("raft");
    add("n2", "b");
    SimNode replaced = add("n3", "c");
    SimNode recovering = prepareReplacement(lost);
    inventory.members.put(lost.id(), lost);
    add("n4", "d");
    admin.remove(replaced);
    fleet.stop(replaced);
    inventory.members.put(lost.id(), recovering);

    fleet.start(recovering);

    assertThatCode(() -> admin.awaitCaughtUp(members())).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos"})
  void recoveryWithoutARunningMemberInItsFileFollowsTheLeader(String backend) {
    SimNode recovering = prepareAndReplaceTheOthers(create(backend));

    fleet.start(recovering);

    assertThatCode(() -> admin.awaitCaughtUp(members())).doesNotThrowAnyException();
  }

  /** Returns a prepared directory whose file lists only n2 and n3, which n4 and n5 replace. */
  private SimNode prepareAndReplaceTheOthers(SimNode lost) {
    List<SimNode> replaced = addTwo();
    SimNode recovering = prepareReplacement(lost);
    inventory.members.put(lost.id(), lost);
    add("n4", "d");
    add("n5", "e");
    replaced.forEach(admin::remove);
    replaced.forEach(fleet::stop);
    fleet.stop(lost);
    inventory.members.put(lost.id(), recovering);
    return recovering;
  }

  @Test
  void replacementFindsTheMembersThatWereAddedAfterASwitch() {
    SimNode lost = create("raft");
    switchBackend("paxos", members());
    addTwo();

    assertThatCode(() -> loseDisk(lost)).doesNotThrowAnyException();
  }

  @Test
  void recoveryIgnoresTheSwitchOfAnOldMachineWithoutALeader() throws Exception {
    SimNode first = create("raft");
    SimNode old = add("n2", "b");
    add("n3", "c");
    RecoveryTools.Backup backup = admin.backUp(first);
    switchBackend("vsr", members());
    members().forEach(fleet::stop);
    inventory.selectBackend("raft");
    SimNode restored = restoreAlone(backup, "n1", "a");
    addTwo();
    members().forEach(fleet::stop);
    fleet.start(old);
    run(Fleet.SECOND);
    SimNode recovering = replaceDisk(restored);

    damage.recoverLostDisk(recovering);
    List.of(old, recovering).forEach(fleet::start);
    run(20 * Fleet.SECOND);

    assertThat(Replicas.generation(recovering)).as("follows the old switch").isZero();
    admin.awaitCaughtUp(members());
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos"})
  void recoveringReplicaFollowsASwitchThatOneMemberInItsFileReports(String backend) {
    SimNode lost = create("raft");
    add("n2", "b");
    SimNode replaced = add("n3", "c");
    SimNode recovering = fleet.provision(lost.id(), "a", inventory.currentFile());
    add("n4", "d");
    admin.remove(replaced);
    fleet.stop(replaced);
    switchBackend(backend, members());
    fleet.stop(lost);
    inventory.members.put(lost.id(), recovering);

    damage.recoverLostDisk(recovering);
    fleet.start(recovering);

    assertThatCode(() -> admin.awaitCaughtUp(members())).doesNotThrowAnyException();
  }

  @Test
  void replacementRejectsAnOldMajorityAtItsConfiguredAddresses() throws Backend.CannotRecover {
    SimNode lost = create("raft");
    List<SimNode> old = addTwo();
    force(lost);
    addTwo();
    SimNode recovering = prepareReplacement(lost);

    startApart(recovering, old.getFirst(), old.getLast());
    run(5 * Fleet.SECOND);

    assertThat(old).as("joins the old history").noneMatch(each -> haveConnected(each, recovering));
    admin.awaitCaughtUp(members());
  }

  @Test
  void oldMachinesWithoutAQuorumDoNotConfirmTheHistory() throws Backend.CannotRecover {
    SimNode lost = create("raft");
    List<SimNode> old = addTwo();
    add("n4", "d");

    recoverAmong(lost, old);
  }

  @Test
  void oldMajorityDoesNotMisleadAFileWithGroupId() throws Backend.CannotRecover {
    SimNode lost = create("raft");
    List<SimNode> old = addTwo();
    inventory.writesGroupId = true;

    recoverAmong(lost, old);
  }

  @Test
  void oldCopyOfADirectoryStops() {
    SimNode original = createThree("raft", "n3");
    fleet.stop(original);
    SimDisk.Copy copy = original.disk().copy();
    fleet.start(original);
    admin.awaitCaughtUp(members());
    SimNode outdated = fleet.provision(original.id(), "c", fleet.file(original));
    outdated.disk().putBack(copy);

    fleet.start(outdated);
    run(2 * Fleet.SECOND);

    assertThat(outdated.isAside()).as("the old copy stops").isTrue();
    admin.awaitCaughtUp(members());
  }

  @Test
  void emptyDirectoryWithJoinDoesNotGetTheNameOfAVoter() {
    SimNode original = createThree("raft", "n3");
    SimNode empty = substitute(original);
    fleet.setFile(empty, fleet.file(original));

    fleet.start(empty);
    run(5 * Fleet.SECOND);

    assertThat(empty.membership().waitReason()).contains("the name is in use");
  }

  @Test
  void emptyDirectoryWithoutJoinStops() {
    create("raft");
    add("n2", "b");
    SimNode empty = substitute(add("n3", "c"));

    fleet.start(empty);
    run(5 * Fleet.SECOND);

    assertThat(Replicas.report(empty).stopReason())
        .as("the stop reason of the empty directory")
        .contains(StopReason.DATA_LOST);
  }

  @Test
  void memberThatMissedAnAdditionFormsAQuorumWithTheNewMember() {
    SimNode first = create("raft");
    SimNode lagging = add("n2", "b");
    SimNode replaced = add("n3", "c");
    keepStopped(lagging);
    SimNode added = add("n4", "d");
    admin.remove(replaced);
    admin.awaitCaughtUp(List.of(first, added));
    List.of(first, replaced).forEach(fleet::stop);

    fleet.start(lagging);
    run(10 * Fleet.SECOND);

    assertThat(List.of(lagging, added)).as("a leader").anyMatch(SimNode::isLeader);
  }

  @Test
  void newMemberWithAnIncompleteLogAvoidsAPeerThatMissedItsAddition() {
    SimNode lagging = createThree("raft", "n3");
    SimNode predecessor = add("n4", "d");
    keepStopped(lagging);
    admin.remove(predecessor);
    SimNode added = joining("n4", "d");
    fleet.start(added);
    var change = new ChangeRequest(new MemberChange.Add(added.id(), "d", false), null, true);
    AdminClient.send(admin.leaders().getFirst(), new AdminCommand.ChangeMembers(change));
    long deadlineNanos = world.now() + 5 * Fleet.SECOND;
    BooleanSupplier isRecorded =
        () -> Replicas.status(added).report().roster().holderOf(added.id()) != 0;
    assertThat(world.runUntil(isRecorded, deadlineNanos)).isTrue();

    startApart(added, lagging);
    run(2 * Fleet.SECOND);

    assertThat(haveConnected(added, lagging)).as("counts as its predecessor").isFalse();
  }

  /** Recovers a disk of a new history while old machines hold the addresses of both peers. */
  private void recoverAmong(SimNode lost, List<SimNode> old) throws Backend.CannotRecover {
    force(lost);
    addTwo();
    fleet.stop(lost);
    SimNode recovering = replaceDisk(lost);
    members().forEach(fleet::stop);
    old.forEach(fleet::start);
    run(Fleet.SECOND);

    damage.recoverLostDisk(recovering);
    fleet.start(recovering);
    run(5 * Fleet.SECOND);

    assertThat(recovering.isUp()).as("the recovery has found a group").isFalse();
    admin.awaitCaughtUp(members());
  }

  @Test
  void survivorWhoseMembersFileIsAheadOfItsLogForgetsItsPeers() throws Backend.CannotRecover {
    SimNode survivor = createThree("raft", "n3");
    survivor.disk().stallUntil(world.now() + 10 * Fleet.SECOND);
    admin.sleep(Fleet.SECOND);
    admin.add(joining("n4", "d"), true);
    assertThat(survivor.membership().configurationSlot())
        .isGreaterThan(survivor.disk().lastSlot() + 1);

    force(survivor);

    assertThatCode(() -> add("n2", "b")).doesNotThrowAnyException();
  }

  @Test
  void leftoverThatTheLeaderRejectsDoesNotCountItselfAsAdmitted() {
    SimNode leader = create("raft");
    SimNode leftover = joining("n2", "e");
    var change = new ChangeRequest(new MemberChange.Add(leftover.id(), "b", true), null, true);
    SimMachines.runtimeOf(leader)
        .gateway()
        .admin(new AdminCommand.ChangeMembers(change), ReplyUtils.onReply(succeeded -> {}), 0);
    SimMachines.runtimeOf(leader).gateway().flush();
    run(Fleet.SECOND);
    assertThat(leader.membership().configuration().has(leftover.id())).isTrue();

    fleet.start(leftover);
    run(Fleet.SECOND);

    assertThat(leftover.membership().isMember()).as("the leftover is a member").isFalse();
  }

  @Test
  void formerS3MemberIsNotDialed() {
    create("s3");
    SimNode former = add("n2", "b");
    SimNode last = add("n3", "c");

    admin.remove(former);
    admin.sleep(5 * Fleet.SECOND);

    assertThat(last.location().known().values()).containsExactly("a", "c");
  }

  @Test
  void initialVsrMemberThatIsStartedWithJoinCausesNoMessageStorm() {
    inventory.selectBackend("vsr");
    inventory.beginHistory();
    for (String name : List.of("n1", "n2", "n3")) {
      inventory.members.put(NodeId.of(name), joining(name, name));
    }
    for (SimNode member : members().subList(0, 2)) {
      fleet.setFile(member, inventory.currentFile().withGroupId(GroupIdentity.of(1)));
      tools.initialize(member);
    }
    members().forEach(fleet::start);

    assertThat(world.runUntil(() -> fleet.cluster().network().sent() > 2_000, 3 * Fleet.SECOND))
        .as("message storm")
        .isFalse();
    assertThat(fleet.cluster().leader()).isNotNull();
  }

  private void startApart(SimNode... machines) {
    for (SimNode machine : machines) {
      fleet.setPartitioned(machine, true);
      fleet.start(machine);
    }
    run(Fleet.SECOND);
  }

  private void run(long nanos) {
    assertThatCode(() -> admin.sleep(nanos)).doesNotThrowAnyException();
  }

  private boolean haveConnected(SimNode one, SimNode other) {
    return connections.contains(new PeerConnections.Connected(one.machine(), other.machine()))
        || connections.contains(new PeerConnections.Connected(other.machine(), one.machine()));
  }
}
