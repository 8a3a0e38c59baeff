// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.peer;

import static io.quorate.grpc.peer.TransportTestCluster.A;
import static io.quorate.grpc.peer.TransportTestCluster.B;
import static io.quorate.grpc.peer.TransportTestCluster.C;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.core.group.Member;
import io.quorate.core.group.Part;
import io.quorate.node.config.Endpoint;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.FreePorts;
import io.quorate.sim.contract.TestMessage;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class GrpcTransportTest {

  @AutoClose private final TransportTestCluster group = new TransportTestCluster();

  @Test
  void dropsOversizedAndMalformedMessagesAndKeepsItsOneConnection() {
    group.bind(A, B);
    TestReplica a = group.startReplica(A);
    TestReplica b = group.startReplica(B);
    a.awaitConnected(B);

    a.send(B, TestMessage.of("too large", new byte[80 << 20]), TestMessage.of("fits"));
    assertThat(b.next().text()).isEqualTo("fits");
    assertThat(dropped(a)).isEqualTo(1);

    a.send(B, TestMessage.of("!broken"), TestMessage.of("sound"));
    assertThat(b.next().text()).isEqualTo("sound");
    assertThat(b.transport.stats().counters().get("peer_malformed")).isEqualTo(1);

    b.send(A, TestMessage.of("pong"));
    assertThat(a.next().text()).isEqualTo("pong");
    assertThat(a.transport.stats().connects.sum()).isEqualTo(1);
    assertThat(b.transport.stats().connects.sum()).isEqualTo(1);
  }

  @Test
  void dropsMessagesWhileDisconnected() {
    group.bind(A, B);
    TestReplica a = group.startReplica(A);
    a.send(B, TestMessage.of("lost"));
    assertThat(dropped(a)).isEqualTo(1);
    a.send(C, TestMessage.of("to nobody"));
    assertThat(dropped(a)).isEqualTo(2);
  }

  @Test
  void reconnectsAfterDialerRestart() {
    group.bind(A, B);
    TestReplica b = group.startReplica(B);
    TestReplica first = group.startReplica(A);
    b.awaitConnected(A);
    first.close();
    Await.until("the disconnect is detected", () -> !b.transport.isConnected(A));
    TestReplica second = group.startReplica(A);
    b.awaitConnected(A);
    b.send(A, TestMessage.of("welcome back"));
    assertThat(second.next().text()).isEqualTo("welcome back");
  }

  // A member whose address has changed must initiate the connection, because the peer that normally
  // does so keeps the old address until it restarts.
  @Test
  void memberReconnectsAfterAddressChange() throws IOException {
    group.bind(A, B);
    var outdated = new Endpoint("127.0.0.1", FreePorts.nextPort());
    TestReplica a = group.startReplica(A, c -> c.members.put(B, outdated));
    for (int start = 1; start <= 2; start++) {
      TestReplica moved = group.createReplica(B);
      moved.start();
      a.awaitConnected(B);
      a.send(B, TestMessage.of("found at start " + start));
      assertThat(moved.next().text()).isEqualTo("found at start " + start);
      moved.close();
      Await.until("the disconnect is detected", () -> !a.transport.isConnected(B));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "b"})
  void reportsTheEndOfTheConnectionToARemovedMember(String name) {
    group.bind(A, B);
    NodeId self = NodeId.of(name);
    NodeId removed = self.equals(A) ? B : A;
    TestReplica replica = group.startReplica(self);
    group.startReplica(removed).awaitConnected(self);
    replica.awaitConnected(removed);
    replica.lost.clear();

    replica.transport.members(List.of(new Member(self, Part.VOTER, "")));

    Await.until("the replica is notified", () -> replica.lost.contains(removed));
  }

  // With the S3 backend, replicas stop dialing a member that has deregistered, so that member must
  // dial them when it restarts.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void deregisteredMemberDialsImmediately(boolean knowsMembersBeforeStart) {
    group.bind(A, B);
    TestReplica a = group.createReplica(A);
    a.transport.members(List.of(registered(A)));
    a.start();
    // The replica whose name sorts last normally waits at least this long for the other.
    TestReplica b = group.createReplica(B, c -> c.handshakeTimeout = Duration.ofHours(1));
    b.handshakeState = new byte[] {1};
    List<Member> both = List.of(registered(A), registered(B));
    if (knowsMembersBeforeStart) {
      b.transport.members(both);
      b.start();
    } else {
      b.start();
      b.transport.members(both);
    }
    b.awaitConnected(A);
    b.send(A, TestMessage.of("back again"));
    assertThat(a.next().text()).isEqualTo("back again");
  }

  private Member registered(NodeId node) {
    return new Member(node, Part.VOTER, group.members.get(node).toString());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void waitsForListeningPeerToStart(boolean created) {
    group.bind(A, B);
    if (created) {
      group.createReplica(B);
    }
    TestReplica a = group.startReplica(A);
    var problem = a.awaitProblem(B);
    assertThat(problem.isPersistent()).isFalse();
    assertThat(problem.text()).contains(created ? "not running" : "starting");

    group.startReplica(B);
    a.awaitConnected(B);
    assertThat(a.transport.peerProblems()).isEmpty();
  }

  @Test
  void deliversNothingAfterClose() {
    group.bind(A, B);
    TestReplica a = group.startReplica(A);
    TestReplica b = group.startReplica(B);
    a.awaitConnected(B);
    b.awaitConnected(A);
    b.close();
    a.send(B, TestMessage.of("too late"));
    Await.until("the disconnect is detected", () -> !a.transport.isConnected(B));
    assertThat(b.received).isEmpty();
  }

  private static long dropped(TestReplica replica) {
    TransportStats stats = replica.transport.stats();
    return stats.droppedUnconnected.sum() + stats.droppedFull.sum() + stats.droppedTooLarge.sum();
  }
}
