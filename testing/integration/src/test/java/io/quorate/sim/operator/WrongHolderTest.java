// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.group.ChangeRequest;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.Member;
import io.quorate.core.group.MemberChange;
import io.quorate.core.group.Part;
import io.quorate.core.identity.Membership;
import io.quorate.core.port.Backend;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.core.runtime.shared.ReplyUtils;
import io.quorate.sim.cluster.NodeLocation;
import io.quorate.sim.cluster.SimAddresses;
import io.quorate.sim.cluster.SimMachines;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.disk.SimDisk;
import io.quorate.sim.net.PeerConnections;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The wrong machine reaches a replica that does not know the right holder of its name yet. */
final class WrongHolderTest extends OperatorFixture {
  private final List<PeerConnections.Connected> connections = new ArrayList<>();

  WrongHolderTest() {
    fleet
        .world()
        .subscribe((kind, at, what) -> {
          if (what instanceof PeerConnections.Connected made) {
            connections.add(made);
          }
        });
  }

  @Test
  void laggingReplicaDropsTheOldMachineWhenItCatchesUp() {
    create("vsr");
    add("n2", "b");
    SimNode old = add("n3", "c");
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
    fleet.cluster().network().link(old.toString(), lagging.toString()).mend();
    fleet.cluster().network().link(lagging.toString(), old.toString()).mend();
    admin.sleep(2 * Fleet.SECOND);

    assertThat(haveConnected(successor, lagging)).as("the successor is locked out").isTrue();
    admin.awaitCaughtUp(inventory.intact());
  }

  @Test
  void recoveringReplicaDropsARemovedMachineWhenItsSuccessorCalls() throws Backend.CannotRecover {
    SimNode first = create("vsr");
    SimNode old = add("n2", "b");
    SimNode lost = add("n3", "c");
    fleet.stop(old);
    admin.remove(old);
    SimNode successor = add("n2", "d");
    SimNode recovering = replaceDisk(lost);
    new RecoveryTools(fleet, random).recoverLostDisk(recovering, 0);
    List.of(first, successor, lost).forEach(fleet::stop);
    fleet.start(old);
    fleet.start(recovering);
    run(Fleet.SECOND);
    assertThat(haveConnected(old, recovering)).isTrue();

    fleet.start(successor);
    run(2 * Fleet.SECOND);

    assertThat(haveConnected(successor, recovering)).as("the successor is locked out").isTrue();
    admin.awaitCaughtUp(inventory.intact());
  }

  @Test
  void recoveringReplicaRejectsALeftoverJoiningDirectory() throws Backend.CannotRecover {
    create("raft");
    add("n2", "b");
    SimNode lost = add("n3", "c");
    SimNode leftover = joining("n2", "e");
    SimNode recovering = prepare(lost);

    startApart(leftover, recovering);

    assertThat(Replicas.hasRole(recovering, Role.RECOVERING)).isTrue();
    assertThat(NodeLocation.of(leftover).reach("c")).isSameAs(recovering);
    assertThat(haveConnected(leftover, recovering)).as("the leftover is admitted").isFalse();
    admin.awaitCaughtUp(inventory.intact());
  }

  @Test
  void joiningReplicaForgetsWhoHeldItsNameInAnOlderHistory() throws Exception {
    RecoveryTools.Backup backup = admin.backUp(create("raft"));
    admin.sleep(10 * Fleet.SECOND); // The old history gets to higher slots than the new one.
    add("n2", "b");
    add("n3", "c");
    SimNode joiner = joining("n3", "e");
    fleet.start(joiner);
    admin.sleep(Fleet.SECOND);
    assertThat(joiner.membership().waitReason()).contains("the name is in use");

    inventory.intact().forEach(fleet::stop);
    restoreAlone(backup, "n1", "a");

    assertThatCode(() -> admin.add(joiner, false)).doesNotThrowAnyException();

    assertThat(joiner.membership().isMember()).isTrue();
  }

