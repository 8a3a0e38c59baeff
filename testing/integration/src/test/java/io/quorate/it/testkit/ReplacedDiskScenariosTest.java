// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.LogSeal;
import io.quorate.core.group.MemberChange;
import io.quorate.core.lifecycle.LifecycleState;
import io.quorate.core.lifecycle.StartupConfig;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.sim.Backends;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.disk.SimDisk;
import io.quorate.sim.scenario.Scenario;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that outdated machines and messages do not get a replica with a new disk excluded. */
@Tag("full")
final class ReplacedDiskScenariosTest extends BackendSwitchScenarioFixture {
  private static final Duration PAUSE = Duration.ofSeconds(2);
  private static final String RECORDS = "apply.control logged";

  @Test
  void lateHandshakeOfALostReplacementDoesNotTakeTheNameBack() {
    for (String backend : DISKS) {
      startWithoutSwitches(backend);
      SimNode node = s.follower(1);
      SimNode leader = s.leader();
      s.isolate(node);
      node.loseDisk();
      node.start();
      byte[] delayed = node.membership().handshake(leader.id());
      s.run(PAUSE);
      replaceDisk(node);
      node.crash(); // The transport would not give away the name of a connected replica.
      long records = s.count(RECORDS);

      var rejection = leader.membership().admit(node.id(), delayed, false, true);
      s.puts(2, 3, 0);

      assertThat(s.count(RECORDS)).as("directory records").isEqualTo(records);
      assertThat(rejection).as("the rejection of the late handshake").isNotNull();
      s.check();
    }
  }

  @Test
  void abandonedReplacementDoesNotTakeTheNameBack() {
    for (String backend : DISKS) {
      startWithoutSwitches(backend);
      SimNode node = s.follower(1);
      node.loseDisk();
      node.start();
      s.until(node::isKnownToAll, TIMEOUT, "the peers admit the first replacement");
      assertThat(node.status().role()).isEqualTo(Role.RECOVERING);
      node.crash();
      SimDisk.Copy abandoned = node.disk().copy();
      s.run(PAUSE);
      replaceDisk(node);
      node.crash();
      SimDisk.Copy current = node.disk().copy();
      long records = s.count(RECORDS);

      node.putBack(abandoned);
      node.start();
      s.run(PAUSE.multipliedBy(2));

      assertThat(s.count(RECORDS)).as("directory records").isEqualTo(records);
      assertThat(node.isAside()).as("the abandoned directory is excluded").isTrue();
      node.putBack(current);
      s.check();
    }
  }

  @Test
  void diskIsReplacedAgainAfterTheClockWasSetBack() {
    for (String backend : DISKS) {
      startWithoutSwitches(backend);
      SimNode node = s.follower(1);
      replaceDisk(node);
      node.clock().step(-Duration.ofDays(1).toNanos());

      replaceDisk(node);

      assertThat(node.isKnownToAll()).as("the peers have recorded the new disk").isTrue();
      s.check();
    }
  }

  @Test
  void emptyS3ReplicasDoNotFollowAPeerThatMissedTheSwitchToS3() {
    startEmptyDuringAnOutage(LifecycleState.RUNNING);
  }

  @Test
  void emptyS3ReplicasThatAnOutdatedPeerKeptFromStartingReturnToTheirBucket() {
    startEmptyDuringAnOutage(LifecycleState.SWITCHING);
  }

  @Test
  void s3ReplicaThatStartsBeforeItsPeersFollowsTheirSwitchWithoutTheOldStore() {
    start("s3");
    SimNode late = s.follower(1);
    List<SimNode> peers = List.of(s.leader(), s.follower(2));
    late.crash();
    switchTo("raft");
    s.happens("store-outage");
    peers.forEach(SimNode::crash);

    late.start();
    assertThat(late.state()).isEqualTo(LifecycleState.RUNNING);
    peers.forEach(SimNode::start);

    awaitGeneration(late, 1);
    s.check();
  }

  @Test
  void intactS3ReplicaThatMissedASwitchCompletesAQuorumWithoutTheOldStore() {
    for (LifecycleState state : List.of(LifecycleState.RUNNING, LifecycleState.SWITCHING)) {
      start("s3");
      SimNode late = s.follower(1);
      SimNode peer = s.follower(2);
      late.writeConfigFile(late.configFile()); // Otherwise its startup probes are lost.
      switchWithout("raft", List.of(late));
      s.happens("store-outage");
      s.cluster().nodes().forEach(SimNode::crash);

      (state == LifecycleState.RUNNING ? List.of(late, peer) : List.of(peer, late))
          .forEach(SimNode::start);

      assertThat(late.state()).isEqualTo(state);
      awaitGeneration(late, 1);
      s.puts(2, 3, 0);
      s.check();
    }
  }

