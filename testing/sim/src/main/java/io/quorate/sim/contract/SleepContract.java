// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import static io.quorate.sim.contract.SharedMachinesFixture.asleep;
import static io.quorate.sim.contract.SharedMachinesFixture.statusOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.api.Role;
import io.quorate.api.SessionOptions;
import io.quorate.core.balance.LeaderPreference;
import io.quorate.core.group.ChangeRequest;
import io.quorate.core.group.MemberChange;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.core.protocol.StopReason;
import io.quorate.core.quorum.AdaptiveTimeout;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimMachines;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.net.SimNetwork;
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.workload.IdleSessionClient;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that idle groups on shared machines sleep, and that they wake when they must. */
public interface SleepContract {
  /** Returns the backend with its default settings. */
  SimBackend withDefaultTimeouts();

  /** Returns the backend with lease reads enabled. */
  SimBackend withLeases();

  @Test
  default void idleGroupsSendOnlySlowHeartbeats() {
    Scenario s = asleep(this::withDefaultTimeouts, 2).first;
    long sent = s.cluster().network().sent();
    long elections = s.count("leader.elected");
    s.run(Duration.ofMinutes(2));
    assertThat(s.cluster().network().sent() - sent)
        .as("messages in two minutes")
        .isBetween(16L, s.cluster().bucket() == null ? 40L : 140L);
    s.puts(1, 1, 0);
    assertThat(s.count("leader.elected")).isEqualTo(elections);
    s.check();
  }

  @Test
  default void aKilledSleepingLeaderIsReplaced() {
    var hosts = asleep(this::withDefaultTimeouts, 3);
    SimNode old = hosts.first.leader();
    hosts.kill(old.id());
    hosts.first.untilAnotherLeads(
        ofMillis(hosts.first.cluster().bucket() == null ? 60 : 1500), old);
    hosts.awaitSleep();
    hosts.groups.forEach(Scenario::heal);
    hosts.awaitSleep();
  }

  @Test
  default void aReplicaWithoutConnectionsIsQuietUntilAPeerReturns() {
    var hosts = asleep(this::withDefaultTimeouts, 1);
    Scenario s = hosts.first;
    hosts.kill(s.node(1).id());
    hosts.kill(s.node(2).id());
    s.run(Duration.ofSeconds(30));
    var metrics = SimMachines.runtimeOf(s.node(3)).components().metrics();
    long sent = metrics.messagesSent().sum();
    s.run(Duration.ofSeconds(60));
    if (s.cluster().bucket() == null) {
      assertThat(metrics.messagesSent().sum() - sent).as("messages in a minute").isLessThan(30);
    }
    s.heal();
    s.until(() -> s.cluster().leader() != null, Duration.ofSeconds(3), "a leader is elected");
    hosts.awaitSleep();
    s.check();
  }

  @Test
  default void congestionNeitherCausesNorPreventsAnElection() {
    var hosts = asleep(this::withDefaultTimeouts, 1);
    Scenario s = hosts.first;
    SimNode old = s.leader();
    long changes = hosts.roleChanges();
    hosts.machines.congest(old.id());
    s.puts(1, 1, 0);
    hosts.awaitSleep();
    assertThat(hosts.roleChanges()).isEqualTo(changes);

    s.cluster().machines().forEach(hosts.machines::congest);
    hosts.kill(old.id());
    s.untilAnotherLeads(Duration.ofSeconds(5), old);
    hosts.awaitSleep();
    s.check();
  }

  @Test
  default void aSleepingLeaderThatShutsDownTransfersLeadership() {
    Scenario s = asleep(this::withDefaultTimeouts, 1).first;
    SimNode old = s.leader();
    old.shutDown(() -> {});
    s.untilAnotherLeads(ofMillis(100), old);
  }