  @Test
  void memberThatGetsThePreviousIpAddressOfAnotherKeepsRunning() {
    SimNode caller = create("raft");
    SimNode previous = add("n2", "b");
    SimNode next = add("n3", "c");
    SimAddresses addresses = SimAddresses.of(fleet.cluster());
    fleet.stop(previous);
    fleet.stop(next);
    addresses.publish("c", addresses.publishedIp("b"), 2 * Fleet.SECOND);
    addresses.publish("b", addresses.newIp(), 2 * Fleet.SECOND);
    fleet.start(next);
    admin.sleep(Fleet.SECOND);

    assertThat(NodeLocation.of(caller).reach("b")).isSameAs(next);
    assertThat(next.haltReason()).isNull();
    admin.awaitCaughtUp(inventory.intact());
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
    new RecoveryTools(fleet, random).restore(admin.backUp(first), List.of(test));
    SimAddresses addresses = SimAddresses.of(fleet.cluster());
    fleet.stop(moved);
    addresses.publish("test", addresses.publishedIp("b"), 0);
    addresses.publish("b", addresses.newIp(), 10 * Fleet.SECOND);
    fleet.start(moved);
    run(Fleet.SECOND);

    admin.checker().stayQuietUntil(Long.MAX_VALUE); // It would write to the test system too.
    fleet.start(test);
    run(5 * Fleet.SECOND);

    assertThat(NodeLocation.of(first).reach("b")).isSameAs(test);
    assertThat(test.membership().history().ancestors()).contains(first.membership().identity());
    fleet.stop(test);
    admin.awaitCaughtUp(inventory.intact());
  }

  /** A peer that replays the log drops a record whose slot precedes the addition. */
  @Test
  void newMemberHoldsItsNameFromTheSlotOfItsAddition() {
    fleet.cluster().settings().allowFeatureLevel(0); // Otherwise the leader soon records the slot.
    SimNode leader = create("paxos");
    SimNode voter = add("n2", "b");
    SimNode added = joining("n3", "c");

    fleet.start(added);
    AdminClient.send(
        leader,
        new AdminCommand.ChangeMembers(
            new ChangeRequest(new MemberChange.Add(added.id(), "c", true), null, true)));
    voter.disk().stallUntil(fleet.world().now() + Fleet.SECOND);
    admin.sleep(Fleet.SECOND / 2);
    assertThat(haveConnected(leader, added)).isTrue();
    assertThat(leader.membership().configuration().has(added.id())).isFalse();

    admin.sleep(2 * Fleet.SECOND);

    assertThat(added.membership().admittedDirectory(added.id()).slot())
        .as("the announced slot")
        .isEqualTo(leader.membership().configurationSlot());
  }

  @Test
  void recoveringReplicaRejectsAnUnlistedCallerOfAnOldHistory() throws Backend.CannotRecover {
    SimNode lost = create("vsr");
    SimNode old = add("n5", "e");
    force(lost);
    add("n2", "b");
    add("n3", "c");
    SimNode recovering = prepare(lost);

    startApart(recovering, old);

    assertThat(haveConnected(old, recovering)).as("joins the old history").isFalse();
    admin.awaitCaughtUp(inventory.intact());
  }

  @Test
  void recoveringReplicaRejectsTheLeaderOfAnOldHistoryThatCallsIt() throws Backend.CannotRecover {
    SimNode lost = create("raft");
    List<SimNode> old = List.of(add("n2", "d"), add("n3", "e"));
    force(lost);
    add("n2", "b");
    add("n3", "c");
    SimNode recovering = prepare(lost);

    startApart(recovering, old.getFirst(), old.getLast());
    run(5 * Fleet.SECOND);

    assertThat(old).anyMatch(SimNode::isLeader);
    assertThat(old).as("joins the old history").noneMatch(each -> haveConnected(each, recovering));
    admin.awaitCaughtUp(inventory.intact());
  }

