// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.ReadConsistency;
import io.quorate.core.port.ReplicaReport;
import io.quorate.s3.S3Config;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.objectstore.Hold;
import io.quorate.sim.workload.KvClient.Pending;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replicas that reach the bucket but not each other, with the default settings. */
public final class UnreachablePeersTest extends S3ScenarioTestBase {
  private static final Duration SETTLE = Duration.ofSeconds(20);
  private static final Duration MINUTE = Duration.ofMinutes(1);

  public UnreachablePeersTest() {
    start(3, S3Config.defaults());
  }

  /** Cuts all links, and waits until the first leader has learned of its successor. */
  private SimNode cutAllLinks() {
    s.cluster().nodes().forEach(s::isolate);
    s.run(SETTLE);
    assertThat(root().epoch()).as("the epoch after the links were cut").isEqualTo(2);
    return s.leader();
  }

  private static ReplicaReport reportOf(SimNode node) {
    return Objects.requireNonNull(node.report());
  }

  private void assertLeaderKept() {
    assertThat(root().epoch()).as("the epoch").isEqualTo(2);
    s.check();
  }

  @Test
  void idleGroupKeepsItsLeaderAndFollowersReportTheCause() {
    SimNode leader = cutAllLinks();
    s.run(Duration.ofMinutes(12)); // Longer than member-timeout.
    assertThat(reportOf(leader).healthy()).isTrue();
    ReplicaReport follower = reportOf(s.follower(1));
    assertThat(follower.healthy()).isFalse();
    assertThat(follower.health()).startsWith("no connection to the leader " + leader.id());
    s.heal();
    s.run(Duration.ofSeconds(5));
    assertThat(s.cluster().nodes()).allMatch(node -> reportOf(node).healthy());
    assertLeaderKept();
  }

  @Test
  void newClientsWriteAndReadWithoutATakeover() {
    cutAllLinks();
    for (int client = 3; client < 9; client++) {
      s.await(s.client(client).put(1, client));
      s.run(SETTLE);
      assertThat(read(client + 6, 1, ReadConsistency.LINEARIZABLE)).isEqualTo(client);
      s.run(SETTLE);
    }
    assertLeaderKept();
  }

  @Test
  void requestThatIsNotRetriedCausesNoTakeover() {
    cutAllLinks();
    s.happens("read-from " + s.follower(1).id());
    s.run(MINUTE);
    assertLeaderKept();
  }

  @Test
  void isolatedReplicaDoesNotDeposeItsSuccessor() {
    s.isolate(s.leader());
    s.run(MINUTE);
    assertLeaderKept();
  }

  @Test
  void slowStoreCausesNoTakeover() {
    cutAllLinks();
    s.happens("store-slow - by 800ms for 100s");
    s.run(MINUTE);
    assertLeaderKept();
  }

  @ParameterizedTest
  @ValueSource(strings = {"crash", "pause", "store-cut"})
  void failedLeaderIsReplacedWithinThreeSeconds(String fault) {
    SimNode leader = cutAllLinks();
    s.happens(fault + " " + leader.id() + " for 1000s");
    // Some writes pass a cut, and would rightly count as heartbeats.
    bucket().hold(request -> request.node().equals(leader.id()), Integer.MAX_VALUE);
    s.untilAnotherLeads(Duration.ofSeconds(3), leader);
    s.run(MINUTE);
    assertThat(root().epoch()).isEqualTo(3);
    s.check();
  }

  @Test
  void newLeaderServesAlthoughASilentPeerKeepsReconnecting() {
    SimNode old = s.leader();
    SimNode successor = s.follower(1);
    SimNode flapping = s.follower(2);
    s.happens("store-cut " + flapping.id() + " for 1000s");
    s.cutOneWay(flapping, successor);
    s.await(s.client(1).put(1, 1));
    s.crash(old); // No peer has confirmed the successor's result yet.

    Pending write = s.client(2).put(1, 2);
    for (int i = 0; i < 10; i++) {
      s.crash(flapping);
      s.restart(flapping);
      s.run(Duration.ofSeconds(1));
    }

    assertThat(write.succeeded()).as("the new leader serves").isTrue();
  }

  @Test
  void hungLeaderGivesUpLeadershipInAConnectedGroup() {
    transferFromHungLeader(s.leader());
  }

  @Test
  void hungLeaderGivesUpLeadershipWithoutConnections() {
    transferFromHungLeader(cutAllLinks());
  }

