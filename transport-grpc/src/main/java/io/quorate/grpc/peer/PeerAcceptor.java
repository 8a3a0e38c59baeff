// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.peer;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.quorate.api.NodeId;
import io.quorate.grpc.ConnectionFailureReason;
import io.quorate.grpc.EventLoops;
import io.quorate.grpc.InboundConnections;
import io.quorate.grpc.access.CertificateNames;
import io.quorate.grpc.codec.PeerFrame;
import io.quorate.grpc.proto.PeerHello;
import java.net.SocketAddress;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Accepts inbound peer connections. */
final class PeerAcceptor implements ServerCallHandler<PeerFrame, PeerFrame> {
  private static final Logger log = LoggerFactory.getLogger(PeerAcceptor.class);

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
    this.peers = peers;
    this.inbox = inbox;
    this.stats = stats;
    this.authenticator = new PeerAuthenticator(config, peers::addresses);
  }

  @Override
  public ServerCall.Listener<PeerFrame> startCall(
      ServerCall<PeerFrame, PeerFrame> call, Metadata headers) {
    if (!inbox.isOpen()) {
      call.close(Status.UNAVAILABLE.withDescription("the replica is not running"), new Metadata());
      return new ServerCall.Listener<>() {};
    }
    if (config.tls() != null && !hasCertificate(call)) {
      call.close(
          Status.UNAUTHENTICATED.withDescription("the peer did not present a TLS certificate"),
          new Metadata());
      return new ServerCall.Listener<>() {};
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

  private static boolean hasCertificate(ServerCall<?, ?> call) {
    SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
    try {
      return session != null && session.getPeerCertificates().length > 0;
    } catch (SSLPeerUnverifiedException e) {
      return false;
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
      stream = new PeerStream(new ServerCallAdapter(call), config.limits(), stats);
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
      Executor loop = EventLoops.shared().current();
      var unused =
          authenticator
              .check(peer, CertificateNames.of(attributes.get(Grpc.TRANSPORT_ATTR_SSL_SESSION)))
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
      if (mismatch != null && mismatch.kind() != ConnectionFailureReason.Kind.OTHER_NODE) {
        stream.sendHandshake(
            // Reply anyway, so that the peer can report the mismatch too.
            PeerHandshaker.createHello(config));
      }
      stream.close(Status.FAILED_PRECONDITION.withDescription(text));
    }

    private void verifyPeer(
        NodeId peer, PeerHello hello, @Nullable ConnectionFailureReason mismatch, Executor loop) {
      if (ended) {
        return;
      }
      PeerLink found = peers.link(peer);
      UUID runId = PeerHandshaker.runId(hello);
      if (mismatch == null && found != null && found.isConnectedToOtherThan(runId)) {
        // Another process is already connected under this name. Reject the caller before its
        // handshake is recorded, because recording it would lock out the connected process. If the
        // connected process has died, the keepalive will close its connection, and the caller's
        // next attempt can succeed.
        String text =
            "another process with the name " + peer + " is already connected to " + config.self();
        if (inbox.handshakeState(peer).contradicts(PeerHandshaker.replicaState(hello).greeting())) {
          verifyPeer(
              peer,
              hello,
              new ConnectionFailureReason(ConnectionFailureReason.Kind.OTHER_CONFIGURATION, text),
              loop);
          return;
        }
        logRefusal(text);
        stream.close(Status.UNAVAILABLE.withDescription(text));
        return;
      }
      PeerLink peerLink = found == null ? new PeerLink(peer, stats) : found;
      link = peerLink;
      inbox.verifyPeer(
          peer,
          PeerHandshaker.replicaState(hello),
          false,
          mismatch,
          loop,
          rejectionReason ->
              onVerified(
                  rejectionReason == null ? peers.admit(peer) : peerLink,
                  runId,
                  rejectionReason,
                  loop));
    }

    private void onVerified(
        PeerLink peerLink,
        UUID runId,
        @Nullable ConnectionFailureReason rejectionReason,
        Executor loop) {
      if (ended) {
        return;
      }
      // The handshake includes the replica's state, which is available only while the replica is
      // running.
      if (!inbox.isOpen()) {
        stream.close(Status.UNAVAILABLE.withDescription("the replica is starting or closing"));
        return;
      }
      stream.sendHandshake(
          PeerHandshaker.createHello(config, inbox.handshakeState(peerLink.peer())));
      if (rejectionReason != null) {
        if (peers.link(peerLink.peer()) != null) {
          peerLink.onFailure(rejectionReason);
        } else if (rejectionReason.isPersistent()) {
          logRefusal(rejectionReason.text());
        }
        stream.close(Status.FAILED_PRECONDITION.withDescription(rejectionReason.text()));
        if (rejectionReason.kind() == ConnectionFailureReason.Kind.STATE_LOST) {
          peers.onInboundRejected(peerLink.peer());
        }
        return;
      }
      link = peerLink;
      InboundConnections.onPeer(attributes);
      if (peerLink.isConnected() && config.self().compareTo(peerLink.peer()) < 0) {
        // Both replicas have dialed each other. Keep the existing connection, because this
        // replica's name sorts first.
        stream.close(Status.UNAVAILABLE.withDescription("the replicas are already connected"));
        return;
      }
      stream.open(loop);
      if (address != null) {
        byAddress.put(address, this);
      }
      peerLink.onEstablished(stream, runId);
      stream.request();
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
      if (known != null && known.onStreamEnded(stream)) {
        inbox.onDisconnect(known.peer());
        peers.onConnectionLost(known.peer());
      }
    }
  }

  /** The accepting side of a stream. */
  record ServerCallAdapter(ServerCall<PeerFrame, PeerFrame> call)
      implements PeerStream.StreamAdapter {
    @Override
    public boolean isReady() {
      return call.isReady();
    }

    @Override
    public void write(PeerFrame frame) {
      call.sendMessage(frame);
    }

    @Override
    public void request() {
      call.request(1);
    }

    @Override
    public void close(Status status) {
      call.close(status, new Metadata());
    }
  }
}