  @Test
  void recoveringReplicaRejectsAnOldMachineAtAConfiguredAddress() throws Backend.CannotRecover {
    SimNode lost = create("paxos");
    SimNode old = add("n2", "b");
    force(lost);
    SimNode successor = add("n2", "b");
    add("n3", "c");
    SimNode recovering = prepare(lost);

    startApart(recovering, old);

    assertThat(haveConnected(old, recovering)).as("joins the old history").isFalse();
    fleet.start(successor);
    admin.awaitCaughtUp(inventory.intact());
  }

  @Test
  void currentMemberOverrulesAnOldLeaderAtAConfiguredAddress() throws Backend.CannotRecover {
    SimNode lost = create("vsr");
    List<SimNode> old = List.of(add("n2", "b"), add("n4", "d"));
    force(lost);
    SimNode successor = add("n2", "b");
    add("n3", "c");
    SimNode recovering = prepare(lost);
    fleet.stop(lost);
    old.forEach(fleet::start);
    admin.sleep(5 * Fleet.SECOND);
    assertThat(old).anyMatch(SimNode::isLeader);

    fleet.start(recovering);
    run(3 * Fleet.SECOND);

    assertThat(old).as("joins the old history").noneMatch(each -> haveConnected(each, recovering));
    fleet.start(successor);
    admin.awaitCaughtUp(inventory.intact());
  }