  @Test
  void votersWithAnUnappliedSealDoNotConfirmTheirBackend() {
    for (String backend : DISKS) {
      start("vsr");
      switchTo(backend);
      SimNode wiped = s.leader();
      List<SimNode> outdated = List.of(s.follower(1), s.follower(2));
      s.untilEqual();
      long slot = wiped.status().commitSlot();
      requestSwitch("s3");
      s.until(() -> wiped.status().commitSlot() > slot, TIMEOUT, "the leader commits the seal");
      outdated.forEach(SimNode::crash);
      s.until(() -> s.cluster().switches() == 2, TIMEOUT, "the leader switches alone");

      s.happens("store-outage");
      wiped.wipe();
      s.happens("cut " + outdated.getFirst().id() + " " + outdated.getLast().id());
      outdated.forEach(SimNode::start);
      wiped.start();
      s.run(TIMEOUT);

      assertThat(outdated).allMatch(node -> status(node).seal().generation() == 1);
      assertThat(status(wiped).generation()).as("the generation of the empty replica").isZero();
      s.heal();
      awaitAll(2);
      s.check();
    }
  }

  @Test
  void emptyS3ReplicaDoesNotElectAPeerThatIsOlderThanItsRetiredLog() {
    for (boolean peerStartsFirst : List.of(true, false)) {
      start("vsr");
      switchTo("raft");
      SimNode outdated = s.follower(1);
      outdated.crash();
      switchTo("s3");
      SimNode wiped = s.leader();
      wiped.writeConfigFile(wiped.configFile().withBackend(s.cluster().spec(2)));
      switchTo("paxos");
      s.cluster().nodes().forEach(SimNode::crash);
      wiped.wipe();

      for (SimNode node : peerStartsFirst ? List.of(outdated, wiped) : List.of(wiped, outdated)) {
        node.start();
        s.run(PAUSE);
      }
      s.run(TIMEOUT);

      assertThat(List.of(outdated, wiped)).noneMatch(SimNode::isLeader);
      s.heal();
      awaitGeneration(outdated, 3);
      awaitGeneration(wiped, 3);
    }
  }

  @Test
  void voterThatWasWipedOnS3DoesNotElectAnOutdatedPeerThatHasMetIt() {
    for (String backend : DISKS) {
      for (boolean peerStartsFirst : List.of(false, true)) {
        start("vsr");
        switchTo(backend);
        SimNode outdated = s.follower(1);
        outdated.crash();
        switchTo("s3");
        SimNode wiped = s.leader();
        s.cluster().nodes().forEach(SimNode::crash);
        wiped.wipe();
        wiped.writeConfigFile(wiped.configFile().withBackend(s.cluster().spec(0)));

        for (SimNode node : peerStartsFirst ? List.of(outdated, wiped) : List.of(wiped, outdated)) {
          node.start();
          s.run(PAUSE);
        }
        s.run(TIMEOUT);

        assertThat(wiped.isAside()).as("the empty replica is excluded").isFalse();
        assertThat(List.of(outdated, wiped)).noneMatch(SimNode::isLeader);
        s.heal();
        awaitAll(2);
        s.check();
      }
    }
  }

  @Test
  void voterThatWasWipedOnS3WaitsForThePeerWithTheLaterBackend() {
    start("s3");
    SimNode current = s.leader();
    SimNode outdated = s.follower(1);
    SimNode wiped = s.follower(2);
    switchWithout("raft", List.of(wiped));
    outdated.crash(); // It has not met the voter that will be wiped.
    wiped.start();
    awaitGeneration(wiped, 1);
    s.puts(2, 3, 0);
    switchTo("s3");
    wiped.wipe();
    wiped.writeConfigFile(wiped.configFile().withBackend(s.cluster().spec(1)));
    s.isolate(current);

    outdated.start();
    wiped.start();
    s.run(Duration.ofMillis(1_500));

    assertThat(status(wiped).generation()).as("the generation of the empty replica").isZero();
    s.heal();
    awaitAll(2);
    s.check();
  }

  @Test
  void voterThatWasWipedOnS3CompletesAQuorumOnceItIsRecorded() {
    for (String backend : DISKS) {
      start("s3");
      SimNode wiped = s.follower(1);
      SimNode down = s.follower(2);
      wiped.wipe();
      switchTo(backend);
      wiped.writeConfigFile(wiped.configFile().withBackend(s.cluster().spec(1)));

      wiped.start();

      awaitGeneration(wiped, 1);
      s.untilEqual();
      down.crash();
      s.puts(2, 3, 0);
      s.check();
    }
  }

