// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.peer;

import io.grpc.Status;
import io.quorate.core.port.HandshakeSequence;
import io.quorate.core.time.Backoff;
import io.quorate.grpc.ConnectionFailureReason;
import io.quorate.grpc.ConnectionFailureReason.Kind;
import io.quorate.grpc.TlsFiles;
import io.quorate.grpc.codec.Frame;
import io.quorate.grpc.codec.MessageStream;
import io.quorate.grpc.codec.StreamType;
import io.quorate.grpc.mux.ConnectionTarget;
import io.quorate.grpc.mux.SharedConnector;
import io.quorate.grpc.proto.PeerHello;
import io.quorate.node.config.Endpoint;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Maintains the outbound connection to one peer, making one attempt at a time with backoff. Other
 * groups may share the underlying connection to the same process. The dialer is idle while an
 * inbound connection from the peer exists.
 */
final class PeerDialer {
  private static final long START_DELAY_NANOS = 200_000_000;

  private final PeerConfig config;
  private final PeerLink link;
  private final Endpoint endpoint;
  private final Backoff backoff;
  private final PeerRegistry peers;

  /**
   * Whether this replica normally initiates the connection to this peer. If not, it dials only
   * after waiting for the peer, which may have an outdated address for this replica.
   */
  private final boolean initiator;

  private int attempts;
  private int ended;
  private boolean idle;
  private boolean closed;
  private @Nullable ConnectionAttempt attempt;
  private @Nullable Future<?> retry;
  private SharedConnector.@Nullable Member member;

  PeerDialer(PeerRegistry peers, PeerLink link, Endpoint endpoint) {
    this.peers = peers;
    this.config = peers.config;
    this.link = link;
    this.endpoint = endpoint;
    this.initiator = new HandshakeSequence(config.self(), link.peer()).isInitiator();
    this.backoff = config.limits().newBackoff();
  }

  private synchronized SharedConnector.Member member() {
    if (member == null) {
      member =
          peers.channels.join(
              ConnectionTarget.ofPeer(endpoint, config.tls(), config.limits().messageBytesMax()),
              this,
              config.limits()::newBackoff);
    }
    return member;
  }

  /**
   * Dials immediately if this replica normally initiates the connection, and after a short delay
   * otherwise. The peer may never dial, for example after a forced recovery, which this replica
   * must learn before it serves. Without any delay, replicas that start together would open
   * duplicate connections and lose their first messages.
   */
  void start() {
    start(START_DELAY_NANOS);
  }

  private synchronized void start(long delayNanos) {
    if (initiator) {
      dial();
    } else if (!closed) {
      retry = config.loops().schedule(this::dial, delayNanos);
    }
  }

  /**
   * Dials now instead of after the retry delay. Does nothing on the replica that normally initiates
   * the connection. If both sides skipped the delay, two replicas that reject each other would
   * redial in a tight loop.
   */
  synchronized void skipRetryDelay() {
    if (!initiator && retry != null && retry.cancel(false)) {
      retry = null;
      dial();
    }
  }

  /**
   * Returns how long to wait before dialing if the peer normally initiates the connection. The
   * delay is longer than one connection attempt by the peer.
   */
  private long initialDelayNanos() {
    return config.limits().handshakeTimeout().toNanos() + mismatchRetryNanos();
  }

  private long mismatchRetryNanos() {
    return backoff.jittered(config.limits().mismatchRetry().toNanos());
  }

  /** Resumes dialing after the inbound connection is lost. */
  synchronized void resume() {
    if (idle) {
      idle = false;
      start(initialDelayNanos());
    }
  }

  /** Connects immediately, regardless of which side normally initiates the connection. */
  synchronized void dial() {
    // Set the flag before checking the link, so that a concurrent disconnect is not missed.
    idle = true;
    if (closed || link.isConnected()) {
      return;
    }
    idle = false;
    int number = ++attempts;
    member()
        .open(
            config.limits().handshakeTimeout(),
            lease -> dial(number, lease),
            problem -> onDialFailure(number, problem));
  }

  private synchronized void dial(int number, SharedConnector.Lease lease) {
    // The peer may have connected while this attempt waited for its turn.
    idle = true;
    if (closed || link.isConnected()) {
      lease.release();
      return;
    }
    idle = false;
    attempt = new ConnectionAttempt(number, lease);
    attempt.start();
  }

  /** Handles an attempt that failed before the gRPC call started. */
  private void onDialFailure(int number, ConnectionFailureReason problem) {
    try {
      link.onFailure(problem);
    } finally {
      // Always schedule the next connection attempt.
      onEnd(number, problem.isPersistent(), 0);
    }
  }

  /** Closes the connection and stops reconnecting. */
  void close() {
    ConnectionAttempt last;
    synchronized (this) {
      closed = true;
      last = attempt;
      if (member != null) {
        member.leave();
      }
      if (retry != null) {
        retry.cancel(false);
      }
    }
    if (last != null) {
      last.close("closing");
    }
  }

