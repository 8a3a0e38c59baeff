// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.port.Transport.Listener;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.grpc.EchoRequestHandler;
import io.quorate.grpc.Endpoint;
import io.quorate.grpc.client.GrpcStatusClient;
import io.quorate.grpc.server.GrpcServer;
import io.quorate.grpc.server.ServerBindException;
import io.quorate.grpc.server.ServerConfig;
import io.quorate.sim.contract.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests multiple groups that share one port per process. */
final class SharedPortTest {
  private static final GroupId ORDERS = GroupId.of("orders");
  private static final GroupId STOCK = GroupId.of("stock");
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final List<TestReplica> replicas = new ArrayList<>();

  /** A replica's server and transport, and the messages that it has received. */
  private final class TestReplica implements Listener, AutoCloseable {
    private final GroupId group;
    private final NodeId self;
    private final GrpcServer server;
    private final BlockingQueue<TextMessage> received = new LinkedBlockingQueue<>();
    private GrpcTransport transport;

    TestReplica(GroupId group, NodeId self, Endpoint listen) {
      this.group = group;
      this.self = self;
      server = GrpcServer.bind(config(group, self, listen, ServerConfig.Limits.DEFAULT));
      replicas.add(this);
    }

    void start(SortedMap<NodeId, Endpoint> members) {
      PeerConfig config =
          new PeerConfig(
              group, self, UUID.randomUUID(), "5eed", members, null, TransportTestCluster.QUICK);
      transport = new GrpcTransport(config, new TextMessage.Codec(), server.channels());
      server.servePeers(transport);
      server.serveClients(new EchoRequestHandler());
      transport.start(this);
    }

    @Override
    public void onMessage(NodeId from, ProtocolMessage message) {
      received.add((TextMessage) message);
    }

    @Override
    public void close() {
      if (transport != null) {
        transport.close();
      }
      server.close();
    }
  }

  private static ServerConfig config(
      GroupId group, NodeId self, Endpoint listen, ServerConfig.Limits limits) {
    return new ServerConfig(group, self, listen, new TreeMap<>(), null, limits);
  }

  @AfterEach
  void close() {
    replicas.forEach(TestReplica::close);
  }

  /** Starts two groups of two replicas each, on two shared ports. */
  private void startAll() {
    TestReplica first =
        new TestReplica(ORDERS, TransportTestCluster.A, new Endpoint("127.0.0.1", 0));
    TestReplica second =
        new TestReplica(ORDERS, TransportTestCluster.B, new Endpoint("127.0.0.1", 0));
    SortedMap<NodeId, Endpoint> members = new TreeMap<>();
    members.put(TransportTestCluster.A, first.server.endpoint());
    members.put(TransportTestCluster.B, second.server.endpoint());
    TestReplica third = new TestReplica(STOCK, TransportTestCluster.A, first.server.endpoint());
    TestReplica fourth = new TestReplica(STOCK, TransportTestCluster.B, second.server.endpoint());
    List.of(first, second, third, fourth).forEach(replica -> replica.start(members));
    assertThat(third.server.endpoint()).isEqualTo(first.server.endpoint());
    for (TestReplica replica : replicas) {
      NodeId other =
          replica.self.equals(TransportTestCluster.A)
              ? TransportTestCluster.B
              : TransportTestCluster.A;
      Await.until(replica.group + " is connected", () -> replica.transport.isConnected(other));
    }
  }

  private static TextMessage nextMessage(TestReplica replica) throws InterruptedException {
    Await.until("a message arrived", () -> !replica.received.isEmpty());
    return replica.received.take();
  }

  @Test
  void routesMessagesByGroup() throws InterruptedException {
    startAll();
    replicas.get(0).transport.send(TransportTestCluster.B, List.of(TextMessage.of("to orders")));
    replicas.get(2).transport.send(TransportTestCluster.B, List.of(TextMessage.of("to stock")));
    assertThat(nextMessage(replicas.get(1))).isEqualTo(TextMessage.of("to orders"));
    assertThat(nextMessage(replicas.get(3))).isEqualTo(TextMessage.of("to stock"));
    assertThat(replicas.get(1).received).isEmpty();
  }

  @Test
  void routesStatusRequestByGroup() {
    startAll();
    Endpoint port = replicas.get(0).server.endpoint();
    assertThat(
            Await.value(new GrpcStatusClient(null, STOCK, null).fetchMembers(port, TIMEOUT))
                .group())
        .isEqualTo(STOCK);
    assertThat(
            Await.value(new GrpcStatusClient(null, ORDERS, null).fetchMembers(port, TIMEOUT))
                .group())
        .isEqualTo(ORDERS);
    assertThat(
            Await.value(new GrpcStatusClient(null, null, null).fetchMembers(port, TIMEOUT)).group())
        .isEqualTo(ORDERS);
  }

  @Test
  void closingOneGroupDoesNotAffectOthers() throws InterruptedException {
    startAll();
    replicas.get(0).close();
    Await.until(
        "group orders detects the disconnect",
        () -> !replicas.get(1).transport.isConnected(TransportTestCluster.A));
    replicas.get(2).transport.send(TransportTestCluster.B, List.of(TextMessage.of("still here")));
    assertThat(nextMessage(replicas.get(3))).isEqualTo(TextMessage.of("still here"));
    assertThat(replicas.get(2).transport.stats().connects()).isEqualTo(1);
  }

  @Test
  void sharedPortRequiresSameLimits() {
    startAll();
    ServerConfig.Limits usual = ServerConfig.Limits.DEFAULT;
    ServerConfig.Limits other =
        new ServerConfig.Limits(
            usual.messageBytesMax() / 2,
            usual.commandBytesMax(),
            usual.callsMax(),
            usual.repliesBytesMax(),
            usual.frameBytes());
    Endpoint port = replicas.get(0).server.endpoint();
    assertThatThrownBy(
            () -> GrpcServer.bind(config(GroupId.of("bills"), TransportTestCluster.A, port, other)))
        .isInstanceOf(ServerBindException.class)
        .hasMessageContaining("group orders in this process already uses the port with different")
        .hasMessageContaining("Configure group bills with the same settings or a different port");
  }
}
