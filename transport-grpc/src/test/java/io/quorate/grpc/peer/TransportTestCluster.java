// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.peer;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.port.Transport.Listener;
import io.quorate.core.port.Transport.Rejection;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.grpc.Fixtures;
import io.quorate.grpc.ListenAddress;
import io.quorate.grpc.TlsFiles;
import io.quorate.grpc.mux.ChannelPool;
import io.quorate.grpc.server.GrpcServer;
import io.quorate.grpc.server.ServerConfig;
import io.quorate.node.config.Endpoint;
import io.quorate.sim.contract.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;

/** Runs the transports of one group on ephemeral loopback ports. */
final class TransportTestCluster implements AutoCloseable {
  static final NodeId A = NodeId.of("a");
  static final NodeId B = NodeId.of("b");
  static final NodeId C = NodeId.of("c");

  static final PeerConfig.Limits QUICK =
      new PeerConfig.Limits(
          64L << 20,
          4 << 20,
          80 << 20,
          Duration.ofMillis(5),
          Duration.ofMillis(50),
          Duration.ofMillis(50),
          Duration.ofSeconds(3));

  /** A replica's transport and the messages that it has received. */
  final class TestReplica implements Listener, AutoCloseable {
    final GrpcTransport transport;
    final BlockingQueue<TextMessage> received = new LinkedBlockingQueue<>();
    final List<NodeId> senders = new ArrayList<>();
    final List<NodeId> handshakes = new CopyOnWriteArrayList<>();
    final List<NodeId> lost = new CopyOnWriteArrayList<>();
    volatile byte[] handshakeState = {};
    volatile @Nullable Rejection rejection;

    private TestReplica(PeerConfig config) {
      transport =
          new GrpcTransport(
              config, new TextMessage.Codec(), new ChannelPool(), new TransportStats());
      servers.get(config.self()).servePeers(transport);
    }

    void start() {
      transport.start(this);
    }

    @Override
    public synchronized void onMessage(NodeId from, ProtocolMessage message) {
      senders.add(from);
      received.add((TextMessage) message);
    }

    @Override
    public byte[] handshake(NodeId to) {
      return handshakeState;
    }

    @Override
    public @Nullable Rejection admit(
        NodeId from, byte[] theirs, boolean dialed, boolean compatible) {
      if (compatible) {
        handshakes.add(from);
      }
      return rejection;
    }

    @Override
    public void lost(NodeId from) {
      lost.add(from);
    }

    void send(NodeId to, TextMessage... messages) {
      transport.send(to, List.of(messages));
    }

    TextMessage next() {
      Await.until("a message arrived", () -> !received.isEmpty());
      return received.remove();
    }

    void awaitConnected(NodeId peer) {
      Await.until("there is a connection to " + peer, () -> transport.isConnected(peer));
    }

    @Override
    public void close() {
      transport.close();
    }
  }

  final SortedMap<NodeId, GrpcServer> servers = new TreeMap<>();
  final SortedMap<NodeId, Endpoint> members = new TreeMap<>();
  private final List<TestReplica> replicas = new ArrayList<>();

  TransportTestCluster(NodeId... nodes) {
    for (NodeId node : nodes) {
      bind(node, 0);
    }
  }

  void bind(NodeId node, int port) {
    bind(node, port, null);
  }

  void bind(NodeId node, int port, @Nullable TlsFiles tls) {
    GrpcServer server =
        GrpcServer.bind(
            Fixtures.serverConfig(
                GroupId.of("orders"),
                node,
                new ListenAddress("127.0.0.1", port),
                new TreeMap<>(),
                tls,
                ServerConfig.Limits.DEFAULT));
    servers.put(node, server);
    members.put(node, server.endpoint());
  }

  PeerConfig config(NodeId node) {
    return Fixtures.peerConfig(
        GroupId.of("orders"), node, UUID.randomUUID(), "5eed", members, null, QUICK);
  }

  TestReplica createReplica(NodeId node) {
    return createReplica(config(node));
  }

  TestReplica createReplica(PeerConfig config) {
    TestReplica replica = new TestReplica(config);
    replicas.add(replica);
    return replica;
  }

  TestReplica startReplica(NodeId node) {
    TestReplica replica = createReplica(node);
    replica.start();
    return replica;
  }

  @Override
  public void close() {
    replicas.forEach(TestReplica::close);
    servers.values().forEach(GrpcServer::close);
  }
}
