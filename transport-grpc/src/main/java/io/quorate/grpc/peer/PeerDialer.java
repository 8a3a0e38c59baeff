// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.peer;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.quorate.api.NodeId;
import io.quorate.core.time.Backoff;
import io.quorate.grpc.ConnectionProblem;
import io.quorate.grpc.ConnectionProblem.Kind;
import io.quorate.grpc.Endpoint;
import io.quorate.grpc.EventLoops;
import io.quorate.grpc.SharedChannels;
import io.quorate.grpc.TlsFiles;
import io.quorate.grpc.codec.GroupHeader;
import io.quorate.grpc.codec.PeerFrame;
import io.quorate.grpc.codec.QuorateMethods;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a connection to one peer: one attempt at a time, with growing waits between them. What
 * other groups have with the same process may go over the same connection. Rests while there is a
 * connection that the peer has made.
 */
final class PeerDialer {
  private static final Logger log = LoggerFactory.getLogger(PeerDialer.class);

  private final PeerConfig config;
  private final PeerLink link;
  private final Endpoint endpoint;
  private final PeerInbox inbox;
  private final TransportStats stats;
  private final Backoff backoff;
  private final Peers peers;
  private final SharedChannels channels;
  private final boolean first;
  private int attempts;
  private int ended;
  private boolean resting;
  private boolean closed;
  private @Nullable Attempt attempt;
  private @Nullable ScheduledFuture<?> retry;

  /**
   * Prepares to dial.
   *
   * @param first whether it is this side's business; if not, it is done when the other side did not
   *     for a while, which may have an address at which this replica no longer is
   */
  PeerDialer(
      PeerConfig config,
      PeerLink link,
      Endpoint endpoint,
      PeerInbox inbox,
      TransportStats stats,
      Peers peers,
      SharedChannels channels,
      boolean first) {
    this.peers = peers;
    this.channels = channels;
    this.first = first;
    this.config = config;
    this.link = link;
    this.endpoint = endpoint;
    this.inbox = inbox;
    this.stats = stats;
    backoff = new Backoff(config.limits().backoffMin(), config.limits().backoffMax(), new Random());
  }

  /** Begins, now or after some patience with the other side. */
  synchronized void start() {
    if (first) {
      dial();
    } else if (!closed) {
      retry = EventLoops.shared().schedule(this::dial, patienceNanos());
    }
  }

  /** Begins without patience: the peer is new, and may have given up to dial. */
  void dialAtOnce() {
    dial();
  }

  /**
   * Dials now instead of after the pause. Only the side that normally waits does so, or two
   * replicas that refuse each other would dial without a pause.
   */
  synchronized void skipPause() {
    if (!first && retry != null && retry.cancel(false)) {
      dial();
    }
  }

  /** Longer than the other side needs for a whole attempt. */
  private long patienceNanos() {
    return config.limits().handshakeTimeout().toNanos() + mismatchRetryNanos();
  }

  private long mismatchRetryNanos() {
    return backoff.jittered(config.limits().mismatchRetry().toNanos());
  }

  /** The connection that the peer had made is lost. */
  synchronized void resume() {
    if (resting) {
      resting = false;
      start();
    }
  }

  private synchronized void dial() {
    resting = true; // said before it looks, as the loss is told after it happened
    if (closed || link.connected()) {
      return;
    }
    resting = false;
    int number = ++attempts;
    channels.open(
        endpoint, number, channel -> dial(number, channel), status -> unready(number, status));
  }

  private synchronized void dial(int number, ManagedChannel channel) {
    if (closed) {
      channel.shutdownNow();
      return;
    }
    attempt = new Attempt(number, channel);
    attempt.start();
  }

  /** It did not come to a call. */
  private void unready(int number, Status status) {
    boolean lasting = false;
    try {
      ConnectionProblem problem = ConnectionProblem.of(endpoint, status, config.tls());
      lasting = problem.lasting();
      link.failed(problem);
    } finally { // nobody else would dial again
      onEnd(number, lasting, 0);
    }
  }

  /** Ends the connection, and all attempts to get a new one. */
  void close() {
    Attempt last;
    synchronized (this) {
      closed = true;
      last = attempt;
      if (retry != null) {
        retry.cancel(false);
      }
    }
    if (last != null) {
      last.stream.close(Status.CANCELLED.withDescription("closing"));
    }
  }

  private synchronized void onEnd(int number, boolean lasting, long lastedNanos) {
    if (number <= ended) {
      return; // one that breaks at its start may tell it twice
    }
    ended = number;
    attempt = null;
    if (!closed) {
      long delayNanos =
          lasting || !first ? mismatchRetryNanos() : backoff.afterDisconnect(lastedNanos);
      retry = EventLoops.shared().schedule(this::dial, delayNanos);
    }
  }