  @Test
  default void aHungSleepingLeaderIsReplacedAndLaterFollows() {
    var hosts = asleep(this::withDefaultTimeouts, 1);
    Scenario s = hosts.first;
    s.run(Duration.ofMinutes(1));
    SimNode old = s.leader();
    s.pause(old);
    s.untilAnotherLeads(failover(s), old);
    hosts.awaitSleep();
    s.resume(old);
    s.until(() -> !old.isLeader(), ofSeconds(1), "the old leader steps down");
    hosts.awaitSleep();
  }

  @Test
  default void anIsolatedSleepingLeaderServesNoStaleLeaseRead() {
    Scenario s = asleep(this::withLeases, 2).first;
    s.await(s.client(1).put(1, 1));
    s.run(ofSeconds(3));
    // The second group keeps the process heartbeats going.
    SimNode old = s.leader();
    s.follower(1).loseConnection(old.id());
    s.follower(2).loseConnection(old.id());
    s.isolate(old);
    s.untilAnotherLeads(ofSeconds(10), old);
    s.cluster().network().link("c2", old.id().value()).cut();
    s.await(s.client(2).put(1, 2));
    var read = s.client(1).get(1, ReadConsistency.LEASE);
    s.await(read);
    assertThat(read.value()).isEqualTo(2);
    s.check();
  }

  @Test
  default void theSlowHeartbeatRevealsALeaderThatHangsInALiveProcess() {
    Scenario s = asleep(this::withDefaultTimeouts, 2).first;
    SimNode old = s.leader();
    s.pause(old);
    s.untilAnotherLeads(ofSeconds(40), old);
  }

  @Test
  default void aLeaderThatWakesRestartsTheTimersOfItsFollowers() {
    Scenario s = asleep(this::withDefaultTimeouts, 2).first;
    SimNode old = s.leader();
    old.order(new AdminCommand.TransferLeadership(old.id()));
    s.run(ofMillis(20));
    s.pause(old);
    s.untilAnotherLeads(failover(s), old);
  }

  @Test
  default void aLeaderThatHaltsWithoutAnotherTurnWakesItsFollowers() {
    Scenario s = asleep(this::withDefaultTimeouts, 2).first;
    SimNode old = s.leader();
    old.expectHaltWithoutRestart();
    s.pause(old); // A loop that has thrown an exception never runs again.
    SimMachines.runtimeOf(old).halt(StopReason.UNEXPECTED_ERROR, "the loop failed");
    s.untilAnotherLeads(failover(s), old);
  }

  @Test
  default void aCommandAtAFollowerRevealsALeaderThatHangsInALiveProcess() {
    Scenario s = asleep(this::withDefaultTimeouts, 2).first;
    SimNode old = s.leader();
    s.pause(old);
    s.until(s.client(1).put(1, 1)::succeeded, ofSeconds(10), "the write succeeds");
  }

  @Test
  default void wakingOnSlowLinksChangesNoRole() {
    var hosts = new SharedMachinesFixture(this::withDefaultTimeouts, 1, 1);
    Scenario s = hosts.first;
    SimNetwork network = s.cluster().network();
    for (NodeId from : s.cluster().machines()) {
      for (NodeId to : s.cluster().machines()) {
        network.link(from.value(), to.value()).slow(ofMillis(200).toNanos());
      }
    }
    s.run(ofSeconds(15));
    hosts.awaitSleep();
    long changes = hosts.roleChanges();
    s.run(Duration.ofMinutes(3));
    hosts.awaitSleep();
    s.follower(1).order(new AdminCommand.TransferLeadership(null)); // Rejected, but wakes it.
    s.run(ofSeconds(3));
    assertThat(hosts.roleChanges()).as("role changes").isEqualTo(changes);
  }

