// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.peer;

import io.quorate.api.NodeId;
import io.quorate.core.group.Member;
import io.quorate.core.port.MessageCodec;
import io.quorate.core.port.Transport;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.core.sleep.CongestionDetector;
import io.quorate.core.sleep.WakeUpPacer;
import io.quorate.grpc.ConnectionFailureReason;
import io.quorate.grpc.mux.ChannelPool;
import io.quorate.grpc.mux.StreamAcceptor;
import io.quorate.node.config.Endpoint;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Carries messages between the replicas of a group over gRPC.
 *
 * <p>Each pair of replicas shares one bidirectional stream, dialed by the replica whose name sorts
 * first. If no connection arrives for a while, the other replica dials instead, because its peer
 * may have an outdated address for it. It dials immediately if {@link #members} provides the peer's
 * address. The stream starts with a handshake. If the group, version or settings do not match, both
 * replicas log the problem once and retry slowly (see {@link #peerProblems()}). Lost connections
 * are reestablished with exponential backoff.
 *
 * <p>Messages sent while disconnected are dropped. Each peer's send queue is bounded in bytes, and
 * new messages are dropped when it is full. Within one connection, messages from one thread arrive
 * in order, except that {@linkplain ProtocolMessage#mayOvertake priority messages} are sent ahead
 * of queued ones. Messages are batched into frames, which reduces the per-message overhead.
 *
 * <p>I/O and message delivery to the listener run on the shared event loops. Inbound connections
 * arrive through {@link #acceptor()}, which is registered with the node's {@link
 * io.quorate.grpc.server.GrpcServer}.
 */
public final class GrpcTransport implements Transport {
  private final NodeId self;
  private final WakeUpPacer wakeUps;
  private final MessageCodec codec;
  private final TransportStats stats;
  private final InboundMessageHandler inbox;
  private final PeerRegistry peers;
  private final CongestionDetector congestion;
  private final CongestionDetector.Registration load;
  private final PeerAcceptor acceptor;

  /**
   * Creates a transport, which is inactive until {@link #start}.
   *
   * @param channels the connection pool of this replica's port, which other groups may share
   * @param stats new counters, or those of the previous transport after a backend switch
   */
  public GrpcTransport(
      PeerConfig config, MessageCodec codec, ChannelPool channels, TransportStats stats) {
    this.stats = stats;
    congestion = config.loops().congestion();
    load = congestion.register();
    this.codec = codec;
    self = config.self();
    wakeUps = channels.wakeUps();
    inbox = new InboundMessageHandler(config.loops(), codec, stats);
    peers = new PeerRegistry(config, channels, inbox, stats);
    acceptor = new PeerAcceptor(peers);
  }

  /** Returns the handler to which the node's server must pass the streams of peers. */
  public StreamAcceptor.Handler acceptor() {
    return acceptor;
  }

  @Override
  public void start(Listener listener) {
    inbox.open(listener);
    peers.start();
  }

  @Override
  public void members(List<Member> members) {
    peers.updateMembers(members);
  }

  /** Returns the current addresses of all members, including this replica. */
  public SortedMap<NodeId, Endpoint> addresses() {
    return peers.addresses();
  }

  @Override
  public void send(NodeId to, List<ProtocolMessage> messages) {
    PeerStream stream = activeStream(to);
    if (stream == null) {
      stats.droppedUnconnected.add(messages.size());
      return;
    }
    for (ProtocolMessage message : messages) {
      stream.offer(codec.encode(message), message.mayOvertake());
    }
    stream.flush();
  }

  private @Nullable PeerStream activeStream(NodeId peer) {
    PeerLink link = peers.link(peer);
    return link == null ? null : link.activeStream();
  }

  @Override
  public boolean isMonitored(NodeId peer) {
    PeerStream stream = activeStream(peer);
    return stream == null ? peer.equals(self) : stream.isMonitored();
  }

  @Override
  public long reserveWakeUpNanos() {
    return wakeUps.reserve(System.nanoTime(), isOverloaded());
  }

  @Override
  public void setAwake(boolean awake) {
    load.setAwake(awake);
  }

  @Override
  public boolean isOverloaded() {
    return congestion.hadGap(System.nanoTime());
  }

  @Override
  public long congestionNanos() {
    return congestion.delayNanos(System.nanoTime());
  }

  /** Returns true if the peer is connected. */
  public boolean isConnected(NodeId peer) {
    return activeStream(peer) != null;
  }

  /** Returns the number of bytes queued for a peer. */
  public long queuedBytes(NodeId peer) {
    PeerStream stream = activeStream(peer);
    return stream == null ? 0 : stream.queuedBytes();
  }

  /** Returns the last known connection problem of each disconnected peer. */
  public SortedMap<NodeId, ConnectionFailureReason> peerProblems() {
    SortedMap<NodeId, ConnectionFailureReason> problems = new TreeMap<>();
    peers
        .links()
        .forEach((node, link) -> {
          ConnectionFailureReason problem = link.problem();
          if (problem != null) {
            problems.put(node, problem);
          }
        });
    return problems;
  }

  @Override
  public SortedMap<String, Long> counters() {
    return stats.counters();
  }

  /** Returns the counters of sent, received and dropped messages. */
  public TransportStats stats() {
    return stats;
  }

  /** Closes all connections without waiting, and stops delivering messages. */
  @Override
  public void close() {
    load.close();
    inbox.close();
    peers.close();
  }
}
