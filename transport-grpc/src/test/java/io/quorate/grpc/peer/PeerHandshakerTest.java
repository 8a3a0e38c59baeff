// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.peer;

import static io.quorate.grpc.peer.TransportTestCluster.A;
import static io.quorate.grpc.peer.TransportTestCluster.B;
import static io.quorate.grpc.peer.TransportTestCluster.C;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.port.MessageCodec.WireMessage;
import io.quorate.grpc.ConnectionFailureReason;
import io.quorate.grpc.ConnectionFailureReason.Kind;
import io.quorate.grpc.FakeServer;
import io.quorate.grpc.TestConfig;
import io.quorate.grpc.TestConfig.Change;
import io.quorate.grpc.codec.FrameCodec;
import io.quorate.grpc.codec.FrameStream;
import io.quorate.grpc.codec.GrpcMethodDescriptors;
import io.quorate.grpc.proto.PeerHello;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.TestMessage;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests that incompatible replicas both report the mismatch and exchange no messages. */
final class PeerHandshakerTest {

  @AutoClose private final TransportTestCluster group = new TransportTestCluster();

  private static ConnectionFailureReason problem(TestReplica replica, NodeId peer) {
    return replica.awaitProblem(peer, ConnectionFailureReason::isPersistent);
  }

  @Test
  void rejectsGroupMismatch() {
    group.bind(A, B);
    TestReplica b = group.startReplica(B, c -> c.group = GroupId.of("ledger"));
    TestReplica a = group.startReplica(A);
    assertThat(problem(a, B).kind()).isEqualTo(Kind.OTHER_GROUP);
    assertThat(problem(a, B).text()).contains("\"ledger\"", "\"orders\"", "quorate.group");
    assertThat(problem(b, A).kind()).isEqualTo(Kind.OTHER_GROUP);
    assertThat(problem(b, A).text()).contains("\"ledger\"", "\"orders\"");
    assertThat(a.transport.isConnected(B)).isFalse();
    assertThat(b.transport.isConnected(A)).isFalse();
  }

  @Test
  void rejectsConfigurationMismatchUntilFixed() {
    group.bind(A, B);
    TestReplica b = group.startReplica(B, c -> c.hash = "0ther");
    TestReplica a = group.startReplica(A);
    assertThat(problem(a, B).kind()).isEqualTo(Kind.OTHER_CONFIGURATION);
    assertThat(problem(a, B).text()).contains("0ther", "5eed", "same settings");
    assertThat(problem(b, A).text()).contains("0ther", "5eed");
    b.close();
    TestReplica corrected = group.startReplica(B);
    a.awaitConnected(B);
    assertThat(a.transport.peerProblems()).isEmpty();
    a.send(B, TestMessage.of("now"));
    assertThat(corrected.next().text()).isEqualTo("now");
  }

  @Test
  void rejectsUnexpectedNodeAtAddress() {
    group.bind(A, B, C);
    group.startReplica(C);
    TestReplica a = group.startReplica(A, c -> c.members.put(B, c.members.get(C)));

    assertThat(problem(a, B).kind()).isEqualTo(Kind.OTHER_NODE);
    assertThat(problem(a, B).text())
        .contains("found node c at " + group.members.get(C), "expected node b", "quorate.members");
    a.awaitConnected(C);
  }

  @Test
  void rejectsUnknownNode() {
    group.bind(A, B);
    group.startReplica(B, c -> c.members.remove(A));
    TestReplica a = group.startReplica(A);
    assertThat(problem(a, B).text()).contains("node a is not among", "quorate.members");
    assertThat(a.transport.isConnected(B)).isFalse();
  }

  @Test
  void rejectsVersionMismatchOnEitherSide() throws IOException {
    TestReplica a = dialFake(() -> FrameCodec.encodeHello(hello(99)));

    assertThat(problem(a, B).kind()).isEqualTo(Kind.OTHER_VERSION);
    assertThat(problem(a, B).text()).contains("99", "uses 2", "same release");

    PeerConfig config =
        new TestConfig().with(c -> c.self = A, c -> c.members = group.members).peer();
    assertThat(PeerHandshaker.check(config, null, config.members(), hello(99)).kind())
        .isEqualTo(Kind.OTHER_VERSION);
    assertThat(PeerHandshaker.check(config, null, config.members(), hello(2))).isNull();
  }

  @Test
  void messagesBeforeTheHandshakeEndTheConnection() throws IOException {
    WireMessage early = new TestMessage.Codec().encode(TestMessage.of("hey"));
    TestReplica a = dialFake(() -> FrameCodec.encodeMessages(List.of(early)));
    Await.until(
        "the malformed frame is counted",
        () -> a.transport.stats().counters().get("peer_malformed") > 0);
    assertThat(a.transport.isConnected(B)).isFalse();
    assertThat(a.received).isEmpty();
  }

  @Test
  void handshakeTimesOut() throws IOException {
    TestReplica a = dialFake(() -> null, c -> c.handshakeTimeout = Duration.ofMillis(50));
    assertThat(a.awaitProblem(B).text()).contains("handshake did not complete within");
  }

  @Test
  void stalledPeerUsesBoundedMemory() throws IOException {
    PeerHello hello = hello(GrpcMethodDescriptors.PROTOCOL_VERSION);
    TestReplica a = dialFake(() -> FrameCodec.encodeHello(hello), c -> c.queueBytesMax = 1 << 20);
    a.awaitConnected(B);
    byte[] piece = new byte[64 << 10];
    Await.until(
        "the queue is full",
        () -> {
          a.send(B, TestMessage.of("piece", piece));
          assertThat(a.transport.queuedBytes(B)).isLessThanOrEqualTo(1 << 20);
          return a.transport.stats().counters().get("peer_dropped_queue_full") > 100;
        });
    // The data buffered by gRPC and the sockets is also bounded, to a few flow control windows.
    assertThat(a.transport.stats().counters().get("peer_bytes_sent")).isLessThan(64L << 20);
    // A full queue drops messages but does not close the connection.
    assertThat(a.transport.isConnected(B)).isTrue();
  }

  private static PeerHello hello(int version) {
    return PeerHello.newBuilder()
        .setProtocolVersion(version)
        .setGroup("orders")
        .setNode("b")
        .setConfigurationHash("5eed")
        .build();
  }

  /** Starts replica A, whose peer B sends only the given response to the handshake. */
  private TestReplica dialFake(Supplier<@Nullable FrameStream> reply, Change... changes)
      throws IOException {
    group.bind(A);
    group.members.put(B, group.network.own(new FakeServer(reply)).endpoint());
    return group.startReplica(A, changes);
  }
}
