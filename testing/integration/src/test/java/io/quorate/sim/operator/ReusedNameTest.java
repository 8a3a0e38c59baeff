// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import static io.quorate.sim.operator.Replicas.address;
import static io.quorate.sim.operator.Replicas.generation;
import static io.quorate.sim.operator.Replicas.hasRole;
import static io.quorate.sim.operator.Replicas.report;
import static io.quorate.sim.operator.Replicas.snapshots;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.quorate.api.Role;
import io.quorate.core.group.ChangeRequest;
import io.quorate.core.group.MemberChange;
import io.quorate.core.port.Backend;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.StopReason;
import io.quorate.sim.cluster.SimNode;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Scripts the failures that the random operator has found. A step throws if a check fails. */
final class ReusedNameTest extends OperatorFixture {

  @Test
  void rebuiltMemberDoesNotLeadFromTheSnapshotOfItsPredecessor() {
    SimNode first = create("paxos");
    var _ = admin.backUp(first);
    add("n2", "b");
    admin.remove(first);
    SimNode rebuilt = joining("n1", "a");
    inventory.members.put(rebuilt.id(), rebuilt);
    fleet.start(rebuilt);
    var add = new ChangeRequest(new MemberChange.Add(rebuilt.id(), "a", false), null, true);
    AdminClient.send(inventory.voters().getLast(), new AdminCommand.ChangeMembers(add));
    assertThat(
            world.runUntil(
                () -> !snapshots(rebuilt).list().isEmpty(), world.now() + 5 * Fleet.SECOND))
        .isTrue();

    fleet.setPartitioned(rebuilt, true);

    world.runUntil(() -> hasRole(rebuilt, Role.LEADER), world.now() + 5 * Fleet.SECOND);
    assertThat(rebuilt.isLeader()).as("leads alone").isFalse();
    admin.awaitCaughtUp(members());
  }

  @ParameterizedTest
  @CsvSource({"raft, paxos, false", "paxos, vsr, true", "s3, raft, false", "s3, raft, true"})
  void wipedOnlyVoterDoesNotLeadFromTheSnapshotOfALearner(
      String from, String to, boolean crashesAfterDownload) {
    SimNode original = create(from);
    switchBackend(to, members());
    admin.add(joining("n2", "b"), true);
    admin.awaitCaughtUp(members());
    fleet.stop(original);
    SimNode empty = substitute(original);
    fleet.start(empty);

    if (crashesAfterDownload) {
      world.runUntil(() -> !snapshots(empty).list().isEmpty(), world.now() + 5 * Fleet.SECOND);
      fleet.stop(empty);
      fleet.start(empty);
    }
    assertThat(world.runUntil(() -> hasRole(empty, Role.LEADER), world.now() + 5 * Fleet.SECOND))
        .as("leads alone")
        .isFalse();
    assertThat(report(empty).health()).contains("empty or outdated");

    fleet.stop(empty);
    inventory.substitutes.clear();
    admin.awaitCaughtUp(members());
  }

  @ParameterizedTest
  @CsvSource({"s3, raft", "s3, vsr", "s3, paxos", "raft, vsr"})
  void secondProcessOfTheOnlyVoterLeadsAfterASwitchOnlyIfForced(String first, String to)
      throws Exception {
    SimNode second = create(first);
    if (!first.equals("s3")) {
      switchBackend("s3", List.of(second));
      admin.awaitCaughtUp(List.of(second));
    }
    fleet.stop(second);
    SimNode checked = joining("n1", "b");
    inventory.members.put(checked.id(), checked);
    fleet.setFile(checked, inventory.currentFile());
    fleet.start(checked);
    int next = first.equals("s3") ? 1 : 2;
    startWhenSealed(second, checked, next);

    switchBackend(to, List.of(checked));
    admin.sleep(5 * Fleet.SECOND);

    assertThat(generation(second)).isEqualTo(next);
    assertThat(second.isLeader()).as("leads alone").isFalse();
    assertThat(report(second).health()).contains("empty or outdated");
    fleet.stop(second);
    force(second);
  }