  @Test
  default void fallingAsleepOnCongestedLinksChangesNoRole() {
    var hosts = asleep(this::withDefaultTimeouts, 1);
    Scenario s = hosts.first;
    long changes = hosts.roleChanges();
    s.puts(1, 1, 0);
    s.run(ofSeconds(1));
    long sent = s.cluster().network().sent();
    s.until(() -> s.cluster().network().sent() >= sent + 2, ofSeconds(1), "the last heartbeat");
    // Another group's snapshot delays all regular messages for five seconds.
    for (int i = 1; i <= 2; i++) {
      String from = s.leader().id().value();
      String to = s.follower(i).id().value();
      s.cluster().network().link(from, to).slow(ofSeconds(5).toNanos());
      s.cluster().network().carry(from, to, 1 << 20, () -> {});
      s.cluster().network().link(from, to).slow(-ofSeconds(5).toNanos());
    }
    s.run(ofSeconds(6));
    assertThat(hosts.roleChanges()).as("role changes").isEqualTo(changes);
  }

  @Test
  default void aSleepingLeaderReportsTheSilenceOfADeadFollower() {
    var hosts = asleep(this::withDefaultTimeouts, 1);
    NodeId dead = hosts.first.follower(1).id();
    hosts.kill(dead);
    hosts.first.run(ofSeconds(8));
    hosts.awaitSleep();
    assertThat(statusOf(hosts.first.leader()).peers())
        .filteredOn(peer -> peer.silentNanos() > ofSeconds(7).toNanos())
        .extracting(ReplicaStatus.Peer::node)
        .containsExactly(dead);
  }

  @Test
  default void timersFireAndSessionsExpireDuringSleep() {
    var hosts = asleep(this::withDefaultTimeouts, 1);
    Scenario s = hosts.first;
    s.await(s.client(1).schedule(1, ofSeconds(5)));
    hosts.awaitSleep();
    s.until(() -> s.count("timer.fired") == 1, ofSeconds(5), "the timer fires");
    var abandoned = new IdleSessionClient(s.world(), s.cluster(), ofSeconds(5));
    s.until(abandoned::isExpired, ofSeconds(6), "the session expires");
    s.check();
  }

  @Test
  default void aPreferredMemberTakesOverFromASleepingLeader() {
    var hosts = new SharedMachinesFixture(this::withDefaultTimeouts, 1, 1);
    Scenario s = hosts.first;
    var preference = new LeaderPreference(List.of(s.node(3).id()), () -> false, ofSeconds(5));
    s.cluster().members().forEach(node -> s.cluster().settings().preferLeaders(node, preference));
    hosts.awaitSleep();
    hosts.kill(s.node(3).id());
    hosts.awaitSleep();
    s.heal();
    s.until(s.node(3)::isLeader, ofSeconds(15), "n3 leads");
    hosts.awaitSleep();
  }

  @Test
  default void aGroupWithAnUnmonitoredPeerStaysAwake() {
    var hosts = new SharedMachinesFixture(this::withDefaultTimeouts, 1, 1);
    Scenario s = hosts.first;
    s.until(() -> s.cluster().leader() != null, ofSeconds(10), "a leader is elected");
    hosts.machines.disableHeartbeats(s.follower(1).id());
    s.run(ofSeconds(10));
    assertThat(s.cluster().network().namesSeen()).doesNotContain("Sleep", "Wake");
  }

  @Test
  default void electionsArePacedUnlessACallerWaits() {
    var hosts = asleep(this::withDefaultTimeouts, 1);
    Scenario s = hosts.first;
    hosts.machines.reserveWakeUps(5000);
    hosts.kill(s.leader().id());
    s.run(ofSeconds(3));
    assertThat(s.cluster().leader()).as("the leader before the group's turn").isNull();
    assertThat(s.cluster().nodes())
        .filteredOn(SimNode::isLive)
        .extracting(SimNode::report)
        .noneMatch(ReplicaReport::healthy);
    s.until(s.client(1).put(1, 1)::succeeded, ofSeconds(4), "the write succeeds");
  }

  @Test
  default void sleepingGroupsRecoverFromRandomFaults() {
    new SharedMachinesFixture(this::withDefaultTimeouts, 3, 1).runRandomFaults();
  }

