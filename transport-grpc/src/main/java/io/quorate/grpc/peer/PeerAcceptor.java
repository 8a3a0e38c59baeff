// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.peer;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.quorate.api.NodeId;
import io.quorate.core.port.HandshakeSequence;
import io.quorate.core.runtime.ReplicaLogger;
import io.quorate.grpc.CertificateNames;
import io.quorate.grpc.ConnectionFailureReason;
import io.quorate.grpc.EventLoops;
import io.quorate.grpc.InboundConnections;
import io.quorate.grpc.MessageStream;
import io.quorate.grpc.codec.PeerFrame;
import io.quorate.grpc.codec.RefusalCodec;
import io.quorate.grpc.proto.PeerHello;
import java.net.SocketAddress;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Accepts inbound peer connections. */
final class PeerAcceptor implements ServerCallHandler<PeerFrame, PeerFrame> {

  private final Logger log;
  private final PeerConfig config;
  private final PeerRegistry peers;
  private final InboundMessageHandler inbox;
  private final TransportStats stats;
  private final Map<SocketAddress, InboundStream> byAddress = new ConcurrentHashMap<>();
  private final PeerAuthenticator authenticator;
  private volatile @Nullable String lastRefusal;

  PeerAcceptor(
      PeerConfig config, PeerRegistry peers, InboundMessageHandler inbox, TransportStats stats) {
    this.config = config;
    this.log = ReplicaLogger.of(PeerAcceptor.class, config.context());
    this.peers = peers;
    this.inbox = inbox;
    this.stats = stats;
    this.authenticator = new PeerAuthenticator(config, peers::addresses);
  }

  @Override
  public ServerCall.Listener<PeerFrame> startCall(
      ServerCall<PeerFrame, PeerFrame> call, Metadata headers) {
    if (!inbox.isOpen()) {
      return RefusalCodec.reject(
          call, Status.UNAVAILABLE.withDescription("the replica is not running"));
    }
    if (config.tls() != null && CertificateNames.presentedOn(call.getAttributes()) == null) {
      return RefusalCodec.reject(
          call,
          Status.UNAUTHENTICATED.withDescription("the peer did not present a TLS certificate"));
    }
    call.setOnReadyThreshold(PeerStream.READY_BELOW_BYTES);
    call.sendHeaders(new Metadata());
    call.request(1);
    return new InboundStream(call);
  }

  /** Returns the established main stream on the same connection as {@code call}, or null. */
  @Nullable InboundStream mainStreamOf(ServerCall<?, ?> call) {
    SocketAddress address = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
    return address == null ? null : byAddress.get(address);
  }

  private void logRefusal(String text) {
    if (!text.equals(lastRefusal)) {
      lastRefusal = text;
      log.warn("refused a connection: {}", text);
    }
  }

  /** An inbound stream. Its callbacks run serially on one event loop. */
  final class InboundStream extends ServerCall.Listener<PeerFrame> {
    private final PeerStream stream;
    private final @Nullable SocketAddress address;
    private final Attributes attributes;
    private @Nullable PeerLink link;
    private boolean ended;

    InboundStream(ServerCall<PeerFrame, PeerFrame> call) {
      stream = new PeerStream(new MessageStream.Accepted<>(call), config.limits(), stats);
      address = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
      attributes = call.getAttributes();
    }

    PeerStream stream() {
      return stream;
    }

    /** Returns the peer's name, or null before the handshake. */
    @Nullable NodeId peer() {
      PeerLink known = link;
      return known == null ? null : known.peer();
    }

    @Override
    public void onReady() {
      stream.drain();
    }

    @Override
    public void onMessage(PeerFrame frame) {
      PeerLink known = link;
      switch (frame) {
        case PeerFrame.Hello hello -> onHello(hello);
        case PeerFrame.Messages messages -> {
          if (known == null) {
            fail(new PeerFrame.Malformed("messages before the handshake"));
            return;
          }
          inbox.deliver(known.peer(), messages);
          stream.request();
        }
        case PeerFrame.Malformed malformed -> fail(malformed);
      }
    }

    private void onHello(PeerFrame.Hello frame) {
      if (link != null) {
        fail(new PeerFrame.Malformed("a second handshake"));
        return;
      }
      PeerHello hello = frame.hello();
      NodeId peer = PeerHandshaker.sender(config, hello);
      ConnectionFailureReason mismatch =
          PeerHandshaker.check(config, null, peers.addresses(), hello);
      if (!PeerHandshaker.concernsReplica(mismatch) || peer == null) {
        reject(peer, mismatch);
        return;
      }
      Executor loop = EventLoops.get().current();
      var _ =
          authenticator
              .check(peer, CertificateNames.of(attributes))
              .thenAcceptAsync(
                  problem ->
                      problem.ifPresentOrElse(
                          invalid -> reject(peer, invalid),
                          () -> verifyPeer(peer, hello, mismatch, loop)),
                  loop);
    }