  /** One channel with one stream. Its callbacks come from one event loop, one at a time. */
  private final class Attempt extends ClientCall.Listener<PeerFrame> {
    private final int number;
    private final ManagedChannel channel;
    private final ClientCall<PeerFrame, PeerFrame> call;
    private final PeerStream stream;
    private final NodeId peer = link.peer();
    private @Nullable ScheduledFuture<?> timeout;
    private @Nullable ConnectionProblem failure;
    private long establishedNanos;
    private boolean established;
    private boolean ended;

    Attempt(int number, ManagedChannel channel) {
      this.number = number;
      this.channel = channel;
      call =
          channel.newCall(
              QuorateMethods.EXCHANGE,
              CallOptions.DEFAULT.withOnReadyThreshold(PeerStream.READY_BELOW_BYTES));
      stream = new PeerStream(new CallWire(call), config.limits(), stats);
    }

    void start() {
      timeout =
          EventLoops.shared()
              .schedule(
                  () ->
                      stream.close(
                          Status.CANCELLED.withDescription(
                              "no handshake within "
                                  + config.limits().handshakeTimeout().toMillis()
                                  + " ms")),
                  config.limits().handshakeTimeout().toNanos());
      call.start(this, GroupHeader.of(config.group()));
      call.request(1);
      stream.greet(Handshake.own(config, inbox.greeting(peer)));
    }

    @Override
    public void onReady() {
      stream.drain();
    }

    @Override
    public void onMessage(PeerFrame frame) {
      switch (frame) {
        case PeerFrame.Hello hello -> onHello(hello);
        case PeerFrame.Messages messages -> {
          if (!established) {
            fail(new PeerFrame.Malformed("messages before the handshake"));
            return;
          }
          inbox.deliver(peer, messages);
          stream.request();
        }
        case PeerFrame.Malformed malformed -> fail(malformed);
      }
    }

    private void onHello(PeerFrame.Hello hello) {
      if (established) {
        fail(new PeerFrame.Malformed("a second handshake"));
        return;
      }
      failure = Handshake.check(config, peer, peers.addresses(), hello.hello());
      if (failure != null) {
        // The other side has our handshake, and finds the same.
        stream.close(Status.CANCELLED.withDescription(failure.text()));
        return;
      }
      Executor loop = EventLoops.shared().current();
      UUID incarnation = Handshake.incarnation(hello.hello());
      inbox.meet(
          peer,
          Handshake.greeting(hello.hello()),
          true,
          loop,
          refused -> onMet(incarnation, refused, loop));
    }

    private void onMet(UUID incarnation, @Nullable String refused, Executor loop) {
      if (ended) {
        return;
      }
      if (refused != null) {
        failure = new ConnectionProblem(Kind.WITHOUT_MEMORY, refused);
        stream.close(Status.CANCELLED.withDescription(refused));
        return;
      }
      if (!first && link.connected()) {
        // The other side has dialled meanwhile, and on both sides its connection is the one to
        // keep.
        stream.close(Status.CANCELLED.withDescription("connected already"));
        return;
      }
      established = true;
      establishedNanos = System.nanoTime();
      cancelTimeout();
      TlsFiles tls = config.tls();
      if (tls != null) {
        tls.met(endpoint, call.getAttributes());
      }
      stream.open(loop);
      FastLane.open(channel, config.group(), stream, peer, inbox);
      link.established(stream, incarnation);
      stream.request();
    }

    private void fail(PeerFrame.Malformed malformed) {
      stats.malformed.increment();
      log.warn("closing the connection to {}: received {}", peer, malformed.reason());
      stream.close(Status.CANCELLED.withDescription(malformed.reason()));
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      try {
        cancelTimeout();
        ended = true;
        stream.ended();
        if (link.ended(stream)) {
          inbox.parted(peer);
        }
        channel.shutdownNow();
        if (failure == null && !established) {
          failure = problem(status);
        }
        if (failure != null) {
          link.failed(failure);
        }
      } finally { // nobody else would dial again
        long lastedNanos = established ? System.nanoTime() - establishedNanos : 0;
        onEnd(number, failure != null && failure.lasting(), lastedNanos);
      }
    }

    private ConnectionProblem problem(Status status) {
      return switch (status.getCode()) {
        // The acceptor found what this side cannot see; see PeerAcceptor.
        case FAILED_PRECONDITION ->
            new ConnectionProblem(
                Kind.OTHER_CONFIGURATION, peer + " refuses this node: " + status.getDescription());
        case UNAUTHENTICATED ->
            new ConnectionProblem(
                Kind.TLS, peer + " refuses this node: " + status.getDescription());
        default -> ConnectionProblem.of(endpoint, status, config.tls());
      };
    }

    private void cancelTimeout() {
      ScheduledFuture<?> pending = timeout;
      if (pending != null) {
        pending.cancel(false);
      }
    }
  }

  /** The dialling side of a stream. */
  record CallWire(ClientCall<PeerFrame, PeerFrame> call) implements PeerStream.Wire {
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
      call.cancel(status.getDescription(), null);
    }
  }
}
