// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.peer;

import static io.quorate.grpc.peer.TransportTestCluster.A;
import static io.quorate.grpc.peer.TransportTestCluster.B;
import static io.quorate.grpc.peer.TransportTestCluster.C;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ServerCall;
import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.grpc.ConnectionFailureReason;
import io.quorate.grpc.ConnectionFailureReason.Kind;
import io.quorate.grpc.FakeServer;
import io.quorate.grpc.Fixtures;
import io.quorate.grpc.codec.GrpcMethodDescriptors;
import io.quorate.grpc.codec.PeerFrame;
import io.quorate.grpc.peer.TransportTestCluster.TestReplica;
import io.quorate.grpc.proto.PeerHello;
import io.quorate.sim.contract.Await;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests that incompatible replicas both report the mismatch and exchange no messages. */
final class PeerHandshakerTest {

  private static ConnectionFailureReason problem(TestReplica replica, NodeId peer) {
    Await.until(
        "a persistent problem with " + peer + " is reported",
        () -> {
          ConnectionFailureReason problem = replica.transport.peerProblems().get(peer);
          return problem != null && problem.isPersistent();
        });
    return replica.transport.peerProblems().get(peer);
  }

  @Test
  void rejectsGroupMismatch() {
    try (TransportTestCluster group = new TransportTestCluster(A, B)) {
      PeerConfig config = group.config(B);
      TestReplica b =
          group.createReplica(
              Fixtures.peerConfig(
                  GroupId.of("ledger"),
                  B,
                  config.runId(),
                  config.configurationHash(),
                  config.members(),
                  null,
                  TransportTestCluster.QUICK));
      b.start();
      TestReplica a = group.startReplica(A);
      assertThat(problem(a, B).kind()).isEqualTo(Kind.OTHER_GROUP);
      assertThat(problem(a, B).text()).contains("\"ledger\"", "\"orders\"", "quorate.group");
      assertThat(problem(b, A).kind()).isEqualTo(Kind.OTHER_GROUP);
      assertThat(problem(b, A).text()).contains("\"ledger\"", "\"orders\"");
      assertThat(a.transport.isConnected(B)).isFalse();
      assertThat(b.transport.isConnected(A)).isFalse();
    }
  }

  @Test
  void rejectsConfigurationMismatchUntilFixed() {
    try (TransportTestCluster group = new TransportTestCluster(A, B)) {
      PeerConfig config = group.config(B);
      TestReplica b =
          group.createReplica(
              Fixtures.peerConfig(
                  config.group(),
                  B,
                  config.runId(),
                  "0ther",
                  config.members(),
                  null,
                  TransportTestCluster.QUICK));
      b.start();
      TestReplica a = group.startReplica(A);
      assertThat(problem(a, B).kind()).isEqualTo(Kind.OTHER_CONFIGURATION);
      assertThat(problem(a, B).text()).contains("0ther", "5eed", "same settings");
      assertThat(problem(b, A).text()).contains("0ther", "5eed");
      b.close();
      TestReplica corrected = group.startReplica(B);
      a.awaitConnected(B);
      assertThat(a.transport.peerProblems()).isEmpty();
      a.send(B, TextMessage.of("now"));
      assertThat(corrected.next().text()).isEqualTo("now");
    }
  }

  @Test
  void rejectsUnexpectedNodeAtAddress() {
    try (TransportTestCluster group = new TransportTestCluster(A, B, C)) {
      group.startReplica(C);
      var swapped = new TreeMap<>(group.members);
      swapped.put(B, group.members.get(C));
      TestReplica a =
          group.createReplica(
              Fixtures.peerConfig(
                  GroupId.of("orders"),
                  A,
                  UUID.randomUUID(),
                  "5eed",
                  swapped,
                  null,
                  TransportTestCluster.QUICK));
      a.start();
      assertThat(problem(a, B).kind()).isEqualTo(Kind.OTHER_NODE);
      assertThat(problem(a, B).text())
          .contains(
              "found node c at " + group.members.get(C), "expected node b", "quorate.members");
      a.awaitConnected(C);
    }
  }

  @Test
  void rejectsUnknownNode() {
    try (TransportTestCluster group = new TransportTestCluster(A, B)) {
      var withoutA = new TreeMap<>(group.members);
      withoutA.remove(A);
      TestReplica b =
          group.createReplica(
              Fixtures.peerConfig(
                  GroupId.of("orders"),
                  B,
                  UUID.randomUUID(),
                  "5eed",
                  withoutA,
                  null,
                  TransportTestCluster.QUICK));
      b.start();
      TestReplica a = group.startReplica(A);
      assertThat(problem(a, B).text()).contains("node a is not among", "quorate.members");
      assertThat(a.transport.isConnected(B)).isFalse();
    }
  }

