// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.ChangeRequest;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.LogSeal;
import io.quorate.core.group.MemberChange;
import io.quorate.core.identity.DirectoryTools;
import io.quorate.core.identity.IdentityReport;
import io.quorate.core.lifecycle.LifecycleState;
import io.quorate.core.port.Backend.CannotRecover;
import io.quorate.core.port.ReplyUtils;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.core.runtime.switching.BackendSwitchCheckResponse;
import io.quorate.core.runtime.switching.BackendSwitchRequest;
import io.quorate.core.runtime.switching.BackendSwitchStatus;
import io.quorate.s3.protocol.log.HardState;
import io.quorate.sim.cluster.NodeLocation;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.objectstore.Hold;
import io.quorate.sim.objectstore.SimBucket;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Simulates failures during a backend switch that random runs are unlikely to produce. */
public class BackendSwitchScenariosTest extends BackendSwitchScenarioFixture {
  @Test
  public void requestsDoNotWaitForTheDeletionOfTheOldLog() {
    start("s3");
    Hold deletes = s.bucket().hold(each -> each.request() instanceof ObjectRequest.Delete, 1_000);
    LogSeal seal = checkSwitch("raft");
    var _ = requestSeal(seal);
    s.until(deletes::holds, TIMEOUT, "the leader deletes the old log");

    var repeated = requestSeal(seal);

    s.until(repeated::isDone, Duration.ofSeconds(1), "the repeated request completes");
    assertThat(repeated).isCompleted();
  }

  @Test
  public void checkOfAHungStoreDoesNotBlockASwitchToAnotherBackend() {
    start("raft");
    SimNode leader = s.leader();
    Hold lists =
        s.cluster().objectStore().hold(each -> each.request() instanceof ObjectRequest.List, 100);
    var check =
        send(
            leader,
            new BackendSwitchRequest.Check(new BackendSpec("s3", "a/1"), status(leader).members()));
    s.until(lists::holds, TIMEOUT, "the leader checks the bucket");

    switchTo("vsr");

    assertThat(BackendSwitchCheckResponse.decode(check.join()).problem()).contains("timed out");
  }

  @Test
  public void replicaWhoseResultsAreDisputedAtTheSealFollowsItsPeers() {
    // The peers must leave after they have sent their results, but before their states.
    for (int events = 0; events < 40; events += 4) {
      start("raft");
      SimNode leader = s.leader();
      SimNode disputed = s.follower(1);
      s.restartWithOtherResults(disputed);
      s.puts(1, 1, 0);
      s.cutOneWay(disputed, s.follower(2));
      requestSwitch("vsr");
      awaitPhase(disputed, BackendSwitchStatus.Phase.VERIFYING);
      long until = s.world().events() + events;
      s.until(() -> s.world().events() >= until, TIMEOUT, "the verification starts");
      s.isolate(disputed);
      awaitGeneration(leader, 1);
      s.run(Duration.ofSeconds(1));

      s.heal();

      awaitGeneration(disputed, 1);
      s.puts(1, 1, 0);
      s.untilEqual();
    }
  }

  @Test
  public void anotherReplicaCreatesTheLogIfTheDiskOfTheFirstHangs() {
    start("raft");
    requestSwitch("s3");
    awaitPhase(s.node(1), BackendSwitchStatus.Phase.CREATING);

    s.stallDisk(s.node(1), Duration.ofHours(1));

    awaitGeneration(s.node(2), 1);
    assertThat(s.node(1).generation()).isZero();
  }

  @Test
  public void switchToS3ContinuesSoonAfterALongOutage() {
    start("raft");
    LogSeal seal = checkSwitch("s3", List.of());
    Hold outage = s.cluster().objectStore().hold(each -> true, 1_000);
    var _ = requestSeal(seal);
    s.run(Duration.ofSeconds(55));

    outage.drop();

    s.until(() -> s.node(1).generation() == 1, Duration.ofSeconds(20), "the switch continues");
  }

