// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.peer;

import io.quorate.api.NodeId;
import io.quorate.core.port.Transport.Listener;
import io.quorate.core.port.Transport.Rejection;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.grpc.TestConfig;
import io.quorate.grpc.TestConfig.Change;
import io.quorate.grpc.TestNetwork;
import io.quorate.grpc.TlsFiles;
import io.quorate.grpc.mux.ChannelPool;
import io.quorate.grpc.server.GrpcServer;
import io.quorate.node.config.Endpoint;
import io.quorate.sim.contract.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;

/** Runs the transports of one group on ephemeral loopback ports. */
final class TransportTestCluster {
  static final NodeId A = NodeId.of("a");
  static final NodeId B = NodeId.of("b");
  static final NodeId C = NodeId.of("c");

  /** A replica's transport and the messages that it has received. */
  final class TestReplica implements Listener, AutoCloseable {
    final GrpcTransport transport;
    final BlockingQueue<TextMessage> received = new LinkedBlockingQueue<>();
    final List<NodeId> senders = new ArrayList<>();
    final List<NodeId> handshakes = new CopyOnWriteArrayList<>();
    final List<NodeId> lost = new CopyOnWriteArrayList<>();
    volatile byte[] handshakeState = {};
    volatile @Nullable Rejection rejection;

    private TestReplica(PeerConfig config, GrpcServer server) {
      transport =
          new GrpcTransport(
              config,
              new TextMessage.Codec(),
              new ChannelPool(TestConfig.LOOPS),
              new TransportStats());
      server.servePeers(transport);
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
  final TestNetwork network = new TestNetwork();

  void bind(NodeId... nodes) {
    List.of(nodes).forEach(node -> bindTls(node, null));
  }

  void bindTls(NodeId node, @Nullable TlsFiles tls) {
    GrpcServer server = network.bind(c -> c.self = node, c -> c.tls = tls);
    servers.put(node, server);
    members.put(node, server.endpoint());
  }

  TestReplica createReplica(NodeId node, Change... changes) {
    var config = new TestConfig().with(c -> c.self = node, c -> c.members.putAll(members));
    return network.own(new TestReplica(config.with(changes).peer(), servers.get(node)));
  }

  TestReplica startReplica(NodeId node, Change... changes) {
    TestReplica replica = createReplica(node, changes);
    replica.start();
    return replica;
  }

  /** Called through {@code @AutoClose}. */
  public void close() throws Exception {
    network.close();
  }
}