  @Test
  @Tag("slow")
  default void sleepingGroupsRecoverFromManyRandomFaults() {
    for (int seed = 2; seed <= 40; seed++) {
      var hosts =
          new SharedMachinesFixture(
              seed % 3 == 0 ? this::withLeases : this::withDefaultTimeouts, 3, seed);
      assertThatCode(hosts::runRandomFaults).as("seed %s", seed).doesNotThrowAnyException();
    }
  }

  @Test
  default void aPauseDuringSleepExpiresNoLiveSession() {
    Scenario s = Scenario.of(withDefaultTimeouts()).nodes(1).startCold();
    var machines = new SimMachines(List.of(s.cluster()));
    var client = s.client(1, new SessionOptions(SessionOptions.Order.SUBMISSION, ofSeconds(12)));
    s.await(client.add(1, 1));
    s.until(() -> SharedMachinesFixture.isAsleep(s), ofSeconds(3), "the group sleeps");
    machines.replicasOn(s.leader().id()).forEach(s::pause);
    s.run(ofSeconds(40));
    s.heal();
    s.run(ofSeconds(3));
    s.await(client.add(1, 1));
    s.check();
  }

  /** The scenarios for backends that replicate to a quorum. */
  interface WithQuorum extends SleepContract {
    @Test
    default void queueingInCongestedProcessesChangesNoRole() {
      var hosts = asleep(this::withDefaultTimeouts, 2);
      Scenario s = hosts.first;
      s.cluster().machines().forEach(hosts.machines::congest);
      long changes = hosts.roleChanges();
      // The second group keeps the process heartbeats going while a replica waits for a thread.
      for (List<SimNode> queued :
          List.of(List.of(s.leader()), List.of(s.follower(1), s.follower(2)))) {
        s.run(ofSeconds(5));
        SimNode running = queued.size() == 1 ? s.follower(1) : s.leader();
        var wakeUp = new AdminCommand.TransferLeadership(s.leader().id());
        queued.forEach(s::pause);
        running.order(wakeUp);
        s.run(ofMillis(1500));
        queued.forEach(s::resume);
        hosts.awaitSleep();
      }
      assertThat(hosts.roleChanges()).as("role changes").isEqualTo(changes);
    }

    @Test
    default void longQueuesAfterAStallChangeNoRole() {
      var hosts = asleep(this::withDefaultTimeouts, 2);
      Scenario s = hosts.first;
      SimNode leader = s.leader();
      SimNode follower = s.follower(1);
      s.cluster().machines().forEach(hosts.machines::congest);
      s.run(ofSeconds(1));
      long changes = hosts.roleChanges();
      hosts.groups.forEach(group -> group.pause(group.cluster().node(leader.id())));
      s.run(ofMillis(1500));
      hosts.groups.forEach(group -> group.resume(group.cluster().node(leader.id())));

      s.pause(leader);
      follower.order(new AdminCommand.TransferLeadership(leader.id()));
      s.run(ofSeconds(4));

      assertThat(hosts.roleChanges()).as("role changes").isEqualTo(changes);
    }

    @Test
    default void timersThatExpireDuringAPauseWakeNoReplica() {
      var hosts = asleep(this::withDefaultTimeouts, 2);
      Scenario s = hosts.first;
      SimNode leader = s.leader();
      List<SimNode> followers = List.of(s.follower(1), s.follower(2));
      s.cluster().nodes().forEach(s::pause);
      s.run(ofSeconds(40));
      long sent = s.cluster().network().sent();

      followers.forEach(s::resume);
      s.run(ofSeconds(2));
      s.resume(leader);
      s.run(ofSeconds(1));

      assertThat(s.cluster().network().sent() - sent).as("messages after the pause").isEqualTo(2);
    }