  @Test
  public void damagedSnapshotIsReplacedForAPeerThatMissedTheSwitch() {
    for (String backend : DISKS) {
      start("raft");
      SimNode late = s.follower(1);
      late.crash();
      switchTo(backend);
      SimNode source = s.leader();
      s.cluster().nodes().stream().filter(node -> node != source).forEach(SimNode::crash);
      source.disk().rotSnapshot();

      late.start();

      awaitGeneration(late, 1);
      s.puts(1, 1, 0);
    }
  }

  @Test
  public void newGroupIsSealedOnlyAfterItHasAnId() {
    startCold("raft", 3);
    s.until(() -> s.cluster().leader() != null, TIMEOUT, "a leader is elected");
    s.cluster().nodes().forEach(node -> s.stallDisk(node, Duration.ofMillis(50)));
    var seal = checkSwitch("vsr", List.of());

    var early = requestSeal(seal);
    s.until(early::isDone, TIMEOUT, "the leader responds");

    assertThat(early).as("a seal without a group id").isCompletedExceptionally();
    s.run(Duration.ofSeconds(1));
    switchTo("vsr");
  }

  @Test
  public void s3ReplicaDoesNotFollowTheSwitchOfAnotherGroup() {
    start("s3");
    SimNode foreign = s.follower(1);
    foreign.crash();
    switchTo("raft");
    byte[] stored = foreign.disk().hardState();
    byte[] ofAnotherLog = new HardState(new UUID(7, 7), 1, new UUID(8, 8), 1).encode();
    System.arraycopy(ofAnotherLog, 0, stored, 0, stored.length);
    DirectoryTools.initialize(foreign.disk().members(), List.of(), GroupIdentity.of(7));
    s.happens("store-outage");

    foreign.start();
    s.run(TIMEOUT);

    assertThat(status(foreign).generation()).as("the generation of the foreign replica").isZero();
  }

  @Test
  public void deletionOfTheOldLogResumesSoonAfterALongOutage() {
    start("s3");
    SimNode leader = s.leader();
    Hold deletes = s.bucket().hold(each -> each.request() instanceof ObjectRequest.Delete, 1_000);
    requestSwitch("raft");
    s.until(deletes::holds, TIMEOUT, "the leader deletes the old log");
    s.run(Duration.ofSeconds(50));

    deletes.close();

    awaitPhase(leader, BackendSwitchStatus.Phase.ACTIVE);
  }

  @Test
  public void emptyReplicaReturnsToItsBucketIfTheReportingPeerIsGone() {
    start("raft");
    switchTo("vsr");
    SimNode outdated = s.follower(1);
    outdated.crash();
    switchTo("s3");
    SimNode empty = s.leader();
    s.cluster().nodes().forEach(SimNode::crash);
    s.happens("store-outage for 1s");
    outdated.start();
    empty.wipe();
    empty.start();
    assertThat(empty.state()).isEqualTo(LifecycleState.SWITCHING);

    outdated.crash();

    s.until(empty::isLeader, TIMEOUT, "the empty replica leads");
    s.puts(1, 1, 0);
  }

  @Test
  public void addressThatIsLoggedLaterOverridesAnEditedFile() {
    start("s3");
    switchTo("raft");
    moveAndEditFiles(s.cluster().nodes());
    s.until(() -> s.cluster().leader() != null, TIMEOUT, "the moved group elects a leader");
    s.puts(1, 1, 0);
    SimNode leader = s.leader();
    NodeId moved = s.follower(1).id();

    // The second address is the one that the log had at the start.
    for (String address : List.of("10.0.8.8:1", moved + ":1")) {
      var request = new ChangeRequest(new MemberChange.Move(moved, address), null, false);
      leader.order(new AdminCommand.ChangeMembers(request));
      s.run(Duration.ofSeconds(1));

      assertThat(leader.location().known())
          .as("the leader's addresses")
          .containsEntry(moved, address);
    }
  }