  /** The runtime requests such a transfer after {@code apply-timeout}. */
  private void transferFromHungLeader(SimNode leader) {
    s.slowApply(leader, Duration.ofHours(1));
    for (int client = 1; client <= 2; client++) {
      s.client(client).put(client, 11);
      s.run(Duration.ofSeconds(1));
    }
    transfer(s.follower(1));
    s.untilAnotherLeads(SETTLE, leader);
    s.await(s.client(3).put(3, 11));
  }

  @Test
  void followerTakesOverForAWaitingWriter() {
    callWithoutReachingTheLeader(true);
  }

  @Test
  void followerTakesOverForAWaitingReader() {
    callWithoutReachingTheLeader(false);
  }

  private void callWithoutReachingTheLeader(boolean write) {
    SimNode leader = cutAllLinks();
    s.happens("cut-client c1 " + leader.id());
    s.happens("cut-client c2 " + leader.id());
    Pending call = write ? s.client(1).put(1, 11) : s.client(1).get(1);
    s.until(call::succeeded, Duration.ofSeconds(30), "the client is served");
    s.check();
  }

  @Test
  void followerTakesOverFromALeaderInARestartLoop() {
    SimNode leader = cutAllLinks();
    s.happens("cut-client c1 " + leader.id());
    Pending write = s.client(1).put(1, 11);
    for (int i = 0; i < 4; i++) {
      s.run(Duration.ofSeconds(7));
      s.crash(leader);
      s.restart(leader);
    }
    assertThat(write.succeeded()).as("the client is served").isTrue();
  }

  @Test
  void leaderWithAWriterIsKeptAlthoughOthersWait() {
    callTheLeaderWhileAnotherClientWaits(true);
  }

  @Test
  void leaderWithAReaderIsKeptAlthoughOthersWait() {
    callTheLeaderWhileAnotherClientWaits(false);
  }

  private void callTheLeaderWhileAnotherClientWaits(boolean write) {
    SimNode leader = cutAllLinks();
    s.happens("cut-client c1 " + leader.id());
    s.client(1).put(1, 11);
    for (int i = 0; i < 12; i++) {
      s.await(write ? s.client(2).put(2, i) : s.client(2).get(2));
      s.run(Duration.ofSeconds(5));
    }
    assertLeaderKept();
  }

  /** Lets an isolated replica take over. Client 2 reaches only it, and client 1 only the others. */
  private void electIsolatedLeader() {
    SimNode isolated = s.follower(1);
    s.isolate(isolated);
    s.run(SETTLE);
    assertThat(s.leader()).isEqualTo(isolated);
    s.happens("cut-client c1 " + isolated.id());
    s.happens("cut-client c2 " + s.follower(1).id());
    s.happens("cut-client c2 " + s.follower(2).id());
  }

  @Test
  void majorityTakesOverFromAnIsolatedLeaderThatHasAClient() {
    electIsolatedLeader();

    for (int i = 0; i < 12; i++) {
      Pending write = s.client(1).put(1, i);
      s.client(2).get(2);
      s.run(Duration.ofSeconds(5));
      assertThat(i < 4 || write.succeeded()).as("the majority serves its client").isTrue();
    }
    assertThat(root().epoch()).as("the epoch").isEqualTo(3);
  }

  @Test
  void majorityTakesOverFromAnIsolatedLeaderWhoseLogGrows() {
    electIsolatedLeader();

    for (int i = 0; i < 8; i++) {
      Pending write = s.client(1).put(1, i);
      for (int j = 0; j < 25; j++) {
        s.client(2).put(2, j);
        s.run(Duration.ofMillis(200));
      }
      assertThat(i < 5 || write.succeeded()).as("the majority serves its client").isTrue();
    }

    assertThat(root().epoch()).as("the epoch").isEqualTo(3);
  }

  @Test
  void connectedGroupDoesNotSignalThroughTheBucket() {
    Hold signals = bucket().hold(sent -> sent.key().contains("/probe/"), 1);
    SimNode old = s.leader();
    transfer(null);
    awaitNewLeader(old);
    s.run(MINUTE);
    s.crash(s.follower(1));
    s.run(MINUTE);
    assertThat(signals.holds()).isFalse();
  }

  @Test
  void signalsEndAfterTheLinksAreRepaired() {
    cutAllLinks();
    s.heal();
    s.run(SETTLE);
    Hold signals = bucket().hold(sent -> sent.key().contains("/probe/"), 1);
    s.run(MINUTE);
    assertThat(signals.holds()).isFalse();
  }
}