  /** Also stops the sealed replica for a moment, before it can delete the old log. */
  private void startWhenSealed(SimNode late, SimNode sealed, int next) {
    if (generation(sealed) == next) {
      fleet.stop(sealed);
      fleet.start(late);
    } else {
      world.after(Fleet.MILLI / 10, () -> startWhenSealed(late, sealed, next));
    }
  }

  @ParameterizedTest
  @CsvSource({"raft, false", "paxos, true", "vsr, false", "vsr, true"})
  void twoWipedVotersFormNoQuorumFromEachOthersSnapshots(String to, boolean secondJoins) {
    create("s3");
    SimNode second = add("n2", "b");
    switchBackend(to, members());
    admin.awaitCaughtUp(members());
    List<SimNode> leaderFirst = second.isLeader() ? members().reversed() : members();
    for (SimNode original : leaderFirst) {
      fleet.stop(original);
      SimNode empty =
          secondJoins && original.equals(leaderFirst.getLast())
              ? joining(original.id().value(), address(original))
              : fleet.provision(original.id(), address(original), inventory.currentFile());
      inventory.substitutes.put(empty.id(), empty);
      fleet.start(empty);
      admin.sleep(3 * Fleet.SECOND);
    }

    assertThat(inventory.substitutes.values())
        .noneMatch(empty -> hasRole(empty, Role.LEADER) && generation(empty) == 1);
    inventory.substitutes.values().forEach(fleet::stop);
    inventory.substitutes.clear();
    admin.awaitCaughtUp(members());
  }

  @Test
  void leaderThatASwitchSkippedDoesNotGiveTheNameToAWipedVoter() {
    SimNode original = create("s3");
    SimNode checked = add("n2", "b");
    SimNode skipped = add("n3", "c");
    fleet.stop(skipped);
    switchBackend("raft", List.of(original, checked));
    admin.awaitCaughtUp(members());
    fleet.stop(original);
    admin.sleep(5 * Fleet.SECOND);
    for (int i = 0; i < 20 && !skipped.isLeader(); i++) {
      fleet.stop(checked);
      fleet.start(checked);
      admin.sleep(3 * Fleet.SECOND);
    }
    assertThat(skipped.isLeader()).isTrue();
    SimNode empty = substitute(original);
    fleet.cluster().network().link(checked.toString(), empty.toString()).cut();
    fleet.start(empty);
    admin.sleep(3 * Fleet.SECOND);
    assertThat(report(empty).isServed()).isFalse();

    fleet.stop(empty);
    inventory.substitutes.clear();
    fleet.start(original);

    assertThatCode(() -> admin.awaitCaughtUp(members())).doesNotThrowAnyException();
  }

  @Test
  void oldMachineStopsAlthoughItsNameIsConnected() {
    SimNode old = createThree("raft", "n1");
    fleet.stop(old);
    admin.remove(old);
    add("n1", "e");
    admin.sleep(Fleet.SECOND);
    fleet.start(old);

    admin.sleep(2 * Fleet.SECOND);

    assertThat(old.haltReason()).as("the old machine keeps running").contains("outdated");
    admin.awaitCaughtUp(members());
  }

  @Test
  void emptyDirectoryIgnoresTheSwitchOfASupersededHistory() throws Exception {
    SimNode old = create("raft");
    RecoveryTools.Backup backup = admin.backUp(old);
    switchBackend("vsr", members());
    restoreAlone(backup, "n2", "b");

    SimNode empty = joining("n3", "c");
    ConfigFile listsBoth = fleet.file(empty).joining(old.id(), address(old));

    fleet.setFile(empty, listsBoth);
    fleet.start(old);

    fleet.start(empty);

    admin.sleep(5 * Fleet.SECOND);

    assertThat(generation(empty)).isZero();
    assertThat(empty.membership().waitReason()).contains("set group-id");
    fleet.stop(empty);
    fleet.setFile(empty, listsBoth.withGroupId(inventory.groupId));
    admin.add(empty, /* learner= */ false);
  }