  @Test
  public void replicaThatMovesWithJoinIgnoresItsOutdatedFile() {
    start("s3");
    switchTo("raft");
    SimNode moved = s.follower(1);
    NodeId peer = s.leader().id();
    NodeLocation location = moved.location();
    location.relist(peer, "outdated:1");

    location.moveTo("10.0.9.9:1", "10.0.9.9");
    s.restart(moved);
    s.run(Duration.ofSeconds(1));

    assertThat(location.known()).as("the dialed addresses").containsEntry(peer, peer + ":1");
  }

  @Test
  public void movedMajorityConnectsThroughItsEditedFiles() {
    start("s3");
    switchTo("raft");
    s.puts(1, 1, 0);
    List<SimNode> moved = List.of(s.follower(1), s.follower(2));
    s.crash(s.leader());

    moveAndEditFiles(moved);

    s.until(() -> s.cluster().leader() != null, TIMEOUT, "the moved group elects a leader");
  }

  private void moveAndEditFiles(Iterable<SimNode> moved) {
    for (SimNode node : moved) {
      String ip = s.cluster().addresses().newIp();
      node.location().moveTo(ip + ":1", ip);
      s.cluster().nodes().forEach(other -> other.location().relist(node.id(), ip + ":1"));
    }
    moved.forEach(s::restart);
  }

  @Test
  public void replicaThatMissedTheSwitchAdmitsAMovedPeer() {
    start("s3");
    SimNode late = s.follower(1);
    SimNode moved = s.follower(2);
    SimNode source = s.leader();
    switchWithout("raft", List.of(late));
    s.puts(1, 3, 0);
    s.happens("snapshot " + source.id());
    s.run(Duration.ofSeconds(1));
    moved.location().moveTo("10.0.9.9:1", "10.0.9.9");
    s.restart(late);
    awaitGeneration(late, 1);

    s.crash(source);
    s.restart(moved);

    s.until(() -> s.cluster().leader() != null, TIMEOUT, "the two elect a leader");
  }

  @Test
  @Tag("full")
  public void downloadIsRetriedWithTheCurrentSnapshotOfABusyPeer() {
    start("vsr");
    SimNode late = s.follower(1);
    s.crash(late);
    switchTo("raft");
    s.restart(late);
    s.happens("slow " + late.id() + " by 200ms for 1500ms"); // The first download comes too late.

    for (int i = 0; i < 80; i++) {
      s.puts(1, 1, 0);
      s.cluster().nodes().stream()
          .filter(node -> !node.equals(late))
          .forEach(node -> s.happens("snapshot " + node.id()));
      s.run(Duration.ofMillis(60));
    }

    assertThat(late.generation()).as("the generation of the late replica").isOne();
  }

  @Test
  void recoveryThatStartsInTheOldBackendContinuesInTheNewOne() throws CannotRecover {
    start("vsr");
    SimNode lost = s.follower(1);
    // The other replicas cannot write their snapshots, so they keep running the old backend.
    s.leader().disk().failSnapshots();
    s.follower(2).disk().failSnapshots();
    requestSwitch("raft");
    awaitGeneration(lost, 1);

    recoverWithOriginalBackend(lost, reportOf(s.leader()));
    s.run(Duration.ofSeconds(5));
    s.heal();
    awaitGeneration(lost, 1);

    assertThat(hasRole(lost, Role.RECOVERING)).isTrue();
    s.puts(2, 3, 0);
    s.check();
  }

  @Test
  void lostDiskIsRememberedAcrossAnS3Generation() throws CannotRecover {
    start("raft");
    switchTo("s3");
    SimNode intact = s.leader();
    SimNode outdated = s.follower(1);
    SimNode lost = s.follower(2);
    switchWithout("raft", List.of(outdated));
    s.puts(2, 3, 0);

    // The only reachable peer missed the second switch, so it still reports the S3 backend.
    IdentityReport report = reportOf(intact);
    s.crash(intact);
    s.happens("store-cut " + outdated.id());
    s.restart(outdated);
    recoverWithOriginalBackend(lost, report);
    awaitGeneration(lost, 1);
    s.restart(intact);
    awaitGeneration(lost, 2);

    assertThat(hasRole(lost, Role.RECOVERING)).isTrue();
    s.check();
  }