  @Test
  void rejectsVersionMismatchOnEitherSide() {
    PeerHello.Builder hello =
        PeerHello.newBuilder().setGroup("orders").setNode("b").setConfigurationHash("5eed");
    try (TransportTestCluster group = new TransportTestCluster(A);
        FakeServer newer =
            new FakeServer(
                GrpcMethodDescriptors.EXCHANGE,
                (call, frame) ->
                    call.sendMessage(new PeerFrame.Hello(hello.setProtocolVersion(99).build())))) {
      group.members.put(B, newer.endpoint());
      TestReplica a = group.startReplica(A);
      assertThat(problem(a, B).kind()).isEqualTo(Kind.OTHER_VERSION);
      assertThat(problem(a, B).text()).contains("99", "uses 2", "same release");
    }
    PeerConfig config;
    try (TransportTestCluster group = new TransportTestCluster(A, B)) {
      config = group.config(A);
    }
    assertThat(
            PeerHandshaker.check(
                    config, null, config.members(), hello.setProtocolVersion(99).build())
                .kind())
        .isEqualTo(Kind.OTHER_VERSION);
    assertThat(
            PeerHandshaker.check(
                config, null, config.members(), hello.setProtocolVersion(2).build()))
        .isNull();
  }

  @Test
  void messagesBeforeTheHandshakeEndTheConnection() {
    try (TransportTestCluster group = new TransportTestCluster(A);
        FakeServer misbehaving =
            new FakeServer(
                GrpcMethodDescriptors.EXCHANGE,
                (ServerCall<PeerFrame, PeerFrame> call, PeerFrame frame) ->
                    call.sendMessage(
                        new PeerFrame.Messages(
                            List.of(new TextMessage.Codec().encode(TextMessage.of("hey"))))))) {
      group.members.put(B, misbehaving.endpoint());
      TestReplica a = group.startReplica(A);
      Await.until(
          "the malformed frame is counted",
          () -> a.transport.stats().counters().get("peer_malformed") > 0);
      assertThat(a.transport.isConnected(B)).isFalse();
      assertThat(a.received).isEmpty();
    }
  }

  @Test
  void handshakeTimesOut() {
    try (TransportTestCluster group = new TransportTestCluster(A);
        FakeServer silent = new FakeServer(GrpcMethodDescriptors.EXCHANGE, (call, frame) -> {})) {
      group.members.put(B, silent.endpoint());
      PeerConfig.Limits shortTimeout =
          new PeerConfig.Limits(
              1 << 20,
              1 << 20,
              1 << 20,
              TransportTestCluster.QUICK.backoffMin(),
              TransportTestCluster.QUICK.backoffMax(),
              TransportTestCluster.QUICK.mismatchRetry(),
              java.time.Duration.ofMillis(50));
      TestReplica a =
          group.createReplica(
              Fixtures.peerConfig(
                  GroupId.of("orders"),
                  A,
                  UUID.randomUUID(),
                  "5eed",
                  group.members,
                  null,
                  shortTimeout));
      a.start();
      Await.until(
          "a connection problem is reported", () -> a.transport.peerProblems().containsKey(B));
      assertThat(a.transport.peerProblems().get(B).text())
          .contains("handshake did not complete within");
    }
  }

  @Test
  void stalledPeerUsesBoundedMemory() {
    PeerHello hello =
        PeerHello.newBuilder()
            .setProtocolVersion(GrpcMethodDescriptors.PROTOCOL_VERSION)
            .setGroup("orders")
            .setNode("b")
            .setConfigurationHash("5eed")
            .build();
    PeerConfig.Limits small =
        new PeerConfig.Limits(
            1 << 20,
            256 << 10,
            80 << 20,
            TransportTestCluster.QUICK.backoffMin(),
            TransportTestCluster.QUICK.backoffMax(),
            TransportTestCluster.QUICK.mismatchRetry(),
            TransportTestCluster.QUICK.handshakeTimeout());
    try (TransportTestCluster group = new TransportTestCluster(A);
        FakeServer stalled =
            new FakeServer(
                GrpcMethodDescriptors.EXCHANGE,
                (call, frame) -> call.sendMessage(new PeerFrame.Hello(hello)))) {
      group.members.put(B, stalled.endpoint());
      TestReplica a =
          group.createReplica(
              Fixtures.peerConfig(
                  GroupId.of("orders"), A, UUID.randomUUID(), "5eed", group.members, null, small));
      a.start();
      a.awaitConnected(B);
      byte[] piece = new byte[64 << 10];
      Await.until(
          "the queue is full",
          () -> {
            a.send(B, TextMessage.of("piece", piece));
            assertThat(a.transport.queuedBytes(B)).isLessThanOrEqualTo(1 << 20);
            return a.transport.stats().counters().get("peer_dropped_queue_full") > 100;
          });
      // The data buffered by gRPC and the sockets is also bounded, to a few flow control windows.
      assertThat(a.transport.stats().counters().get("peer_bytes_sent")).isLessThan(64L << 20);
      // A full queue drops messages but does not close the connection.
      assertThat(a.transport.isConnected(B)).isTrue();
    }
  }
}