  @Test
  void replicaThatMissedAMoveToAnotherBucketRejoinsWithTheNewFile() {
    SimNode first = create("s3");
    SimNode absent = add("n2", "b");
    fleet.stop(absent);
    switchBackend("s3", List.of(first));

    fleet.setFile(absent, inventory.currentFile());
    fleet.start(absent);

    admin.awaitCaughtUp(members());
    assertThat(generation(absent)).isEqualTo(1);
  }

  @Test
  void viewChangeCountsRebuiltMember() {
    admin.remove(rebuildAfterLostDisk());

    admin.awaitCaughtUp(members());
  }

  @Test
  void recoveryCountsRebuiltMember() {
    assertThat(hasRole(loseDisk(rebuildAfterLostDisk()), Role.RECOVERING)).isFalse();
  }

  @Test
  void twoS3ReplicasWithOneNameDoNotKeepDeposingEachOther() {
    SimNode first = create("s3");
    fleet.start(joining("n1", "b"));

    admin.sleep(10 * Fleet.SECOND);

    assertThat(report(first).epoch()).isLessThan(15);
    admin.awaitCaughtUp(List.of());
  }

  @Test
  void switchDoesNotWaitForAFormerMemberWhoseAddressWasReused() {
    SimNode first = create("raft");
    add("n2", "b");
    admin.remove(first);
    add("n3", "a");

    switchBackend("s3", members());

    assertThat(inventory.backend.name()).isEqualTo("s3");
  }

  @Test
  void secondGroupIsRejectedAndTheOriginalDiskRejoins() {
    SimNode original = createThree("raft", "n1");
    SimNode empty = substitute(original, fleet.file(original));
    fleet.setPartitioned(empty, true);
    fleet.start(empty);
    admin.sleep(2 * Fleet.SECOND);
    fleet.setPartitioned(empty, false);
    admin.sleep(2 * Fleet.SECOND);
    assertThat(Replicas.writes(empty)).as("the second group").isNotEmpty().doesNotContain("[");
    admin.awaitCaughtUp(members());

    inventory.substitutes.clear();
    fleet.start(original);
    admin.awaitCaughtUp(members());
  }

  @Test
  void supersededMemberJoinsWithAnEmptyDirectory() throws Backend.CannotRecover {
    SimNode survivor = create("raft");
    SimNode old = add("n2", "b");
    force(survivor);
    fleet.start(old);
    assertStops(old, StopReason.SUPERSEDED);

    add("n2", "b");
  }

  @Test
  void memberThatMissedASwitchRejoinsWhenItReachesAPeer() {
    List<SimNode> others = List.of(create("s3"), add("n2", "b"));
    SimNode late = add("n3", "c");
    fleet.stop(late);
    switchBackend("raft", others);
    admin.sleep(5 * Fleet.SECOND);
    fleet.setPartitioned(late, true);
    fleet.start(late);
    assertStops(late, StopReason.SWITCH_MISSED);

    fleet.setPartitioned(late, false);
    admin.awaitCaughtUp(members());
    assertThat(report(late).protocol().details()).doesNotContainKey(StopReason.DETAIL);
  }

  private void assertStops(SimNode machine, StopReason reason) {
    admin.sleep(2 * Fleet.SECOND);
    assertThat(report(machine).protocol().details())
        .containsEntry(StopReason.DETAIL, reason.label());
  }

  /** Recovers and then rebuilds n3 in a VSR group of three. Returns n2. */
  private SimNode rebuildAfterLostDisk() {
    create("vsr");
    SimNode second = add("n2", "b");
    admin.remove(loseDisk(add("n3", "c")));
    add("n3", "c");
    return second;
  }
}