  @Test
  void wipedVoterDoesNotFormAQuorumWithAPeerThatMissedTheSwitch() {
    for (String backend : DISKS) {
      start("s3");
      SimNode intact = s.leader();
      SimNode late = s.follower(1);
      SimNode wiped = s.follower(2);
      switchWithout(backend, List.of(late));
      s.puts(2, 3, 0);

      // The late replica receives the snapshot of the seal, but none of the later writes.
      wiped.wipe();
      s.restart(late);
      awaitGeneration(late, 1);
      s.crash(intact);
      wiped.start();
      s.run(Duration.ofSeconds(5));

      assertThat(List.of(late, wiped)).noneMatch(SimNode::isLeader);
      s.restart(intact);
      s.puts(3, 3, 0);
      wiped.recoverOnceAside();
      s.check();
    }
  }

  @Test
  void wipeBetweenTheChecksAndTheSealCountsAsALostDisk() {
    for (String backend : DISKS) {
      start("s3");
      SimNode wiped = s.follower(1);
      SimNode spared = s.follower(2);
      LogSeal seal = checkSwitch(backend, s.cluster().nodes());

      s.happens("wipe " + wiped.id());
      s.happens("wipe " + spared.id());
      s.restart(wiped);
      var _ = requestSeal(seal);
      awaitGeneration(wiped, 1);
      s.happens("lose-disk " + spared.id());

      assertThat(wiped.data().isRejoiningAfterWipe()).as("the empty voter waits").isTrue();
      assertThat(s.count("fault.spared a disk")).isEqualTo(2);
      s.puts(2, 3, 0);
      s.check();
    }
  }

  @Test
  void checksFailWhileTheStoreReportsTheLogAsMissing() {
    start("s3");
    s.cluster().bucket().faults().deny("/root");

    assertThatThrownBy(() -> checkSwitch("raft", List.of()), "the checks have passed")
        .hasMessageContaining("the group's log is missing");

    s.cluster().bucket().faults().admit("/root");
    switchTo("raft");
    s.check();
  }

  @Test
  void groupWithADamagedSealFollowsThePeerThatHasSwitched() {
    for (String backend : DISKS) {
      start(backend);
      SimNode switched = s.leader();
      SimNode damaged = s.follower(1);
      SimNode behind = s.follower(2);
      s.crash(behind);
      long sealSlot = switched.commitSlot() + 1;
      requestSwitch(backend.equals("vsr") ? "raft" : "vsr");
      s.until(() -> switched.commitSlot() >= sealSlot, TIMEOUT, "the seal is committed");
      s.crash(damaged);
      awaitGeneration(switched, 1);
      s.crash(switched);
      assertThat(damaged.disk().rotEntry(sealSlot, 1)).isTrue();
      s.restart(damaged);
      s.restart(behind);
      s.run(Duration.ofSeconds(10));

      s.restart(switched);

      awaitGeneration(damaged, 1);
      awaitGeneration(behind, 1);
      s.check();
    }
  }

  @Test
  void leaderThatWasWipedAfterTheChecksRejectsTheSeal() {
    start("s3");
    LogSeal seal = checkSwitch("raft", s.cluster().nodes());
    s.cluster().nodes().forEach(SimNode::wipe);
    s.heal();
    s.puts(2, 3, 0);

    CompletableFuture<byte[]> response = requestSeal(seal);
    s.until(response::isDone, TIMEOUT, "the leader responds");

    assertThat(response).as("the response to the seal").isCompletedExceptionally();
    assertThat(response.exceptionNow()).hasMessageContaining("data directory that was checked");
    switchTo("raft");
    s.check();
  }