    private void reject(@Nullable NodeId peer, @Nullable ConnectionFailureReason mismatch) {
      PeerLink found = peer == null ? null : peers.link(peer);
      String text = mismatch == null ? "the peer is not a member of this group" : mismatch.text();
      if (mismatch != null && found != null) {
        found.onFailure(mismatch);
      } else if (mismatch == null || mismatch.isPersistent()) {
        logRefusal(text);
      }
      if (mismatch != null
          && mismatch.kind() != ConnectionFailureReason.Kind.OTHER_NODE
          && mismatch.kind() != ConnectionFailureReason.Kind.TLS) {
        stream.sendHandshake(
            // Reply anyway, so that the peer can report the mismatch too.
            PeerHandshaker.createHello(config));
      }
      stream.close(Status.FAILED_PRECONDITION.withDescription(text));
    }

    private void verifyPeer(
        NodeId peer, PeerHello hello, @Nullable ConnectionFailureReason mismatch, Executor loop) {
      if (!ended) {
        new HandshakeSequence(config.self(), peer)
            .onCall(
                new Caller(peer, PeerHandshaker.runId(hello), loop),
                PeerHandshaker.replicaState(hello),
                mismatch);
      }
    }

    /** The I/O for the handshake with an authenticated caller. */
    private final class Caller implements HandshakeSequence.Acceptor<ConnectionFailureReason> {
      private final NodeId peer;
      private final UUID runId;
      private final Executor loop;

      Caller(NodeId peer, UUID runId, Executor loop) {
        this.peer = peer;
        this.runId = runId;
        this.loop = loop;
      }

      @Override
      public byte[] handshake() {
        return inbox.handshakeState(peer);
      }

      @Override
      public boolean isNameTaken() {
        PeerLink found = peers.link(peer);
        return found != null && found.isConnectedToOtherThan(runId);
      }

      @Override
      public boolean isConnected() {
        PeerLink found = peers.link(peer);
        return found != null && found.isConnected();
      }

      @Override
      public ConnectionFailureReason reason(String text) {
        return new ConnectionFailureReason(ConnectionFailureReason.Kind.OTHER_CONFIGURATION, text);
      }

      @Override
      public void admit(
          byte[] theirs,
          boolean dialed,
          @Nullable ConnectionFailureReason mismatch,
          Consumer<@Nullable ConnectionFailureReason> then) {
        inbox.verifyPeer(
            peer,
            theirs,
            dialed,
            mismatch,
            loop,
            rejection -> {
              if (ended) {
                return;
              }
              if (rejection == null) {
                InboundConnections.onPeer(attributes);
              }
              // The reply includes the replica's state, which is available only while it is
              // running.
              if (inbox.isOpen()) {
                then.accept(rejection);
              } else {
                close("the replica is starting or closing");
              }
            });
      }

      @Override
      public void reply(byte[] ours) {
        stream.sendHandshake(PeerHandshaker.createHello(config, ours));
      }

      @Override
      public void reject(ConnectionFailureReason reason) {
        PeerLink found = peers.link(peer);
        if (found != null) {
          found.onFailure(reason);
        } else if (reason.isPersistent()) {
          logRefusal(reason.text());
        }
        stream.close(Status.FAILED_PRECONDITION.withDescription(reason.text()));
        if (reason.kind() == ConnectionFailureReason.Kind.STATE_LOST) {
          peers.onInboundRejected(peer);
        }
      }

      @Override
      public void close(String reason) {
        if (isNameTaken()) {
          logRefusal(reason);
        }
        stream.close(Status.UNAVAILABLE.withDescription(reason));
      }

      @Override
      public void establish() {
        PeerLink admitted = peers.admit(peer);
        link = admitted;

        stream.open(loop);
        if (address != null) {
          byAddress.put(address, InboundStream.this);
        }
        admitted.onEstablished(stream, runId);
        stream.request();
      }
    }

    private void fail(PeerFrame.Malformed malformed) {
      stats.malformed.increment();
      PeerLink known = link;
      log.warn(
          "closing the connection from {}: received {}",
          known == null ? "an unknown peer" : known.peer(),
          malformed.reason());
      stream.close(Status.INVALID_ARGUMENT.withDescription(malformed.reason()));
    }

    @Override
    public void onHalfClose() {
      stream.close(Status.OK);
    }

    @Override
    public void onCancel() {
      end();
    }

    @Override
    public void onComplete() {
      end();
    }

    private void end() {
      ended = true;
      if (address != null) {
        byAddress.remove(address, this);
      }
      stream.onEnded();
      PeerLink known = link;
      if (known != null && peers.onStreamEnded(known, stream)) {
        inbox.onDisconnect(known.peer());
        peers.onConnectionLost(known.peer());
      }
    }
  }
}