  @Test
  void voterWithoutEntriesSinceTheSwitchAdmitsNoWipedJoiners() {
    for (String backend : DISKS) {
      startCold("s3", 4);
      s.untilEqual();
      SimNode outdated = s.leader();
      SimNode current = s.follower(1);
      List<SimNode> wiped = List.of(s.follower(2), s.follower(3));
      LogSeal seal = checkSwitch(backend);
      wiped.forEach(SimNode::crash);
      var _ = requestSeal(seal);
      awaitGeneration(outdated, 1);
      awaitGeneration(current, 1);
      s.run(PAUSE);
      outdated.crash();
      wiped.forEach(SimNode::start);
      s.puts(2, 3, 0);
      current.crash();
      wiped.forEach(SimNode::wipe);

      outdated.start();
      GroupIdentity groupId = reportOf(outdated).history().id();
      wiped.forEach(node -> startWithJoin(s.cluster(), node, s.cluster().members(), groupId));
      s.run(TIMEOUT);

      assertThat(wiped).allMatch(node -> node.data().isRejoiningAfterWipe());
      assertThat(s.cluster().leader()).isNull();
    }
  }

  @Test
  void skippedVoterThatJoinsEmptyDoesNotElectAVoterThatHasNeverMetIt() {
    for (String backend : DISKS) {
      start("s3");
      SimNode current = s.leader();
      SimNode outdated = s.follower(1);
      SimNode skipped = s.follower(2);
      skipped.crash();
      switchTo(backend);
      s.leader().order(new AdminCommand.TransferLeadership(current.id()));
      s.until(current::isLeader, TIMEOUT, current + " leads");
      s.cut(skipped, outdated);
      skipped.start();
      s.run(Duration.ofSeconds(10));
      outdated.crash();
      s.puts(2, 3, 0);
      s.run(Duration.ofSeconds(10));
      current.crash();
      skipped.wipe();
      s.cluster().network().heal();

      outdated.start();
      startWithJoin(s.cluster(), skipped, s.cluster().members(), reportOf(outdated).history().id());
      s.run(TIMEOUT);

      assertThat(List.of(outdated, skipped)).as(backend).noneMatch(SimNode::isLeader);
      s.heal();
      s.puts(2, 3, 0);
      skipped.loseDisk();
      skipped.start();
      s.check();
    }
  }

  @Test
  void voterAddedAfterTheSwitchDoesNotTakeItsPlaceFromAnOldSnapshot() {
    wipeAPromotedLearner(/* addedAfterSwitch= */ true);
  }

  @Test
  void learnerPromotedAfterTheSwitchDoesNotTakeItsPlaceFromAnOldSnapshot() {
    wipeAPromotedLearner(/* addedAfterSwitch= */ false);
  }

  private void wipeAPromotedLearner(boolean addedAfterSwitch) {
    start(addedAfterSwitch ? "s3" : "vsr");
    SimCluster cluster = s.cluster();
    cluster.expectChanges();
    if (addedAfterSwitch) {
      switchToRaft();
    }
    SimNode current = s.leader();
    SimNode outdated = s.follower(1);
    SimNode removed = s.follower(2);
    NodeId name = cluster.nextName();
    cluster.join(name);
    SimNode added = cluster.node(name);
    s.cut(outdated, added);
    s.run(PAUSE);
    change(new MemberChange.Add(name, name + ":1", /* learner= */ true));
    if (!addedAfterSwitch) {
      switchToRaft();
      s.leader().order(new AdminCommand.TransferLeadership(current.id()));
    }
    outdated.order(new AdminCommand.TakeSnapshot());
    s.run(PAUSE);
    change(new MemberChange.Add(name, name + ":1", /* learner= */ false));
    change(new MemberChange.Remove(removed.id()));
    removed.retire();

    assertWipedJoinerElectsNoLeader(current, outdated, added);
  }

  @Test
  void voterOfAGroupThatGrewToThreeDoesNotTakeItsPlaceFromAnOldSnapshot() {
    growToThreeAndWipe("s3");
  }

  @Test
  void addedVoterDoesNotAdmitAWipedInitialVoterThatItHasNeverMet() {
    growToThreeAndWipe("vsr");
  }

