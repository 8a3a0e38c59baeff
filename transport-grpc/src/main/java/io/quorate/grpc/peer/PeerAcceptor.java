// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.peer;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.Status;
import io.quorate.core.port.HandshakeSequence;
import io.quorate.core.runtime.ReplicaLogger;
import io.quorate.grpc.CertificateNames;
import io.quorate.grpc.ConnectionFailureReason;
import io.quorate.grpc.ConnectionFailureReason.Kind;
import io.quorate.grpc.InboundConnections;
import io.quorate.grpc.codec.Frame;
import io.quorate.grpc.codec.MessageStream;
import io.quorate.grpc.codec.StreamType;
import io.quorate.grpc.mux.StreamAcceptor;
import io.quorate.grpc.proto.PeerHello;
import java.net.SocketAddress;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Accepts inbound peer connections. */
final class PeerAcceptor implements StreamAcceptor.Handler {
  private final Logger log;
  private final PeerConfig config;
  private final PeerRegistry peers;
  private final InboundMessageHandler inbox;
  private final Map<SocketAddress, Caller> byAddress = new ConcurrentHashMap<>();
  private final PeerAuthenticator authenticator;
  private volatile @Nullable String lastRefusal;

  PeerAcceptor(PeerRegistry peers) {
    this.peers = peers;
    this.config = peers.config;
    this.inbox = peers.inbox;
    this.log = ReplicaLogger.of(PeerAcceptor.class, config.context());
    this.authenticator = new PeerAuthenticator(config, peers::addresses);
  }

  @Override
  public void accept(StreamType type, MessageStream<Frame> stream, Metadata headers) {
    SocketAddress address =
        Objects.requireNonNull(stream.attributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
    if (type == StreamType.PRIORITY) {
      Caller main = byAddress.get(address);
      if (main == null) {
        stream.close(Status.FAILED_PRECONDITION.withDescription("the handshake has not completed"));
      } else {
        main.startPriorityStream(stream);
      }
    } else if (!inbox.isOpen()) {
      stream.close(Status.UNAVAILABLE.withDescription("the replica is not running"));
    } else if (config.tls() != null && CertificateNames.presentedOn(stream.attributes()) == null) {
      stream.close(
          Status.UNAUTHENTICATED.withDescription("the peer did not present a TLS certificate"));
    } else {
      new Caller(stream, address).start();
    }
  }

  private void logRefusal(String text) {
    if (!text.equals(lastRefusal)) {
      lastRefusal = text;
      log.warn("refused a connection: {}", text);
    }
  }

  /** An inbound stream. */
  private final class Caller extends PeerConnection
      implements HandshakeSequence.Acceptor<ConnectionFailureReason> {
    private final SocketAddress address;

    Caller(MessageStream<Frame> wire, SocketAddress address) {
      super(peers, wire);
      this.address = address;
    }

    @Override
    void onHandshake(PeerHello hello) {
      peer = PeerHandshaker.sender(config, hello);
      ConnectionFailureReason mismatch =
          PeerHandshaker.check(config, null, peers.addresses(), hello);
      if (!PeerHandshaker.concernsReplica(mismatch) || peer == null) {
        rejectUnverified(Objects.requireNonNull(mismatch));
        return;
      }
      var _ =
          authenticator
              .check(peer, CertificateNames.of(wire.attributes()))
              .thenAcceptAsync(
                  problem ->
                      problem.ifPresentOrElse(
                          this::rejectUnverified, () -> verify(hello, mismatch)),
                  config.loops().current());
    }

    /** Rejects a caller whose handshake the replica does not see. */
    private void rejectUnverified(ConnectionFailureReason reason) {
      if (reason.kind() != Kind.OTHER_NODE && reason.kind() != Kind.TLS) {
        reply(new byte[0]); // Reply anyway, so that the peer can report the mismatch too.
      }
      reject(reason);
    }

    private void verify(PeerHello hello, @Nullable ConnectionFailureReason mismatch) {
      if (!ended) {
        new HandshakeSequence(config.self(), peer())
            .onCall(this, hello.getReplicaState().toByteArray(), mismatch);
      }
    }

    @Override
    public byte[] handshake() {
      return inbox.handshakeState(peer());
    }

    @Override
    public boolean isNameTaken() {
      PeerLink found = peers.link(peer());
      return found != null && found.isConnectedToOtherThan(Objects.requireNonNull(runId));
    }

    @Override
    public ConnectionFailureReason reason(String text) {
      return new ConnectionFailureReason(Kind.OTHER_CONFIGURATION, text);
    }

    @Override
    public void admit(
        byte[] theirs,
        boolean dialed,
        @Nullable ConnectionFailureReason mismatch,
        Consumer<@Nullable ConnectionFailureReason> then) {
      inbox.verifyPeer(
          peer(),
          theirs,
          dialed,
          mismatch,
          rejection -> {
            if (ended) {
              return;
            }
            if (rejection == null) {
              InboundConnections.onPeer(wire.attributes());
            }
            // The reply includes the replica's state, which is available only while it is running.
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
      PeerLink found = peer == null ? null : peers.link(peer);
      if (found != null) {
        found.onFailure(reason);
      } else if (reason.isPersistent()) {
        logRefusal(reason.text());
      }
      stream.close(Status.FAILED_PRECONDITION.withDescription(reason.text()));
      if (reason.kind() == Kind.STATE_LOST) {
        peers.onInboundRejected(peer());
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
      byAddress.put(address, this);
      activate(peers.admit(peer()));
    }

    @Override
    public void onClose(Status status) {
      byAddress.remove(address, this);
      if (end()) {
        peers.onConnectionLost(peer());
      }
    }
  }
}
