// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.quorate.api.NodeId;
import io.quorate.sim.cluster.SimNode;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A voter returns after a switch has skipped it. */
final class SkippedVoterTest extends OperatorFixture {
  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos"})
  void emptyDirectoryWithJoinDoesNotReplaceAVoterThatHasReturned(String backend) {
    assertEmptyDirectoryWaits(backend, () -> inventory.currentFile().joining(NodeId.of("n3"), "c"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos", "raft vsr"})
  void emptyDirectoryWithoutJoinDoesNotReplaceItEither(String backend) {
    assertEmptyDirectoryWaits(backend, inventory::currentFile);
  }

  @Test
  void emptyDirectoryWithTheS3FileDoesNotReplaceItEither() {
    assertEmptyDirectoryWaits("raft", () -> fleet.file(inventory.members.get(NodeId.of("n3"))));
  }

  @ParameterizedTest
  @CsvSource({"raft, true", "vsr, true", "paxos, true", "raft, false"})
  void voterCountsWithAnyDirectoryOnceTheLeaderHasRecordedIt(String backend, boolean wiped) {
    SimNode first = create("s3");
    SimNode second = add("n2", "b");
    SimNode skipped = add("n3", "c");
    keepStopped(skipped);
    switchBackend(backend, List.of(first, second));
    SimNode returning = wiped ? fleet.provision(skipped.id(), "c", fleet.file(skipped)) : skipped;
    inventory.members.put(returning.id(), returning);
    fleet.stop(first);
    fleet.start(returning);
    admin.sleep(10 * Fleet.SECOND);
    assertThat(List.of(second, returning)).as("an early leader").noneMatch(SimNode::isLeader);

    admin.awaitCaughtUp(members());
    fleet.stop(first);
    admin.sleep(10 * Fleet.SECOND);

    assertThat(List.of(second, returning)).as("a leader").anyMatch(SimNode::isLeader);
  }

  @Test
  void forcedRemovalWaitsUntilTheRemainingVotersAreRecorded() {
    SimNode first = create("s3");
    SimNode second = add("n2", "b");
    SimNode skipped = add("n3", "c");
    keepStopped(skipped);
    switchBackend("raft", List.of(first, second));
    inventory.inTransit = null; // The operator starts it when the removal makes no progress.

    admin.remove(second);

    admin.awaitCaughtUp(members());
    assertThat(first.membership().configuration().voters())
        .containsExactly(first.id(), skipped.id());
  }

  @Test
  void leaderRejectsAGroupOfOneAtTheAddressOfASkippedVoter() {
    SimNode skipped = create("raft");
    List<SimNode> others = addTwo();
    switchBackend("s3", members());
    keepStopped(skipped);
    switchBackend("raft", others);
    SimNode empty = fleet.provision(skipped.id(), "a", fleet.file(skipped));
    fleet.setPartitioned(empty, true);
    fleet.start(empty);
    admin.sleep(Fleet.SECOND);
    assertThat(empty.isLeader()).isTrue();

    fleet.setPartitioned(empty, false);

    assertThatCode(() -> admin.sleep(5 * Fleet.SECOND)).doesNotThrowAnyException();
    assertThat(others).allMatch(each -> each.membership().roster().isVacant(skipped.id()));
    inventory.inTransit = null;
    admin.awaitCaughtUp(members());
  }

  @Test
  void intactVoterThatMissedTheWholeTimeOnS3VotesAgain() {
    SimNode first = create("raft");
    SimNode second = add("n2", "b");
    SimNode skipped = add("n3", "c");
    keepStopped(skipped);
    for (String backend : List.of("s3", "paxos")) {
      switchBackend(backend, List.of(first, second));
    }

    fleet.start(skipped);
    admin.awaitCaughtUp(members());
    fleet.stop(first);
    admin.sleep(20 * Fleet.SECOND);

    assertThat(Replicas.generation(skipped)).isEqualTo(2);
    assertThat(List.of(second, skipped)).as("a leader").anyMatch(SimNode::isLeader);
  }

  @Test
  void emptyMajorityCreatesNoSecondGroupBesideASkippedVoter() {
    SimNode first = create("s3");
    SimNode second = add("n2", "b");
    SimNode skipped = add("n3", "c");
    fleet.setPartitioned(skipped, true); // It learns of the switch from the bucket.
    switchBackend("raft", List.of(first, second));
    admin.sleep(5 * Fleet.SECOND);
    assertThat(Replicas.generation(skipped)).isEqualTo(1);
    members().forEach(fleet::stop);
    for (SimNode lost : List.of(first, second)) {
      SimNode empty = substitute(lost);
      fleet.start(empty);
    }
    admin.sleep(3 * Fleet.SECOND);

    admin.reconnect(List.of(skipped));
    admin.sleep(Fleet.SECOND);

    assertThat(inventory.substitutes.values()).as("a second group").noneMatch(SimNode::isLeader);
  }

  @Test
  void removedMachineAtAnotherAddressDoesNotTakeItsName() {
    assertRemovedMachineStaysOut("s3", "paxos");
  }

  @Test
  void removedMachineDoesNotTakeItsNameAfterAFurtherSwitch() {
    assertRemovedMachineStaysOut("s3", "paxos", "raft");
  }

  private void assertRemovedMachineStaysOut(String... backends) {
    SimNode first = create("raft");
    SimNode second = add("n2", "b");
    SimNode removed = add("n3", "d");
    fleet.stop(removed);
    admin.remove(removed);
    SimNode skipped = add("n3", "c");
    keepStopped(skipped);
    for (String backend : backends) {
      switchBackend(backend, List.of(first, second));
    }

    fleet.start(removed);
    admin.sleep(10 * Fleet.SECOND);

    assertThat(Replicas.generation(removed)).isEqualTo(backends.length);
    assertThat(removed.status().leader()).as("the leader of the removed machine").isNull();
    inventory.inTransit = null;
    admin.awaitCaughtUp(members());
  }

  @Test
  void removedMachineIsStillExcludedIfTheGroupNeverUsedS3() {
    List<SimNode> others = List.of(create("raft"), add("n2", "b"));
    SimNode removed = add("n3", "d");
    keepStopped(removed);
    for (String backend : List.of("vsr", "raft")) {
      switchBackend(backend, others);
    }
    admin.remove(removed);
    add("n3", "c");
    others.forEach(admin::backUp);

    fleet.start(removed);
    admin.sleep(10 * Fleet.SECOND);

    assertThat(removed.isAside()).isTrue();
  }

  private void assertEmptyDirectoryWaits(String backends, Supplier<ConfigFile> file) {
    SimNode current = create("s3");
    SimNode stale = add("n2", "b");
    SimNode skipped = add("n3", "c");
    keepStopped(skipped);
    for (String backend : backends.split(" ", -1)) {
      switchBackend(backend, List.of(current, stale));
    }
    admin.awaitCaughtUp(List.of(current, stale));
    fleet.start(skipped);
    admin.awaitCaughtUp(members());
    keepStopped(stale);
    long before = current.commitSlot();
    admin.sleep(20 * Fleet.SECOND);
    assertThat(skipped.commitSlot()).as("commits that n2 has missed").isGreaterThan(before);
    fleet.stop(current);
    fleet.stop(skipped);
    SimNode empty = fleet.provision(skipped.id(), "c", file.get());

    fleet.start(stale);
    fleet.start(empty);
    admin.sleep(20 * Fleet.SECOND);

    assertThat(List.of(stale, empty)).as("no leader").noneMatch(SimNode::isLeader);
    fleet.start(current);
    admin.sleep(10 * Fleet.SECOND);
    assertThat(List.of(current, stale)).as("a leader").anyMatch(SimNode::isLeader);
  }

  @Test
  void voterThatMissedAMoveAndASwitchFollowsTheMovedPeer() {
    SimNode moved = create("raft");
    SimNode skipped = missMoveAndSwitch(moved);

    assertThat(List.of(moved, skipped)).as("a leader").anyMatch(SimNode::isLeader);
  }

  @Test
  void s3ReplicaWithASnapshotFollowsTheMovedPeerToo() {
    SimNode moved = create("raft");
    switchBackend("s3", List.of(moved));

    assertThat(Replicas.generation(missMoveAndSwitch(moved))).as("the switches").isEqualTo(2);
  }

  /** Returns a voter that has run for a while with only the moved peer. */
  private SimNode missMoveAndSwitch(SimNode moved) {
    SimNode other = add("n2", "b");
    SimNode skipped = add("n3", "c");
    fleet.stop(moved);
    fleet.relocate(moved, "d");
    fleet.start(moved);
    admin.sleep(Fleet.SECOND); // The voter meets the moved peer, but misses its announcement.
    keepStopped(skipped);
    admin.announceAddress(moved);
    switchBackend("vsr", List.of(moved, other));
    admin.awaitCaughtUp(List.of(moved, other));

    fleet.stop(other);
    fleet.start(skipped);
    admin.sleep(20 * Fleet.SECOND);
    return skipped;
  }
}