  private synchronized void onEnd(int number, boolean persistent, long uptimeNanos) {
    if (number <= ended) {
      // Ignore duplicate notifications, which can occur if an attempt fails while it is starting.
      return;
    }
    ended = number;
    attempt = null;
    if (!closed) {
      long delayNanos =
          persistent || !initiator ? mismatchRetryNanos() : backoff.afterDisconnect(uptimeNanos);
      retry = member().retry(this::dial, () -> true, delayNanos, uptimeNanos == 0);
    }
  }

  /** One connection attempt and its stream. */
  private final class ConnectionAttempt extends PeerConnection {
    private final int number;
    private final SharedConnector.Lease lease;
    private Future<?> timeout = CompletableFuture.completedFuture(null);
    private @Nullable ConnectionFailureReason failure;
    private @Nullable MessageStream<Frame> priority;
    private long establishedNanos;

    /** Whether the replica reports the mismatch, because another history may be its cause. */
    private boolean explainingMismatch;

    ConnectionAttempt(int number, SharedConnector.Lease lease) {
      super(peers, lease.newStream(StreamType.PEER, config.group()));
      this.number = number;
      this.lease = lease;
      peer = link.peer();
    }

    @Override
    void start() {
      super.start();
      Duration limit = config.limits().handshakeTimeout();
      timeout =
          config
              .loops()
              .schedule(
                  () -> close("the handshake did not complete within " + limit.toMillis() + " ms"),
                  limit.toNanos());
      stream.sendHandshake(PeerHandshaker.createHello(config, peers.inbox.handshakeState(peer())));
    }

    @Override
    void onHandshake(PeerHello hello) {
      failure = PeerHandshaker.check(config, peer, peers.addresses(), hello);
      if (failure != null && failure.kind() == Kind.OTHER_GROUP && member().isShared()) {
        // Several groups expect that port to be shared, but its process has started only one so
        // far.
        failure =
            new ConnectionFailureReason(
                Kind.UNREACHABLE, "group " + config.group() + " is not running on " + endpoint);
      }
      if (failure != null && !PeerHandshaker.concernsReplica(failure)) {
        // The peer has already received our handshake, so it will report the same mismatch.
        close(failure.text());
        return;
      }
      explainingMismatch = failure != null;
      new HandshakeSequence(config.self(), peer())
          .onReply(this, hello.getReplicaState().toByteArray(), failure);
    }

    @Override
    public void admit(
        byte[] theirs,
        boolean dialed,
        @Nullable ConnectionFailureReason mismatch,
        Consumer<@Nullable ConnectionFailureReason> then) {
      peers.inbox.verifyPeer(
          peer(),
          theirs,
          dialed,
          mismatch,
          rejection -> {
            if (explainingMismatch && rejection != null) {
              link.onFailure(rejection);
            }
            if (!ended) {
              then.accept(rejection);
            }
          });
    }

    @Override
    public void reject(ConnectionFailureReason reason) {
      failure = reason;
      close(reason.text());
    }

    @Override
    public void close(String reason) {
      stream.close(Status.CANCELLED.withDescription(reason));
    }

    @Override
    public void establish() {
      establishedNanos = System.nanoTime();
      timeout.cancel(false);
      TlsFiles tls = config.tls();
      if (tls != null) {
        tls.recordPeerCertificate(endpoint, wire.attributes());
      }
      lease.onEstablished();
      priority = lease.newStream(StreamType.PRIORITY, config.group());
      startPriorityStream(priority);
      activate(link);
    }

    @Override
    public void onClose(Status status) {
      try {
        timeout.cancel(false);
        if (priority != null) {
          priority.close(Status.CANCELLED.withDescription("the main stream ended"));
        }
        lease.release();
        end();
        // A peer can still reject this replica after it has sent its handshake.
        if (failure == null
            && (!isEstablished() || status.getCode() == Status.Code.FAILED_PRECONDITION)) {
          failure = classifyFailure(status);
        }
        if (failure != null && !explainingMismatch) {
          link.onFailure(failure);
        }
      } finally {
        // Always schedule the next connection attempt.
        long uptimeNanos = isEstablished() ? System.nanoTime() - establishedNanos : 0;
        onEnd(number, failure != null && failure.isPersistent(), uptimeNanos);
      }
    }

    private ConnectionFailureReason classifyFailure(Status status) {
      return switch (status.getCode()) {
        // The peer found a problem that this side cannot detect. See PeerAcceptor.
        case FAILED_PRECONDITION ->
            new ConnectionFailureReason(
                Kind.OTHER_CONFIGURATION, peer + " rejected this node: " + status.getDescription());
        case UNAUTHENTICATED ->
            new ConnectionFailureReason(
                Kind.TLS, peer + " rejected this node: " + status.getDescription());
        default -> ConnectionFailureReason.of(endpoint, status, config.tls());
      };
    }
  }
}