  /** The lost disks could have acknowledged writes while the old log was being deleted. */
  @Test
  void wipedVotersDoNotLeadFromTheOldBucket() {
    for (int voters = 1; voters <= 2; voters++) {
      startCold("s3", voters);
      List<SimNode> nodes = s.cluster().nodes();
      s.puts(1, 3, 0);
      s.untilEqual();
      nodes.forEach(node -> node.writeConfigFile(node.configFile()));
      requestSwitch("raft", nodes);
      awaitGeneration(s.leader(), 1);

      nodes.forEach(SimNode::wipe);
      s.heal();
      s.run(Duration.ofSeconds(15));

      assertThat(nodes).allMatch(node -> node.isUp() && node.generation() == 1);
      assertThat(nodes).as("a wiped leader").noneMatch(node -> hasRole(node, Role.LEADER));
    }
  }

  @Test
  void disksThatWereWipedOnS3DoNotBlockTheNextSwitch() {
    start("raft");
    switchTo("s3");
    SimNode leader = s.leader();
    List<SimNode> followers = List.of(s.follower(1), s.follower(2));
    for (SimNode node : followers) {
      node.wipe();
      node.start();
      s.untilEqual();
      awaitGeneration(node, 1);
    }

    requestSwitch("vsr", List.of(leader, followers.getFirst()));

    for (SimNode node : followers) {
      awaitGeneration(node, 2);
      assertThat(hasRole(node, Role.RECOVERING)).isFalse();
    }
    s.check();
  }

  @Test
  void removedReplicaThatIsRecoveringDoesNotFollowToS3() {
    for (String backend : DISKS) {
      start(backend);
      SimNode leader = s.leader();
      SimNode removed = s.follower(1);
      removed.loseDisk();
      var remove = new MemberChange.Remove(removed.id());
      leader.order(forced(remove));
      s.until(() -> !status(leader).members().has(removed.id()), TIMEOUT, "the removal commits");
      s.puts(2, 3, 0);
      switchTo("s3");
      // Simulated S3 replicas list all initial members until the unregistered ones expire.
      s.until(
          () ->
              s.cluster().nodes().stream()
                  .filter(SimNode::isUp)
                  .noneMatch(peer -> status(peer).members().has(removed.id())),
          Duration.ofMinutes(2),
          "no peer lists the removed replica");

      s.restart(removed);
      s.until(
          () -> removed.isGone() || removed.generation() > 0,
          TIMEOUT,
          "the replica learns of the switch");

      assertThat(removed.generation()).as("the generation of the removed replica").isZero();
      s.check();
    }
  }

  @Test
  void earlierRecoveriesDoNotBlockLaterSwitches() throws CannotRecover {
    start("raft");
    for (SimNode node : s.cluster().nodes()) {
      recoverWithOriginalBackend(node, reportOf(s.leader()));
      s.until(() -> hasRole(node, Role.FOLLOWER), TIMEOUT, "the replica recovers");
      s.untilEqual();
    }

    List.of("vsr", "s3", "paxos", "raft").forEach(this::switchTo);

    s.puts(2, 3, 0);
    s.check();
  }

  @Test
  void membershipChangeBehindAnInheritedSealIsRejected() {
    start("raft");
    SimNode old = s.leader();
    s.cutOneWay(s.follower(1), old);
    s.cutOneWay(s.follower(2), old);
    requestSwitch("vsr");
    s.run(Duration.ofMillis(20));
    long lastSlot = old.disk().lastSlot();
    s.crash(old);
    SimNode next = s.untilAnotherLeads(TIMEOUT, old);
    s.until(() -> next.commitSlot() > lastSlot, TIMEOUT, "the new leader commits the seal");
    assertThat(status(next).seal()).as("the applied seal").isNull();

    var add = new MemberChange.Add(NodeId.of("n4"), "n4:1", true);
    var command = forced(add);
    var acknowledged = new CompletableFuture<Boolean>();
    next.ask(gateway -> gateway.admin(command, ReplyUtils.onReply(acknowledged::complete), 0));
    s.until(acknowledged::isDone, TIMEOUT, "the leader responds");

    assertThat(acknowledged.join()).as("the change is acknowledged").isFalse();
    awaitGeneration(next, 1);
    s.check();
  }