  @Test
  void oneCurrentMemberInAnOutdatedFileConfirmsTheHistory() throws Backend.CannotRecover {
    SimNode lost = create("raft");
    add("n2", "b");
    SimNode replaced = add("n3", "c");
    SimNode recovering = prepare(lost);
    inventory.members.put(lost.id(), lost);
    add("n4", "d");
    admin.remove(replaced);
    fleet.stop(replaced);
    inventory.members.put(lost.id(), recovering);

    fleet.start(recovering);

    assertThatCode(() -> admin.awaitCaughtUp(inventory.intact())).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos"})
  void recoveryWithoutARunningMemberInItsFileFollowsTheLeader(String backend)
      throws Backend.CannotRecover {
    SimNode recovering = prepareAndReplaceTheOthers(create(backend));

    fleet.start(recovering);

    assertThatCode(() -> admin.awaitCaughtUp(inventory.intact())).doesNotThrowAnyException();
  }

  @Test
  void laterOfTwoCallingLeadersGetsTheRecoveringReplica() throws Backend.CannotRecover {
    SimNode lost = create("raft");
    List<SimNode> old = List.of(add("n2", "f"), add("n3", "g"));
    force(lost);
    SimNode recovering = prepareAndReplaceTheOthers(lost);
    List<SimNode> current = inventory.intact();
    current.forEach(fleet::stop);
    old.forEach(fleet::start);
    fleet.start(recovering);
    run(8 * Fleet.SECOND);
    assertThat(old).anyMatch(SimNode::isLeader);

    current.forEach(fleet::start);

    assertThatCode(() -> admin.awaitCaughtUp(current)).doesNotThrowAnyException();
    assertThat(old).as("joins the old history").noneMatch(each -> haveConnected(each, recovering));
  }

  @Test
  void objectionOfAStoppedMachineExpires() throws Backend.CannotRecover {
    SimNode lost = create("raft");
    SimNode recovering = prepareAndReplaceTheOthers(lost);
    SimNode foreign =
        fleet.provision(
            NodeId.of("n2"),
            "b",
            new ConfigFile(
                new TreeMap<>(Map.of(NodeId.of("n2"), "b")), false, inventory.backend, 0));
    fleet.start(foreign);
    run(2 * Fleet.SECOND);
    fleet.start(recovering);
    run(20 * Fleet.SECOND);
    assertThat(Replicas.hasRole(recovering, Role.RECOVERING)).as("ignores the objection").isTrue();

    fleet.stop(foreign);
    run(20 * Fleet.SECOND);

    assertThat(Replicas.hasRole(recovering, Role.FOLLOWER)).as("has recovered").isTrue();
  }

  /** Returns a prepared directory whose file lists only n2 and n3, which n4 and n5 replace. */
  private SimNode prepareAndReplaceTheOthers(SimNode lost) throws Backend.CannotRecover {
    List<SimNode> replaced = List.of(add("n2", "b"), add("n3", "c"));
    SimNode recovering = prepare(lost);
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
  void directoryPreparedAfterASwitchKnowsItsHistory() throws Backend.CannotRecover {
    SimNode lost = create("raft");
    admin.switchBackend(fleet.backends().newDefaultSpec("paxos"), inventory.intact());
    add("n2", "b");
    add("n3", "c");

    // The seal lists no other member, so the directory has no peer to dial.
    long startNanos = fleet.world().now();
    assertThatCode(() -> loseDisk(lost)).doesNotThrowAnyException();

    assertThat(fleet.world().now() - startNanos)
        .as("waits for a calling leader")
        .isLessThan(10 * Fleet.SECOND);
  }

  @Test
  void recoveringReplicaIgnoresTheSwitchOfAnOldMachineWithoutALeader() throws Exception {
    recoverBesideAnOldSwitch(false);
  }

  @Test
  void recoveryToolIgnoresTheSwitchOfAnOldMachineWithoutAQuorum() throws Exception {
    recoverBesideAnOldSwitch(true);
  }

  private void recoverBesideAnOldSwitch(boolean answersTheTool) throws Exception {
    SimNode first = create("raft");
    SimNode old = add("n2", "b");
    add("n3", "c");
    RecoveryTools.Backup backup = admin.backUp(first);
    admin.switchBackend(fleet.backends().newDefaultSpec("vsr"), inventory.intact());
    inventory.intact().forEach(fleet::stop);
    inventory.backend = fleet.backends().newDefaultSpec("raft");
    SimNode restored = restoreAlone(backup, "n1", "a");
    add("n2", "b");
    add("n3", "c");
    inventory.intact().forEach(fleet::stop);
    if (answersTheTool) {
      fleet.start(old);
      run(Fleet.SECOND);
    }
    SimNode recovering = replaceDisk(restored);

    new DiskDamage(fleet, inventory, new RecoveryTools(fleet, random)).recoverLostDisk(recovering);
    List.of(old, recovering).forEach(fleet::start);
    run(20 * Fleet.SECOND);

    assertThat(old.isUp()).as("the operator lets it run").isTrue();
    assertThat(Replicas.generation(recovering)).as("follows the old switch").isZero();
    admin.awaitCaughtUp(inventory.intact());
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos", "s3"})
  void recoveringReplicaFollowsASwitchThatOneMemberInItsFileReports(String backend)
      throws Backend.CannotRecover {
    SimNode lost = create("raft");
    add("n2", "b");
    SimNode replaced = add("n3", "c");
    SimNode recovering = fleet.provision(lost.id(), "a", inventory.currentFile());
    add("n4", "d");
    admin.remove(replaced);
    fleet.stop(replaced);
    admin.switchBackend(fleet.backends().newDefaultSpec(backend), inventory.intact());
    fleet.stop(lost);
    inventory.members.put(lost.id(), recovering);

    new RecoveryTools(fleet, random).recoverLostDisk(recovering, 0);
    fleet.start(recovering);

    assertThat(Replicas.generation(recovering)).isZero();
    assertThatCode(() -> admin.awaitCaughtUp(inventory.intact())).doesNotThrowAnyException();
  }

  @Test
  void directoryKeepsTheHistoryThatAllMembersConfirmed() throws Backend.CannotRecover {
    SimNode lost = create("raft");
    List<SimNode> old = List.of(add("n2", "b"), add("n3", "c"));
    force(lost);
    add("n2", "b");
    add("n3", "c");
    SimNode recovering = replaceDisk(lost);
    new RecoveryTools(fleet, random).recoverLostDisk(recovering, 0);

    startApart(recovering, old.getFirst(), old.getLast());
    run(5 * Fleet.SECOND);

    assertThat(old).as("joins the old history").noneMatch(each -> haveConnected(each, recovering));
    admin.awaitCaughtUp(inventory.intact());
  }

  @Test
  void recoveringReplicaRejectsAnOldLeaderThatDoesNotListIt() throws Exception {
    SimNode first = create("raft");
    RecoveryTools.Backup backup = admin.backUp(first);
    admin.sleep(20 * Fleet.SECOND); // The old history gets to higher slots than the new one.
    SimNode old = add("n2", "b");
    admin.remove(first);
    List.of(first, old).forEach(fleet::stop);
    restoreAlone(backup, "n3", "c");
    add("n2", "b");
    SimNode recovering = prepare(add("n1", "a"));

    startApart(recovering, old);
    run(3 * Fleet.SECOND);
    assertThat(old.isLeader()).isTrue();

    assertThatCode(() -> admin.awaitCaughtUp(inventory.intact())).doesNotThrowAnyException();
  }

  @Test
  void oldMachinesWithOtherNamesDoNotConfirmTheHistory() throws Backend.CannotRecover {
    SimNode lost = create("raft");
    List<SimNode> old = List.of(add("n2", "c"), add("n3", "b"));

    recoverAmong(lost, old);
  }

  @Test
  void oldMachinesWithoutAQuorumDoNotConfirmTheHistory() throws Backend.CannotRecover {
    SimNode lost = create("raft");
    List<SimNode> old = List.of(add("n2", "b"), add("n3", "c"));
    add("n4", "d");

    recoverAmong(lost, old);
  }

  /** Recovers a disk of a new history while old machines hold the addresses of both peers. */
  private void recoverAmong(SimNode lost, List<SimNode> old) throws Backend.CannotRecover {
    force(lost);
    add("n2", "b");
    add("n3", "c");
    fleet.stop(lost);
    SimNode recovering = replaceDisk(lost);
    inventory.intact().forEach(fleet::stop);
    old.forEach(fleet::start);
    run(Fleet.SECOND);

    new DiskDamage(fleet, inventory, new RecoveryTools(fleet, random)).recoverLostDisk(recovering);
    fleet.start(recovering);
    assertThat(recovering.membership().identity().isKnown()).as("the stored history").isFalse();
    run(5 * Fleet.SECOND);

    assertThat(old).as("the operator lets them run").allMatch(SimNode::isUp);
    admin.awaitCaughtUp(inventory.intact());
  }

  @Test
  void operatorStopsAnOldLeaderOnlyWhileTheMembersAreSilent() throws Backend.CannotRecover {
    SimNode lost = create("raft");
    List<SimNode> old = List.of(add("n2", "b"), add("n4", "d"));
    force(lost);
    SimNode successor = add("n2", "b");
    SimNode witness = add("n3", "c");
    List.of(lost, successor).forEach(fleet::stop);
    old.forEach(fleet::start);
    SimNode recovering = replaceDisk(lost);

    new DiskDamage(fleet, inventory, new RecoveryTools(fleet, random)).recoverLostDisk(recovering);
    fleet.start(recovering);
    run(20 * Fleet.SECOND);
    assertThat(old).allMatch(SimNode::isUp).anyMatch(SimNode::isLeader);

    fleet.stop(witness);
    run(Fleet.SECOND);
    assertThat(old.getFirst().isUp()).isFalse();
    admin.awaitCaughtUp(inventory.intact());
  }

  /** Runs {@code recover --lost-disk} while no peer can tell it the history. */
  private SimNode prepare(SimNode lost) throws Backend.CannotRecover {
    SimNode empty = replaceDisk(lost);
    fleet.setPartitioned(empty, true);
    new RecoveryTools(fleet, random).recoverLostDisk(empty, 0);
    fleet.setPartitioned(empty, false);
    return empty;
  }

  @Test
  void survivorWhoseMembersFileIsAheadOfItsLogForgetsItsPeers() throws Backend.CannotRecover {
    create("raft");
    add("n2", "b");
    SimNode survivor = add("n3", "c");
    survivor.disk().stallUntil(fleet.world().now() + 10 * Fleet.SECOND);
    admin.sleep(Fleet.SECOND);
    admin.add(joining("n4", "d"), true);
    assertThat(survivor.membership().configurationSlot())
        .isGreaterThan(survivor.disk().lastSlot() + 1);

    force(survivor);

    assertThatCode(() -> add("n2", "b")).doesNotThrowAnyException();
  }

  @Test
  void twoLaggingPeersDoNotRemoveAMemberThatWasAddedAgain() {
    List<NodeId> all = Stream.of("n1", "n2", "n3", "n4").map(NodeId::of).toList();
    NodeId name = all.getLast();
    List<Membership> peers = all.stream().limit(3).map(each -> started(each, all)).toList();
    // n1 is adding n4 again, n2 has missed its removal, and n3 has a snapshot from in between.
    peers.get(0).onCommitted(10, Configuration.ofVoters(all.subList(0, 3)));
    peers.get(0).setLatestConfiguration(Configuration.ofVoters(all));
    peers.get(2).onCommitted(15, Configuration.ofVoters(all.subList(0, 3)));
    Membership added = started(name, List.of());

    for (int i = 0; i < peers.size(); i++) {
      added.admit(all.get(i), peers.get(i).handshake(name), false, true);
    }

    assertThat(added.exclusionReason()).isNull();
    added.onCommitted(20, Configuration.ofVoters(all));
    assertThat(added.admit(all.get(2), peers.get(2).handshake(name), true, true)).isNull();
  }

  @Test
  void removedReplicaStopsAlthoughAReplayingPeerConfirmedIt() {
    List<NodeId> all = Stream.of("n1", "n2", "n3").map(NodeId::of).toList();
    List<NodeId> initial = all.subList(0, 2);
    NodeId n1 = all.get(0);
    NodeId n2 = all.get(1);
    NodeId n3 = all.get(2);
    GroupHistory history = GroupHistory.of(GroupIdentity.of(1));
    Membership current = Membership.read(new SimDisk().members(), n2, initial, random.nextLong());
    current.recordStartup(
        () -> new ReplicaStatus(n2, Role.LEADER, "", 1, n2, "", 1, 20, 20, 20, List.of()));
    current.onCommitted(20, Configuration.ofVoters(List.of(n2, n3)));
    Membership replaying = started(n3, List.of());
    replaying.onOutboundHandshake(n2, current.handshakeFor(n3));
    replaying.onCommitted(5, Configuration.ofVoters(initial)); // An old snapshot.
    List.of(current, replaying).forEach(peer -> peer.storeHistory(history));
    var disk = new SimDisk();
    Membership.writeAfterLostDisk(disk.members(), initial, 1, history);
    Membership removed = Membership.read(disk.members(), n1, initial, random.nextLong());
    removed.recordStartup(() -> status(n1, 0));
    replaying.admit(n1, removed.handshake(n3), true, true);
    assertThat(removed.admit(n3, replaying.handshake(n1), false, true)).isNull();
    assertThat(removed.isMembershipUnconfirmed()).isFalse();

    removed.admit(n2, current.handshake(n1), true, true);

    assertThat(removed.isRemoved()).as("the replica detects its removal").isTrue();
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
  void followerThatNeverMetAnAddedMemberLeavesItsAdmissionToTheLeader() {
    assertOnlyTheLeaderAdmits(Part.VOTER);
    assertOnlyTheLeaderAdmits(Part.JOINING); // It may have become a voter since.
  }

  private void assertOnlyTheLeaderAdmits(Part part) {
    List<NodeId> initial = List.of(NodeId.of("n1"), NodeId.of("n2"));
    NodeId self = initial.getLast();
    NodeId name = NodeId.of("n3");
    Membership follower = started(self, initial);
    follower.admit(
        initial.getFirst(), started(initial.getFirst(), initial).handshake(self), true, true);
    List<Member> members = new ArrayList<>(Configuration.ofVoters(initial).members());
    members.add(new Member(name, part, "c"));
    follower.onCommitted(10, new Configuration(members, 0));
    Membership wiped = started(name, List.of());

    assertThat(follower.admit(name, wiped.handshake(self), true, true))
        .as("the follower's objection")
        .contains("must first reach the leader");
    assertThat(wiped.admit(self, follower.handshake(name), true, true))
        .contains("must first reach the leader");
  }

  @Test
  void restoredCopyAtTheAddressOfAFormerS3MemberStopsNoReplica() {
    NodeId self = NodeId.of("n1");
    NodeId former = NodeId.of("n3");
    GroupHistory original = GroupHistory.of(new GroupIdentity(1));
    Membership replica = Membership.registered(self, 1);
    replica.storeHistory(original);
    Membership copy = Membership.registered(former, 2);
    copy.storeHistory(original.child(new GroupIdentity(2)));
    replica.recordStartup(() -> status(self, 0));
    copy.recordStartup(() -> status(former, 0));

    replica.setLatestConfiguration(Configuration.ofVoters(List.of(self)));
    assertThat(replica.admit(former, copy.handshake(self), true, true)).isNotNull();
    assertThat(replica.exclusion()).as("the exclusion by a former member").isNull();

    replica.setLatestConfiguration(Configuration.ofVoters(List.of(self, former)));
    assertThat(replica.admit(former, copy.handshake(self), true, true)).isNotNull();
    assertThat(replica.exclusion()).isNotNull();
  }

  @Test
  void formerS3MemberIsNotDialed() {
    create("s3");
    SimNode former = add("n2", "b");
    SimNode last = add("n3", "c");

    admin.remove(former);
    admin.sleep(5 * Fleet.SECOND);

    assertThat(NodeLocation.of(last).known().values()).containsExactly("a", "c");
  }

  @Test
  void initialVsrMemberThatIsStartedWithJoinCausesNoMessageStorm() {
    inventory.backend = fleet.backends().newDefaultSpec("vsr");
    inventory.beginHistory();
    for (String name : List.of("n1", "n2", "n3")) {
      inventory.members.put(NodeId.of(name), joining(name, name));
    }
    inventory.intact().subList(0, 2).forEach(each -> fleet.setFile(each, inventory.currentFile()));
    inventory.intact().forEach(fleet::start);

    assertThat(
            fleet
                .world()
                .runUntil(() -> fleet.cluster().network().sent() > 2_000, 3 * Fleet.SECOND))
        .as("message storm")
        .isFalse();
    assertThat(fleet.cluster().leader()).isNotNull();
  }

  @Test
  void replicaThatStartsFromASnapshotAcceptsAMovedVoter() {
    NodeId n1 = NodeId.of("n1");
    NodeId n2 = NodeId.of("n2");
    var members =
        new Configuration(
            List.of(new Member(n1, Part.VOTER, "old:1"), new Member(n2, Part.VOTER, "")), 0);
    Membership moved = started(n1, members.voters());
    Membership late = started(n2, members.voters());
    moved.setAddress("new:1");
    moved.onCommitted(10, members);
    late.onCommitted(20, members); // The slot of the snapshot.

    moved.recordStartup(() -> status(n1, 19));
    assertThat(late.admit(n1, moved.handshake(n2), false, true)).contains("another address");
    moved.recordStartup(() -> status(n1, 20));
    assertThat(late.admit(n1, moved.handshake(n2), false, true))
        .as("the rejection of the moved voter")
        .isNull();
  }

  private static ReplicaStatus status(NodeId name, long commitSlot) {
    return new ReplicaStatus(name, Role.FOLLOWER, "", 1, null, "", 1, 20, 0, commitSlot, List.of());
  }

  private Membership started(NodeId name, List<NodeId> members) {
    Membership replica = Membership.read(new SimDisk().members(), name, members, random.nextLong());
    replica.recordStartup(() -> status(name, 0));
    return replica;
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