    @Test
    default void overloadedFollowersReplaceAHungLeaderWithoutACaller() {
      var hosts = asleep(this::withDefaultTimeouts, 2);
      Scenario s = hosts.first;
      SimNode old = s.leader();
      s.cluster().machines().forEach(hosts.machines::congest);
      s.pause(old);
      s.untilAnotherLeads(ofSeconds(55), old);
    }

    @Test
    default void anOverloadedLeaderNoticesHungFollowersWithoutACaller() {
      var hosts = asleep(this::withDefaultTimeouts, 2);
      Scenario s = hosts.first;
      SimNode old = s.leader();
      hosts.machines.congest(old.id());
      List.of(s.follower(1), s.follower(2)).forEach(s::pause);
      s.until(() -> !old.isLeader(), ofSeconds(125), "the leader steps down");
    }

    @Test
    default void aCongestedLeaderSendsFewRetries() {
      var hosts = asleep(this::withDefaultTimeouts, 2);
      Scenario s = hosts.first;
      s.cluster().machines().forEach(hosts.machines::congest);
      s.run(ofSeconds(1));
      s.puts(1, 1, 0);
      List.of(s.follower(1), s.follower(2)).forEach(s::pause);
      long sent = s.world().coverage().count("net.untraced message");

      s.run(ofMillis(1500));

      assertThat(s.world().coverage().count("net.untraced message") - sent)
          .as("verification messages")
          .isEqualTo(2);
    }

    @Test
    default void congestedFollowersReplaceALeaderThatHangsInALiveProcess() {
      var hosts = asleep(this::withDefaultTimeouts, 2);
      Scenario s = hosts.first;
      SimNode old = s.leader();
      s.cluster().machines().forEach(hosts.machines::congest);
      s.puts(1, 1, 0);
      s.pause(old);
      s.untilAnotherLeads(ofSeconds(5), old);
    }

    @Test
    default void aCongestedLeaderWhoseFollowersHangStepsDown() {
      var hosts = asleep(this::withDefaultTimeouts, 2);
      Scenario s = hosts.first;
      SimNode old = s.leader();
      hosts.machines.congest(old.id());
      List.of(s.follower(1), s.follower(2)).forEach(s::pause);
      old.order(new AdminCommand.TransferLeadership(old.id()));
      s.until(() -> !old.isLeader(), ofSeconds(4), "the leader steps down");
    }

    @Test
    default void aSleepingLeaderWithoutAQuorumStepsDown() {
      Scenario s = asleep(this::withDefaultTimeouts, 1).first;
      SimNode old = s.leader();
      s.isolate(old);
      s.until(() -> !old.isLeader(), ofSeconds(1), "the leader steps down");
    }

    @Test
    default void sleepDoesNotPreserveTheWarmUpTimeout() {
      Scenario s = asleep(this::withDefaultTimeouts, 1).first;

      assertThat(statusOf(s.follower(1)).details())
          .containsEntry(AdaptiveTimeout.DELAY_DETAIL, "0");
    }

    @Test
    default void aLeaderWithATaskStepsDownWithoutPacing() {
      var hosts = asleep(this::withDefaultTimeouts, 1);
      SimNode old = hosts.first.leader();
      SimMachines.runtimeOf(old).onLeaderTask();
      hosts.machines.reserveWakeUps(5000);
      hosts.first.isolate(old);
      hosts.first.until(() -> !old.isLeader(), ofSeconds(1), "the leader steps down");
    }

    @Test
    default void aGroupSleepsUntilTheVoterThatBlocksARecoveryReturns() {
      var hosts = SharedMachinesFixture.asleepWithLostDisk(this::withDefaultTimeouts);
      Scenario s = hosts.first;
      s.run(ofSeconds(45));
      hosts.awaitSleep();

      s.restart(s.node(4));

      s.until(() -> statusOf(s.node(5)).role() != Role.RECOVERING, ofSeconds(1), "n5 recovers");
      hosts.awaitSleep();
      s.check();
    }

