// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.peer;

import io.quorate.api.NodeId;
import io.quorate.core.port.MessageCodec;
import io.quorate.core.port.MessageCodec.MalformedMessage;
import io.quorate.core.port.MessageCodec.WireMessage;
import io.quorate.core.port.Transport;
import io.quorate.core.port.Transport.Listener;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.grpc.ConnectionFailureReason;
import io.quorate.grpc.EventLoops;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decodes inbound messages and delivers them to the replica on the receiving event loop. */
final class InboundMessageHandler {
  private static final Logger log = LoggerFactory.getLogger(InboundMessageHandler.class);
  private final EventLoops loops;
  private final Executor handshakes;
  private final MessageCodec codec;
  private final TransportStats stats;
  private volatile @Nullable Listener listener;

  InboundMessageHandler(EventLoops loops, MessageCodec codec, TransportStats stats) {
    this.loops = loops;
    this.handshakes = new HandshakeExecutor(loops.resources());
    this.codec = codec;
    this.stats = stats;
  }

  void open(Listener to) {
    listener = to;
  }

  void close() {
    listener = null;
  }

  boolean isOpen() {
    return listener != null;
  }

  /** Returns the replica state to send to a peer in the handshake. */
  byte[] handshakeState(NodeId to) {
    Listener known = listener;
    return known == null ? new byte[0] : known.handshake(to);
  }

  /**
   * Lets the replica check a peer's handshake state against its own. This runs on a separate thread
   * because it may wait for the disk.
   *
   * @param dialed whether this replica opened the connection
   * @param mismatch the transport's own reason for a rejection, or null
   * @param callback receives the reason for a rejection, or null if the peer is accepted, on the
   *     caller's event loop
   */
  void verifyPeer(
      NodeId from,
      byte[] theirs,
      boolean dialed,
      @Nullable ConnectionFailureReason mismatch,
      Consumer<@Nullable ConnectionFailureReason> callback) {
    Executor loop = loops.current();
    handshakes.execute(() -> {
      Listener known = listener;
      Transport.Rejection refused =
          known == null
              ? new Transport.Rejection("the replica is closing", /* temporary= */ true)
              : known.admit(from, theirs, dialed, mismatch == null);
      ConnectionFailureReason reason = refused == null ? mismatch : reasonOf(refused);
      loop.execute(() -> callback.accept(reason));
    });
  }

  private static ConnectionFailureReason reasonOf(Transport.Rejection rejection) {
    return new ConnectionFailureReason(
        rejection.temporary()
            ? ConnectionFailureReason.Kind.NOT_READY
            : ConnectionFailureReason.Kind.STATE_LOST,
        rejection.reason());
  }

  /** Notifies the replica that an established connection has ended. */
  void onDisconnect(NodeId from) {
    ifOpen(replica -> {
      replica.lost(from);
      replica.flush();
      handshakes.execute(() -> replica.disconnected(from));
    });
  }

  void ifOpen(Consumer<Listener> event) {
    Listener known = listener;
    if (known != null) {
      event.accept(known);
    }
  }

  void deliver(NodeId from, List<WireMessage> messages) {
    Listener to = listener;
    if (to == null) {
      return;
    }
    stats.framesReceived.increment();
    for (WireMessage wire : messages) {
      stats.bytesReceived.add(wire.sizeBytes());
      ProtocolMessage message;
      try {
        message = codec.decode(wire);
      } catch (MalformedMessage e) {
        stats.malformed.increment();
        log.debug("dropped a malformed message from {}: {}", from, e.getMessage());
        continue;
      }
      stats.messagesReceived.increment();
      to.onMessage(from, message);
    }
    to.flush();
  }
}
