// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.peer;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Status;
import io.quorate.api.NodeId;
import io.quorate.core.port.HandshakeSequence;
import io.quorate.core.port.MessageCodec.WireMessage;
import io.quorate.core.runtime.ReplicaLogger;
import io.quorate.grpc.ConnectionFailureReason;
import io.quorate.grpc.codec.Frame;
import io.quorate.grpc.codec.FrameListener;
import io.quorate.grpc.codec.MessageStream;
import io.quorate.grpc.proto.PeerHello;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The base class for both ends of a stream between two replicas. Callbacks run serially on one
 * event loop.
 */
abstract class PeerConnection extends FrameListener
    implements HandshakeSequence.End<ConnectionFailureReason> {
  final MessageStream<Frame> wire;
  final PeerStream stream;
  private final PeerRegistry peers;

  /** The peer's name, or null while a caller has not sent a valid one. */
  @Nullable NodeId peer;

  /** The random id of the peer's process, which its handshake contains. */
  @Nullable UUID runId;

  boolean ended;
  private @Nullable PeerLink established;

  PeerConnection(PeerRegistry peers, MessageStream<Frame> wire) {
    this.peers = peers;
    this.wire = wire;
    this.stream = new PeerStream(peers.config.limits(), peers.stats);
  }

  void start() {
    wire.start(this);
    stream.attach(wire);
  }

  NodeId peer() {
    return Objects.requireNonNull(peer);
  }

  abstract void onHandshake(PeerHello hello);

  @Override
  protected void onHello(byte[] message) throws InvalidProtocolBufferException {
    PeerHello hello = PeerHello.parseFrom(message);
    runId = new UUID(hello.getIncarnationHigh(), hello.getIncarnationLow());
    onHandshake(hello);
  }

  @Override
  public boolean isConnected() {
    PeerLink link = peers.link(peer());
    return link != null && link.isConnected();
  }

  /** Starts to deliver messages, and makes this the stream on which the link sends. */
  void activate(PeerLink link) {
    established = link;
    stream.open(peers.config.loops().current());
    link.onEstablished(stream, Objects.requireNonNull(runId));
    wire.request();
  }

  void startPriorityStream(MessageStream<Frame> second) {
    second.start(new PriorityStream(second, stream, peer(), peers.inbox));
  }

  @Override
  protected boolean isEstablished() {
    return established != null;
  }

  @Override
  protected void onMessages(List<WireMessage> messages) {
    peers.inbox.deliver(peer(), messages);
    wire.request();
  }

  @Override
  public void onReady() {
    stream.drain();
  }

  @Override
  protected void fail(String received) {
    peers.stats.malformed.increment();
    ReplicaLogger.of(PeerConnection.class, peers.config.context())
        .warn(
            "closing the connection to {}: received {}",
            peer == null ? "an unknown peer" : peer,
            received);
    stream.close(Status.INVALID_ARGUMENT.withDescription(received));
  }

  /** Handles the end of the stream. Returns true if that has disconnected the peer. */
  boolean end() {
    ended = true;
    stream.onEnded();
    boolean lost = established != null && peers.onStreamEnded(established, stream);
    if (lost) {
      peers.inbox.onDisconnect(peer());
    }
    return lost;
  }
}
