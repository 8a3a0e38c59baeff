// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.sim.cluster.SimNode;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** One machine of an abandoned group is still running. */
final class LeftoverGroupTest extends OperatorFixture {
  private SimNode leftover(String name, String address) {
    var members = new TreeMap<>(Map.of(NodeId.of("n1"), "a", NodeId.of("n2"), "b"));
    return fleet.provision(
        NodeId.of(name), address, new ConfigFile(members, false, inventory.backend, 0));
  }

  private void runFor(int seconds) {
    world.runUntil(world.now() + seconds * Fleet.SECOND);
  }

  @Test
  void itDoesNotStopAGroupThatHasShrunkToOneMember() {
    SimNode last = create("raft");
    SimNode removed = add("n2", "b");
    admin.remove(removed);
    checker.stayQuietUntil(Long.MAX_VALUE);
    List.of(last, removed).forEach(fleet::stop);
    List<SimNode> second = List.of(leftover("n1", "a"), leftover("n2", "b"));
    second.forEach(fleet::start);
    runFor(3);
    second.forEach(fleet::stop);

    fleet.start(last);
    fleet.start(second.getLast());
    runFor(3);

    assertThat(last.haltReason()).isNull();
  }

  @Test
  void itDoesNotAdmitAJoiningReplica() {
    SimNode leftover = leftover("n1", "a");
    fleet.start(leftover);
    runFor(1);
    SimNode joiner = joining("n2", "b");
    fleet.start(joiner);
    runFor(3);

    assertThat(joiner.membership().isMember()).as("joined the leftover").isFalse();
  }

  @Test
  void restartingS3ReplicaDoesNotFollowItsSwitches() throws Exception {
    RecoveryTools.Backup backup = admin.backUp(create("s3"));
    SimNode restarting = restoreTwoToS3(backup);
    restoreTwoToS3(backup); // A later restore has higher epochs, as does one with a fast clock.
    for (String backend : List.of("raft", "s3")) {
      switchBackend(backend, members());
    }
    fleet.cluster().objectStore().faults().slow("/log/", Fleet.SECOND); // The id is in the log.

    fleet.start(restarting);
    runFor(5);

    assertThat(Replicas.generation(restarting)).as("switches of another history").isZero();
  }

  @Test
  void emptyReplicaWithARetiredLogDoesNotFollowItsSwitches() throws Exception {
    RecoveryTools.Backup backup = admin.backUp(create("s3"));
    restoreTwoToS3(backup);
    SimNode empty = leftover("n3", "c");
    switchBackend("raft", members());
    runFor(3);
    restoreTwoToS3(backup);
    for (String backend : List.of("raft", "s3")) {
      switchBackend(backend, members());
    }

    fleet.start(empty);
    runFor(5);

    assertThat(Replicas.generation(empty)).as("switches of another history").isZero();
  }

  private SimNode restoreTwoToS3(RecoveryTools.Backup backup) throws Exception {
    members().forEach(fleet::stop);
    runFor(1);
    inventory.selectBackend("s3");
    inventory.beginHistory();
    for (SimNode machine : List.of(leftover("n1", "a"), leftover("n2", "b"))) {
      inventory.members.put(machine.id(), machine);
    }
    tools.restore(backup, members());
    admin.awaitCaughtUp(members());
    return members().getFirst();
  }

  @Test
  void joiningReplicaFollowsTheSwitchOfTheGroupThatHasALeader() {
    create("raft");
    SimNode old = add("n0", "d");
    switchBackend("vsr", members());
    SimNode joiner = joinNewGroupBeside(old);

    assertThat(Replicas.status(joiner).backend().name())
        .as("the joiner's backend")
        .isEqualTo("paxos");
  }

  @Test
  void joiningReplicaIgnoresAnOldLeaderAtOneOfItsAddresses() {
    inventory.writesGroupId = true;
    SimNode old = createSwitchedSingleVoter();
    SimNode joiner = joinNewGroupBeside(old);
    assertThat(old.isLeader()).isTrue();

    admin.add(joiner, /* learner= */ true);

    assertThat(Replicas.status(joiner).backend().name()).isEqualTo("paxos");
  }

  private SimNode createSwitchedSingleVoter() {
    SimNode first = create("raft");
    SimNode voter = add("n0", "d");
    admin.remove(first);
    switchBackend("vsr", members());
    fleet.stop(first);
    return voter;
  }

  /** Starts a joining replica for a new group, at one of whose addresses an old machine runs. */
  private SimNode joinNewGroupBeside(SimNode old) {
    members().forEach(fleet::stop);
    create("raft");
    SimNode stopped = joining("n0", "d");
    admin.add(stopped, /* learner= */ true);
    switchBackend("paxos", members());
    fleet.stop(stopped);
    fleet.start(old);
    runFor(2);

    SimNode joiner = joining("n3", "c");
    fleet.start(joiner);
    runFor(3);
    return joiner;
  }
}
