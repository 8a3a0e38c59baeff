// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.peer;

import io.grpc.ServerServiceDefinition;
import io.quorate.api.NodeId;
import io.quorate.core.group.Member;
import io.quorate.core.port.MessageCodec;
import io.quorate.core.port.Transport;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.grpc.ConnectionProblem;
import io.quorate.grpc.Endpoint;
import io.quorate.grpc.SharedChannels;
import io.quorate.grpc.TlsFiles;
import io.quorate.grpc.codec.QuorateMethods;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Messages between the replicas of a group over gRPC.
 *
 * <p>There is one stream between two replicas, dialled by the one whose name comes first, and used
 * by both. If that one does not come for a while the other one dials: its address may have changed,
 * and not every replica knows the new one yet. It dials without waiting if {@link #members} gives
 * the peer's address. The stream begins with a handshake; replicas that do not fit (another group,
 * another version, settings that differ) tell so, once, at both ends, and try again slowly: see
 * {@link #peerProblems()}. A lost connection is made anew with growing waits.
 *
 * <p>What is sent while there is no connection is dropped. What waits for a slow peer is bounded in
 * bytes; beyond that the newest messages are dropped. Messages to one peer arrive in the order in
 * which one thread sent them, as long as the connection lasts, but for those that {@linkplain
 * ProtocolMessage#mayOvertake may overtake} others; and they are gathered into frames, so many
 * small ones cost little more than one.
 *
 * <p>Everything runs on the shared event loops, the listener included. The peers' connections
 * arrive through {@link #service()}, which the node's {@link io.quorate.grpc.server.GrpcServer}
 * offers.
 */
public final class GrpcTransport implements Transport {
  private final MessageCodec codec;
  private final TransportStats stats = new TransportStats();
  private final PeerInbox inbox;
  private final Peers peers;
  private final ServerServiceDefinition service;

  /**
   * Prepares a transport with connections of its own; nothing happens before {@link #start}.
   *
   * @throws IllegalArgumentException the TLS files are of no use
   */
  public GrpcTransport(PeerConfig config, MessageCodec codec) {
    this(config, codec, new SharedChannels(config.tls(), config.limits().messageBytesMax()));
  }

  /**
   * Prepares a transport that shares connections with those of other groups.
   *
   * @param channels of the port at which this replica is reached
   * @throws IllegalArgumentException the TLS files are of no use
   */
  public GrpcTransport(PeerConfig config, MessageCodec codec, SharedChannels channels) {
    TlsFiles tls = config.tls();
    if (tls != null) {
      tls.verify();
    }
    this.codec = codec;
    inbox = new PeerInbox(codec, stats);
    peers = new Peers(config, channels, inbox, stats);
    PeerAcceptor acceptor = new PeerAcceptor(config, peers, inbox, stats);
    service =
        ServerServiceDefinition.builder(QuorateMethods.PEER_SERVICE)
            .addMethod(QuorateMethods.EXCHANGE, acceptor)
            .addMethod(QuorateMethods.OVERTAKE, new FastLane.Acceptor(acceptor, inbox))
            .build();
  }

  /** What the node's server must offer for other replicas to reach this one. */
  public ServerServiceDefinition service() {
    return service;
  }

  @Override
  public void start(Listener listener) {
    inbox.open(listener);
    peers.start();
  }

  @Override
  public void members(List<Member> members) {
    peers.members(members);
  }

  /** Where the members are now, this replica included. */
  public SortedMap<NodeId, Endpoint> addresses() {
    return peers.addresses();
  }

  @Override
  public void send(NodeId to, List<ProtocolMessage> messages) {
    PeerLink link = peers.link(to);
    if (link == null) {
      stats.droppedUnconnected.add(messages.size());
      return;
    }
    link.send(messages, codec);
  }

  /** Whether there is a connection to a peer. */
  public boolean connected(NodeId peer) {
    PeerLink link = peers.link(peer);
    return link != null && link.connected();
  }

  /** Bytes that wait to be sent to a peer. */
  public long queuedBytes(NodeId peer) {
    PeerLink link = peers.link(peer);
    PeerStream stream = link == null ? null : link.live();
    return stream == null ? 0 : stream.queuedBytes();
  }

  /** Why there is no connection, for each peer without one of which a reason is known. */
  public SortedMap<NodeId, ConnectionProblem> peerProblems() {
    SortedMap<NodeId, ConnectionProblem> problems = new TreeMap<>();
    peers
        .links()
        .forEach((node, link) -> {
          ConnectionProblem problem = link.problem();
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

  /** What was sent, received and dropped. */
  public TransportStats stats() {
    return stats;
  }

  /** Ends all connections without waiting; no message is handed on from now on. */
  @Override
  public void close() {
    inbox.close();
    peers.close();
  }
}