  @Test
  void membershipChangeThatHasWaitedDoesNotUndoALaterOne() {
    start("raft");
    SimNode old = s.leader();
    SimNode next = s.follower(1);
    s.slowApply(next, Duration.ofMillis(300));
    s.puts(1, 2, 0);
    old.order(new AdminCommand.TransferLeadership(next.id()));
    s.until(next::isLeader, TIMEOUT, "the slow replica leads");
    long inherited = next.disk().lastSlot();
    for (int i = 0; i < 5; i++) {
      var _ = s.client(1).put(i, i);
    }
    s.run(Duration.ofMillis(100));

    // The removal waits until the new commands are applied, but the addition does not.
    var acknowledged = new CompletableFuture<Boolean>();
    AdminCommand removal = forced(new MemberChange.Remove(old.id()));
    next.ask(gateway -> gateway.admin(removal, ReplyUtils.onReply(acknowledged::complete), 0));
    s.until(() -> next.report().appliedSlot() > inherited, TIMEOUT, "the takeover is applied");
    next.order(forced(new MemberChange.Add(NodeId.of("n4"), "n4:1", true)));
    s.until(acknowledged::isDone, TIMEOUT, "the leader responds");

    assertThat(acknowledged.join()).as("the overtaken change is acknowledged").isFalse();
  }

  @Test
  void slowDownloadSurvivesAnEmptiedBucket() {
    start("s3");
    SimBucket bucket = s.bucket();
    SimNode late = s.follower(1);
    s.crash(late);
    switchTo("raft");
    List.copyOf(bucket.objects().keySet()).forEach(key -> bucket.plant(key, null));

    s.isolate(late); // Otherwise it learns of the switch before it starts the old backend.
    s.restart(late);
    s.cluster().network().heal();
    awaitPhase(late, BackendSwitchStatus.Phase.DOWNLOADING);
    // This delay exceeds the time after which the S3 backend halts if its log is missing.
    for (NodeId peer : s.cluster().members()) {
      s.cluster()
          .network()
          .link(peer.value(), late.id().value())
          .slow(Duration.ofSeconds(9).toNanos());
    }

    awaitGeneration(late, 1);
    s.check();
  }

  @Test
  void switchedGroupRestartsWithoutItsMembersFiles() {
    for (String backend : DISKS) {
      start("s3");
      switchTo(backend);
      s.puts(2, 3, 0);

      List<SimNode> nodes = s.cluster().nodes();
      GroupIdentity groupId = reportOf(s.leader()).history().id();
      nodes.forEach(s::crash);
      nodes.forEach(node -> node.disk().deleteMembers());
      // Without a leader, a replica may be unable to replay the entries that could change the id.
      nodes.forEach(node -> node.writeConfigFile(node.configFile().withGroupId(groupId)));
      nodes.forEach(s::restart);

      s.until(
          () -> nodes.stream().anyMatch(SimNode::isLeader),
          TIMEOUT,
          "the restored group elects a leader");
      s.puts(3, 3, 0);
      s.check();
    }
  }

  @Test
  void raftElectsThePreviousLeaderEarly() {
    assertEarlyElection("raft");
  }

  @Test
  void paxosElectsThePreviousLeaderEarly() {
    assertEarlyElection("paxos");
  }

  private void assertEarlyElection(String backend) {
    start("vsr");
    SimNode leader = s.leader();
    requestSwitch(backend);
    awaitGeneration(leader, 1);

    // Drop the first requests, as if the peers were still switching.
    s.isolate(leader);
    s.run(Duration.ofMillis(10));
    s.heal();

    s.until(leader::isLeader, Duration.ofMillis(38), "the previous leader is elected");
    s.check();
  }

  private static boolean hasRole(SimNode node, Role role) {
    ReplicaStatus status = node.status();
    return status != null && status.role() == role;
  }
}