  private void growToThreeAndWipe(String firstBackend) {
    startCold(firstBackend, 2);
    SimCluster cluster = s.cluster();
    cluster.expectChanges();
    s.puts(1, 3, 0);
    switchToRaft();
    SimNode current = s.leader();
    SimNode wiped = s.follower(1);
    NodeId name = cluster.nextName();
    cluster.join(name);
    SimNode outdated = cluster.node(name);
    s.cut(outdated, wiped);
    s.run(PAUSE);
    change(new MemberChange.Add(name, name + ":1", /* learner= */ true));
    outdated.order(new AdminCommand.TakeSnapshot());
    s.run(PAUSE);
    change(new MemberChange.Add(name, name + ":1", /* learner= */ false));

    assertWipedJoinerElectsNoLeader(current, outdated, wiped);
  }

  /** Commits without {@code outdated}, and then leaves it alone with an empty directory. */
  private void assertWipedJoinerElectsNoLeader(SimNode current, SimNode outdated, SimNode wiped) {
    SimCluster cluster = s.cluster();
    GroupIdentity groupId = reportOf(current).history().id();
    outdated.crash();
    s.puts(2, 3, 0);
    current.crash();
    wiped.wipe();
    cluster.network().heal();

    outdated.start();
    List<NodeId> listed = List.of(current.id(), outdated.id(), wiped.id());
    startWithJoin(cluster, wiped, listed, groupId);
    s.run(TIMEOUT);

    assertThat(List.of(outdated, wiped)).noneMatch(SimNode::isLeader);
  }

  private void switchToRaft() {
    requestSwitch("raft", List.copyOf(s.cluster().nodes()));
    s.run(Duration.ofSeconds(10));
  }

  private void change(MemberChange change) {
    s.leader().order(forced(change));
    s.run(Duration.ofSeconds(8));
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 5})
  void faultsCountVotersThatWereWipedBeforeTheSwitchAsLostDisks(int voters) {
    startCold("s3", voters);
    s.untilEqual();
    SimNode leader = s.leader();
    List<SimNode> wiped = List.of(s.follower(1), s.follower(2)).subList(0, voters - 3);
    wiped.forEach(SimNode::wipe);
    requestSwitch("raft");
    awaitGeneration(leader, 1);

    s.happens("lose-disk " + leader.id() + " for 100ms");

    assertThat(s.cluster().expended()).isEmpty();
    wiped.forEach(SimNode::start);
    s.puts(2, 3, 0);
    s.check();
  }

  /** Sets the group id, without which the replica would wait for a leader before it connects. */
  private void startWithJoin(
      SimCluster cluster, SimNode node, List<NodeId> listed, GroupIdentity groupId) {
    node.writeConfigFile(
        new StartupConfig(cluster.group(), node.id(), "data", listed, true, cluster.spec(1))
            .withGroupId(groupId));
    node.start();
  }

  @Test
  void recoveringReplicaKeepsItsEntriesUntilItHasASnapshot() {
    start("paxos");
    SimNode leader = s.leader();
    SimNode lost = s.follower(1);
    SimNode other = s.follower(2);
    lost.loseDisk();
    lost.start();
    s.until(() -> lost.disk().lastSlot() > 0, TIMEOUT, "the new disk has entries");
    lost.crash();
    requestSwitch("raft");
    awaitGeneration(leader, 1);
    other.crash();

    lost.start();

    awaitGeneration(lost, 1);
    assertThat(lost.disk().snapshotSlots()).isNotEmpty();
    s.check();
  }

  private void startEmptyDuringAnOutage(LifecycleState expected) {
    for (String backend : DISKS) {
      start("vsr");
      switchTo(backend);
      SimNode outdated = s.follower(1);
      List<SimNode> wiped = List.of(s.leader(), s.follower(2));
      outdated.crash();
      switchTo("s3");
      s.puts(2, 3, 0);

      s.happens("store-outage");
      wiped.forEach(SimNode::wipe);
      if (expected == LifecycleState.SWITCHING) {
        outdated.start();
      }
      wiped.forEach(SimNode::start);
      outdated.start();
      assertThat(wiped).allMatch(node -> node.state() == expected);
      s.run(TIMEOUT);

      assertThat(wiped).as("the empty replicas").allMatch(node -> status(node).generation() == 0);
      assertThat(status(outdated).backend().name()).isEqualTo(backend);
      s.heal();
      awaitAll(2);
      s.check();
    }
  }

  private void startWithoutSwitches(String backend) {
    s = Scenario.of(Backends.simulated(backend).ordinarily()).startCold();
    s.puts(1, 3, 0);
    s.untilEqual();
    assertThat(s.count(RECORDS)).isPositive();
  }

  private void replaceDisk(SimNode node) {
    long records = s.count(RECORDS);
    node.loseDisk();
    s.heal();
    s.until(() -> s.count(RECORDS) > records, TIMEOUT, "the log records the new disk");
    s.untilEqual();
    s.run(PAUSE);
  }
}