    @Test
    default void removingTheVoterThatBlocksARecoveryCompletesIt() {
      Scenario s = SharedMachinesFixture.asleepWithLostDisk(this::withDefaultTimeouts).first;
      var removal = new ChangeRequest(new MemberChange.Remove(s.node(4).id()), null, true);

      s.leader().order(new AdminCommand.ChangeMembers(removal));

      s.until(() -> statusOf(s.node(5)).role() != Role.RECOVERING, ofSeconds(1), "n5 recovers");
    }

    @Test
    default void aRecoveringReplicaWakesWhenItReachesTheVoterThatBlocksIt() {
      var hosts = SharedMachinesFixture.asleepWithLostDisk(this::withDefaultTimeouts);
      Scenario s = hosts.first;
      s.cutOneWay(s.node(4), s.node(5));
      s.cutOneWay(s.node(5), s.node(4));
      s.restart(s.node(4));
      s.run(ofSeconds(10));
      hosts.awaitSleep();

      s.heal();

      s.until(() -> statusOf(s.node(5)).role() != Role.RECOVERING, ofSeconds(1), "n5 recovers");
    }

    @Test
    default void aRecoveringReplicaDoesNotCompleteTheQuorumOfASleepingLeader() {
      var hosts = SharedMachinesFixture.asleepWithLostDisk(this::withDefaultTimeouts);
      Scenario s = hosts.first;
      SimNode old = s.leader();
      // Only a Paxos acceptor is silent while it recovers. Other leaders count it when awake too.
      if (statusOf(old).peers().stream()
          .anyMatch(peer -> peer.node().equals(s.node(5).id()) && peer.matchSlot() == 0)) {
        hosts.kill(s.follower(1).id());
        s.until(() -> !old.isLeader(), ofSeconds(2), "the leader steps down");
      }
    }

    @Test
    default void aReplicaWhoseAdditionWasLostDoesNotKeepTheLeaderAwake() {
      Scenario s = Scenario.of(withDefaultTimeouts()).nodes(1).startCold();
      var _ = new SimMachines(List.of(s.cluster()));
      s.puts(1, 3, 0);
      SimNode leader = s.leader();
      s.stallDisk(leader, ofSeconds(1));
      s.happens("add n2");
      s.run(ofMillis(500));
      s.crash(leader);
      s.run(ofSeconds(1));
      s.restart(leader);
      s.run(ofSeconds(10));

      s.until(
          () -> statusOf(leader).details().containsKey("asleep"), ofSeconds(5), "the group sleeps");
    }

    @Test
    default void aLearnerFindsItsSleepingLeaderAfterAPartition() {
      Scenario s = asleep(this::withDefaultTimeouts, 1).first;
      s.happens("add-learner n4");
      s.run(ofSeconds(4));
      s.isolate(s.node(4));
      s.run(ofSeconds(3));
      s.heal();
      s.until(() -> statusOf(s.node(4)).leader() != null, ofSeconds(1), "n4 knows the leader");
    }

    @Test
    default void aSleepingLeaderUpdatesALearnerThatReturns() {
      var hosts = asleep(this::withDefaultTimeouts, 1);
      Scenario s = hosts.first;
      s.happens("add-learner n4");
      s.run(ofSeconds(3));
      // A learner does not campaign, so only the transport can report its return.
      for (boolean restarts : List.of(false, true)) {
        hosts.awaitSleep();
        if (restarts) {
          hosts.kill(s.node(4).id());
        } else {
          s.isolate(s.node(4));
        }
        s.puts(1, 1, 0);
        s.run(ofSeconds(4));
        s.heal();
        s.until(
            () -> s.node(4).commitSlot() == s.leader().commitSlot(),
            ofSeconds(2),
            "the learner catches up");
      }
    }
  }

  private static Duration failover(Scenario s) {
    return ofMillis(s.cluster().bucket() == null ? 600 : 3000);
  }
}
