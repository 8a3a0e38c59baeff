// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.peer;

import io.quorate.api.NodeId;
import io.quorate.core.port.Transport.Listener;
import io.quorate.core.port.Transport.Rejection;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.grpc.ConnectionFailureReason;
import io.quorate.grpc.mux.ChannelPool;
import io.quorate.grpc.server.GrpcServer;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.TestMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A replica's transport, and the messages and events that it has received. */
final class TestReplica implements Listener, AutoCloseable {
  final GrpcTransport transport;
  final BlockingQueue<TestMessage> received = new LinkedBlockingQueue<>();
  final List<NodeId> handshakes = new CopyOnWriteArrayList<>();
  final List<NodeId> lost = new CopyOnWriteArrayList<>();
  final List<String> events = new CopyOnWriteArrayList<>();
  volatile byte[] handshakeState = {};
  volatile @Nullable Rejection rejection;

  TestReplica(PeerConfig config, GrpcServer server, ChannelPool channels) {
    transport = new GrpcTransport(config, new TestMessage.Codec(), channels, new TransportStats());
    server.servePeers(transport);
  }

  void start() {
    transport.start(this);
  }

  @Override
  public void onMessage(NodeId from, ProtocolMessage message) {

    received.add((TestMessage) message);
  }

  @Override
  public byte[] handshake(NodeId to) {
    return handshakeState;
  }

  @Override
  public @Nullable Rejection admit(NodeId from, byte[] theirs, boolean dialed, boolean compatible) {
    if (compatible) {
      handshakes.add(from);
    }
    return rejection;
  }

  @Override
  public void lost(NodeId from) {
    lost.add(from);
    events.add("lost, monitored: " + transport.isMonitored(from));
  }

  @Override
  public void overdue(NodeId from, long silentNanos) {
    events.add("overdue, monitored: " + transport.isMonitored(from));
  }

  @Override
  public void resumed(NodeId from) {
    events.add("resumed");
  }

  void send(NodeId to, TestMessage... messages) {
    transport.send(to, List.of(messages));
  }

  TestMessage next() {
    Await.until("a message arrived", () -> !received.isEmpty());
    return received.remove();
  }

  /** Waits until there is a problem with a peer, and returns it. */
  ConnectionFailureReason awaitProblem(NodeId peer, Predicate<ConnectionFailureReason> expected) {
    List<ConnectionFailureReason> found = new ArrayList<>();
    Await.until(
        "a problem with " + peer + " is reported",
        () ->
            found.addAll(
                Stream.ofNullable(transport.peerProblems().get(peer)).filter(expected).toList()));
    return found.getFirst();
  }

  ConnectionFailureReason awaitProblem(NodeId peer) {
    return awaitProblem(peer, problem -> true);
  }

  void awaitConnected(NodeId peer) {
    Await.until("there is a connection to " + peer, () -> transport.isConnected(peer));
  }

  @Override
  public void close() {
    transport.close();
  }
}
