// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.peer;

import static io.quorate.grpc.peer.TransportTestCluster.A;
import static io.quorate.grpc.peer.TransportTestCluster.B;
import static io.quorate.grpc.peer.TransportTestCluster.C;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.core.group.Member;
import io.quorate.core.group.Part;
import io.quorate.grpc.Fixtures;
import io.quorate.grpc.peer.TransportTestCluster.TestReplica;
import io.quorate.node.config.Endpoint;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.FreePorts;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class GrpcTransportTest {

  @Test
  void carriesMessagesBothWaysOverOneConnection() {
    try (TransportTestCluster group = new TransportTestCluster(A, B)) {
      TestReplica a = group.startReplica(A);
      TestReplica b = group.startReplica(B);
      a.awaitConnected(B);
      b.awaitConnected(A);
      a.send(B, TextMessage.of("ping", new byte[] {1, 2, 3}, new byte[0]));
      TextMessage ping = b.next();
      assertThat(ping.text()).isEqualTo("ping");
      assertThat(ping.attachments()).containsExactly(new byte[] {1, 2, 3}, new byte[0]);
      b.send(A, TextMessage.of("pong"), TextMessage.of("pong again"));
      assertThat(a.next().text()).isEqualTo("pong");
      assertThat(a.next().text()).isEqualTo("pong again");
      assertThat(b.senders).containsExactly(A);
      assertThat(a.transport.stats().connects.sum()).isEqualTo(1);
      assertThat(b.transport.stats().connects.sum()).isEqualTo(1);
    }
  }

  @Test
  void preservesSendOrder() {
    try (TransportTestCluster group = new TransportTestCluster(A, B, C)) {
      TestReplica a = group.startReplica(A);
      TestReplica b = group.startReplica(B);
      TestReplica c = group.startReplica(C);
      a.awaitConnected(C);
      b.awaitConnected(C);
      c.awaitConnected(A);
      for (int i = 0; i < 5_000; i++) {
        c.send(A, TextMessage.of(Integer.toString(i)), TextMessage.of(i + "+"));
      }
      for (int i = 0; i < 5_000; i++) {
        assertThat(a.next().text()).isEqualTo(Integer.toString(i));
        assertThat(a.next().text()).isEqualTo(i + "+");
      }
      assertThat(a.transport.stats().counters().get("peer_frames_received"))
          .as("messages are batched into frames")
          .isLessThan(10_000);
    }
  }

  @Test
  void carriesLargeEntries() {
    try (TransportTestCluster group = new TransportTestCluster(A, B)) {
      TestReplica a = group.startReplica(A);
      TestReplica b = group.startReplica(B);
      b.awaitConnected(A);
      byte[] large = new byte[8 << 20];
      new Random(1).nextBytes(large);
      b.send(
          A,
          TextMessage.of("before"),
          TextMessage.of("large", large, large),
          TextMessage.of("after"));
      assertThat(a.next().text()).isEqualTo("before");
      TextMessage received = a.next();
      assertThat(received.attachments()).hasSize(2);
      assertThat(received.attachments().get(0)).isEqualTo(large);
      assertThat(received.attachments().get(1)).isEqualTo(large);
      assertThat(a.next().text()).isEqualTo("after");
    }
  }

  @Test
  void dropsOversizedMessageAndStaysConnected() {
    try (TransportTestCluster group = new TransportTestCluster(A, B)) {
      TestReplica a = group.startReplica(A);
      TestReplica b = group.startReplica(B);
      a.awaitConnected(B);
      a.send(B, TextMessage.of("too large", new byte[80 << 20]), TextMessage.of("fits"));
      assertThat(b.next().text()).isEqualTo("fits");
      assertThat(dropped(a)).isEqualTo(1);
      assertThat(a.transport.stats().connects.sum()).isEqualTo(1);
    }
  }

  @Test
  void countsAndDropsMalformedMessages() {
    try (TransportTestCluster group = new TransportTestCluster(A, B)) {
      TestReplica a = group.startReplica(A);
      TestReplica b = group.startReplica(B);
      a.awaitConnected(B);
      a.send(B, TextMessage.of("!broken"), TextMessage.of("sound"));
      assertThat(b.next().text()).isEqualTo("sound");
      assertThat(b.transport.stats().counters().get("peer_malformed")).isEqualTo(1);
    }
  }

  @Test
  void dropsMessagesWhileDisconnected() {
    try (TransportTestCluster group = new TransportTestCluster(A, B)) {
      TestReplica a = group.startReplica(A);
      a.send(B, TextMessage.of("lost"));
      assertThat(dropped(a)).isEqualTo(1);
      a.send(C, TextMessage.of("to nobody"));
      assertThat(dropped(a)).isEqualTo(2);
    }
  }

  @Test
  void reconnectsAfterPeerRestart() {
    try (TransportTestCluster group = new TransportTestCluster(A, B)) {
      TestReplica a = group.startReplica(A);
      TestReplica first = group.startReplica(B);
      a.awaitConnected(B);
      first.close();
      group.servers.get(B).close();
      Await.until("the disconnect is detected", () -> !a.transport.isConnected(B));
      group.bind(B, group.members.get(B).port());
      TestReplica second = group.startReplica(B);
      a.awaitConnected(B);
      a.send(B, TextMessage.of("welcome back"));
      assertThat(second.next().text()).isEqualTo("welcome back");
    }
  }

  @Test
  void reconnectsAfterDialerRestart() {
    try (TransportTestCluster group = new TransportTestCluster(A, B)) {
      TestReplica b = group.startReplica(B);
      TestReplica first = group.startReplica(A);
      b.awaitConnected(A);
      first.close();
      Await.until("the disconnect is detected", () -> !b.transport.isConnected(A));
      TestReplica second = group.startReplica(A);
      b.awaitConnected(A);
      b.send(A, TextMessage.of("welcome back"));
      assertThat(second.next().text()).isEqualTo("welcome back");
    }
  }

  // A member whose address has changed must initiate the connection, because the peer that normally
  // does so keeps the old address until it restarts.
  @Test
  void memberReconnectsAfterAddressChange() throws IOException {
    try (TransportTestCluster group = new TransportTestCluster(A, B)) {
      PeerConfig outdated = group.config(A);
      SortedMap<NodeId, Endpoint> members = new TreeMap<>(outdated.members());
      members.put(B, new Endpoint("127.0.0.1", FreePorts.nextPort()));
      TestReplica a =
          group.createReplica(
              Fixtures.peerConfig(
                  outdated.group(),
                  A,
                  outdated.runId(),
                  outdated.configurationHash(),
                  members,
                  null,
                  outdated.limits()));
      a.start();
      for (int start = 1; start <= 2; start++) {
        TestReplica moved = group.createReplica(B);
        moved.start();
        a.awaitConnected(B);
        a.send(B, TextMessage.of("found at start " + start));
        assertThat(moved.next().text()).isEqualTo("found at start " + start);
        moved.close();
        Await.until("the disconnect is detected", () -> !a.transport.isConnected(B));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "b"})
  void reportsTheEndOfTheConnectionToARemovedMember(String name) {
    try (TransportTestCluster group = new TransportTestCluster(A, B)) {
      NodeId self = NodeId.of(name);
      NodeId removed = self.equals(A) ? B : A;
      TestReplica replica = group.startReplica(self);
      group.startReplica(removed).awaitConnected(self);
      replica.awaitConnected(removed);
      replica.lost.clear();

      replica.transport.members(List.of(new Member(self, Part.VOTER, "")));

      Await.until("the replica is notified", () -> replica.lost.contains(removed));
    }
  }

  // With the S3 backend, replicas stop dialing a member that has deregistered, so that member must
  // dial them when it restarts.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void deregisteredMemberDialsImmediately(boolean knowsMembersBeforeStart) {
    try (TransportTestCluster group = new TransportTestCluster(A, B)) {
      TestReplica a = group.createReplica(A);
      a.transport.members(List.of(registered(group, A)));
      a.start();
      TestReplica b =
          group.createReplica(withHandshakeTimeout(group.config(B), Duration.ofHours(1)));
      b.handshakeState = new byte[] {1};
      List<Member> both = List.of(registered(group, A), registered(group, B));
      if (knowsMembersBeforeStart) {
        b.transport.members(both);
        b.start();
      } else {
        b.start();
        b.transport.members(both);
      }
      b.awaitConnected(A);
      b.send(A, TextMessage.of("back again"));
      assertThat(a.next().text()).isEqualTo("back again");
    }
  }

  private static Member registered(TransportTestCluster group, NodeId node) {
    return new Member(node, Part.VOTER, group.members.get(node).toString());
  }

  /**
   * Returns a copy with the given handshake timeout. Of two replicas, the one whose name sorts last
   * waits at least this long for the other to connect.
   */
  private static PeerConfig withHandshakeTimeout(PeerConfig config, Duration timeout) {
    PeerConfig.Limits usual = config.limits();
    return Fixtures.peerConfig(
        config.group(),
        config.self(),
        config.runId(),
        config.configurationHash(),
        config.members(),
        null,
        new PeerConfig.Limits(
            usual.queueBytesMax(),
            usual.frameBytesMax(),
            usual.messageBytesMax(),
            usual.backoffMin(),
            usual.backoffMax(),
            usual.mismatchRetry(),
            timeout));
  }

  @Test
  void waitsForListeningPeerToStart() {
    try (TransportTestCluster group = new TransportTestCluster(A, B)) {
      TestReplica b = group.createReplica(B);
      TestReplica a = group.startReplica(A);
      Await.until("an attempt failed", () -> !a.transport.peerProblems().isEmpty());
      assertThat(a.transport.peerProblems().get(B).isPersistent()).isFalse();
      b.start();
      a.awaitConnected(B);
      assertThat(a.transport.peerProblems()).isEmpty();
    }
  }

  @Test
  void deliversNothingAfterClose() {
    try (TransportTestCluster group = new TransportTestCluster(A, B)) {
      TestReplica a = group.startReplica(A);
      TestReplica b = group.startReplica(B);
      a.awaitConnected(B);
      b.awaitConnected(A);
      b.close();
      a.send(B, TextMessage.of("too late"));
      Await.until("the disconnect is detected", () -> !a.transport.isConnected(B));
      assertThat(b.received).isEmpty();
    }
  }

  private static long dropped(TestReplica replica) {
    TransportStats stats = replica.transport.stats();
    return stats.droppedUnconnected.sum() + stats.droppedFull.sum() + stats.droppedTooLarge.sum();
  }
}
