// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.client;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.quorate.api.ReadConsistency;
import io.quorate.core.client.ExpectedHistory;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.ReplyUtils;
import io.quorate.core.port.SubmitRequest;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.time.Backoff;
import io.quorate.grpc.ConnectionFailureReason;
import io.quorate.grpc.codec.RecordBatch;
import io.quorate.grpc.mux.ChannelPool;
import io.quorate.grpc.mux.ConnectionTarget;
import io.quorate.grpc.mux.SharedConnector;
import io.quorate.node.config.Endpoint;
import io.quorate.node.plugin.Network.Introduction;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A gateway to a remote replica. It keeps one connection to one endpoint and reconnects with
 * exponential backoff. It stops reconnecting if no calls arrive, and resumes with the next one. The
 * gateway on which a replica polls a peer reconnects only for a call.
 *
 * <p>Calls are batched until {@link #flush} is called or a frame is full, and for as long as the
 * connection is not writable. Calls from one thread arrive in order. Responses are delivered on an
 * event loop, so sinks must not block.
 *
 * <p>If the connection breaks, all pending calls fail: commands that may have been sent with {@link
 * RefusalCode#INDETERMINATE}, and reads and unsent commands with {@link RefusalCode#NOT_READY}.
 * Between connection attempts, calls fail immediately with {@link RefusalCode#NOT_READY} and a
 * message that gives the reason, which is also available from {@link #problem()}. A call that
 * exceeds {@code TransportLimits} is not sent. It fails with {@link RefusalCode#OVERLOADED}, or
 * with {@code TOO_LARGE} if its payload is too large.
 */
public final class GrpcGateway implements Gateway, AutoCloseable {
  private static final byte[] EMPTY = {};
  private static final int DOUBLINGS_MAX = 2;

  /** The time without a call after which redialing stops, as a multiple of the longest backoff. */
  private static final int IDLE_BACKOFFS = 5;

  private final ClientConfig config;
  private final Endpoint endpoint;
  private final @Nullable ExpectedHistory expected;
  private final ConnectionTarget target;
  private final Backoff backoff;
  private final ChannelPool channels;

  /** Outlives a stream, whose first calls are queued before the replica announces its limit. */
  private final AtomicInteger replicaMessageBytesMax;

  private volatile @Nullable ClientStream stream;
  private volatile @Nullable ConnectionFailureReason problem;
  private volatile boolean dialed;
  private volatile boolean closed;
  private volatile long retryDueNanos;

  /** When the connection broke, or a call last found it down. */
  private volatile long wantedNanos;

  private SharedConnector.@Nullable Member member; // guarded by this

  /**
   * The number of connection attempts that have failed so far, or 0 once any attempt has succeeded.
   */
  private int failedAttempts; // guarded by this

  private boolean everConnected; // guarded by this
  private @Nullable Future<?> retry; // guarded by this

  /**
   * Creates a gateway that connects on its first call.
   *
   * @param expected the history that the replica must have to accept calls, or null for any
   */
  public GrpcGateway(ClientConfig config, Endpoint endpoint, @Nullable ExpectedHistory expected) {
    this.config = config;
    this.channels = ChannelPool.clients(config.loops());
    this.endpoint = endpoint;
    this.expected = expected;
    target =
        ConnectionTarget.ofClient(
            endpoint, config.tls(), config.token(), config.limits().messageBytesMax());
    backoff = config.limits().newBackoff();
    replicaMessageBytesMax = new AtomicInteger(config.limits().messageBytesMax());
  }

  private synchronized SharedConnector.Member member() {
    if (member == null) {
      member =
          channels.join(target, Optional.ofNullable(config.group()), config.limits()::newBackoff);
    }
    return member;
  }

  /** Returns a connection to the same process that several groups already share, or null. */
  public @Nullable Channel sharedConnection() {
    return channels.borrow(target);
  }

  /** Returns the connection that carries this gateway's calls, or null if there is none. */
  public @Nullable Channel connection() {
    ClientStream currentStream = stream;
    return currentStream == null || !connected() ? null : currentStream.channel();
  }

  /** Breaks the connection and takes it out of the pool, so that the host is resolved again. */
  public void reconnect() {
    ClientStream currentStream = stream;
    if (currentStream != null) {
      currentStream.discardConnection();
    }
  }

  /**
   * Replaces an idle connection to the wrong replica. Unlike after {@link #reconnect}, the next
   * call waits for the new connection instead of failing.
   */
  public void redialIf(Predicate<Introduction> misdirected) {
    ClientStream old;
    synchronized (this) {
      old = stream;
      if (old == null
          || !connected()
          || !misdirected.test(old.handshake().join())
          || !old.isIdle()) {
        return;
      }
      old.leavePool();
      dial();
    }
    old.discardConnection();
  }

  /**
   * Releases the connection of a status call. That of a replica is kept for a moment, because a
   * process that creates many groups probes the same peers for each of them.
   */
  void release(ManagedChannel channel) {
    if (config.replica()) {
      channels.keepAsSpare(target, channel);
    } else {
      channel.shutdownNow();
    }
  }

  /**
   * Returns the replica's handshake response for the current connection or attempt. The future
   * completes on an event loop, and fails with {@link ConnectionFailedException} if there is no
   * connection.
   */
  public CompletableFuture<Introduction> handshake() {
    ClientStream currentStream = currentStream();
    if (currentStream != null) {
      return currentStream.handshake().copy();
    }
    return CompletableFuture.failedFuture(new ConnectionFailedException(whyDown()));
  }

  /**
   * Returns the reason why the last connection attempt failed. Empty if it succeeded or the first
   * attempt is still in progress.
   */
  public Optional<ConnectionFailureReason> problem() {
    return connected() ? Optional.empty() : Optional.ofNullable(problem);
  }

  /** Returns true if the handshake has completed and the connection is still open. */
  public boolean connected() {
    ClientStream currentStream = stream;
    return currentStream != null && currentStream.isEstablished();
  }

  /** Returns true if only a call would start another attempt to connect. */
  boolean isDormant() {
    return !dialed;
  }

  private @Nullable ClientStream currentStream() {
    if (!connected()) {
      wantedNanos = System.nanoTime();
    }
    if (!dialed) {
      dialFirst();
    } else if (stream == null && System.nanoTime() - retryDueNanos > 0) {
      dialAheadOfIdleClients();
    }
    return stream;
  }

  /**
   * Skips the additional delay that spreads out the retries of many groups, because a call is
   * waiting.
   */
  private synchronized void dialAheadOfIdleClients() {
    if (!closed
        && retry != null
        && System.nanoTime() - retryDueNanos > 0
        && (dialsOnDemand() || !member().isDownForAll())
        && retry.cancel(false)) {
      retry = null;
      dial();
    }
  }

  private synchronized void dialFirst() {
    if (!dialed) {
      dialed = true;
      dial();
    }
  }

  private synchronized void dial() {
    if (closed) {
      return;
    }
    ClientStream next = null;
    try {
      next =
          new ClientStream(
              config,
              endpoint,
              expected,
              member(),
              handshakeTimeout(),
              replicaMessageBytesMax,
              this::onEnd);
      stream = next;
      next.start();
    } catch (Throwable e) {
      // Catch errors too, so that a retry is scheduled even after an OutOfMemoryError.
      if (next == null) {
        scheduleReconnect(0);
      } else {
        next.onClose(Status.INTERNAL.withDescription(e.toString()).withCause(e));
      }
    }
  }

  /**
   * Returns the handshake timeout. The timeout grows with each failed attempt, because the first
   * handshake in a cold JVM can be slow. Once a handshake has succeeded, the timeout stays short,
   * so that the client reconnects to a restarted replica sooner.
   */
  private Duration handshakeTimeout() {
    return config
        .limits()
        .handshakeTimeout()
        .multipliedBy(1L << Math.min(failedAttempts, DOUBLINGS_MAX));
  }

  private synchronized void onEnd(
      ClientStream ended, @Nullable ConnectionFailureReason reason, long uptimeNanos) {
    if (stream != ended) {
      return; // It was closed or replaced.
    }
    stream = null;
    problem = reason;
    if (uptimeNanos > 0) {
      everConnected = true;
      wantedNanos = System.nanoTime();
    }
    failedAttempts = everConnected ? 0 : failedAttempts + 1;
    scheduleReconnect(uptimeNanos);
  }

  private void scheduleReconnect(long uptimeNanos) {
    long delayNanos = backoff.afterDisconnect(uptimeNanos);
    retryDueNanos = System.nanoTime() + delayNanos;
    retry =
        dialsOnDemand()
            ? new CompletableFuture<>()
            : member().retry(this::redial, this::isWanted, delayNanos, uptimeNanos == 0);
  }

  /**
   * Returns true for the connection on which a replica polls a peer. Its next poll dials again, and
   * retries in between would multiply with the groups that the peer has not started yet.
   */
  private boolean dialsOnDemand() {
    return config.replica() && expected == null;
  }

  @Override
  public void skipBackoff() {
    retryDueNanos = System.nanoTime() - 1;
  }

  /** The replica may have left its group, and would otherwise be dialed forever. */
  private synchronized void redial() {
    if (isWanted()) {
      dial();
    } else {
      dialed = false;
    }
  }

  private boolean isWanted() {
    return System.nanoTime() - wantedNanos < IDLE_BACKOFFS * config.limits().backoffMax().toNanos();
  }

  @Override
  public void submit(SubmitRequest command, ReplySink sink, long tag) {
    ClientStream currentStream = currentStream();
    if (currentStream == null) {
      ReplyUtils.reject(sink, tag, notConnectedRefusal());
      return;
    }
    currentStream.offer(
        command.kind().usesSession() ? command.openedIn() : null,
        command.nonce(),
        RecordBatch.RecordType.COMMAND,
        command.kind().number(),
        command.session(),
        command.sequence(),
        command.acknowledgedBelow(),
        command.buffer(),
        command.offset(),
        command.length(),
        sink,
        tag,
        true);
  }

  @Override
  public void read(ReadConsistency consistency, byte[] query, ReplySink sink, long tag) {
    switch (consistency) {
      case ReadConsistency.Linearizable linearizable -> read(1, 0, query, sink, tag);
      case ReadConsistency.Lease lease -> read(2, 0, query, sink, tag);
      case ReadConsistency.Bounded bounded ->
          read(3, bounded.maxStaleness().toNanos(), query, sink, tag);
      case ReadConsistency.Local local -> read(4, local.minIndex(), query, sink, tag);
    }
  }

  private void read(int consistencyCode, long argument, byte[] query, ReplySink sink, long tag) {
    offer(RecordBatch.RecordType.READ, consistencyCode, argument, query, sink, tag, false);
  }

  @Override
  public void ask(Subject subject, byte[] question, ReplySink sink, long tag) {
    offer(RecordBatch.RecordType.ASK, subject.number(), 0, question, sink, tag, false);
  }

  @Override
  public void admin(AdminCommand command, ReplySink sink, long tag) {
    switch (command) {
      case AdminCommand.TransferLeadership transfer -> {
        var target = transfer.target();
        byte[] name = target == null ? EMPTY : target.value().getBytes(StandardCharsets.UTF_8);
        offer(RecordBatch.RecordType.ADMIN, 1, 0, name, sink, tag, true);
      }
      case AdminCommand.ChangeMembers wanted ->
          offer(RecordBatch.RecordType.ADMIN, 3, 0, wanted.request().encode(), sink, tag, true);
      case AdminCommand.Leave leave ->
          throw new IllegalArgumentException("a Leave request can only be sent to a local replica");
      case AdminCommand.TakeSnapshot snapshot ->
          offer(RecordBatch.RecordType.ADMIN, 2, 0, EMPTY, sink, tag, true);
    }
  }

  private void offer(
      int type,
      int detail,
      long first,
      byte[] payload,
      ReplySink sink,
      long tag,
      boolean changesState) {
    ClientStream currentStream = currentStream();
    if (currentStream == null) {
      ReplyUtils.reject(sink, tag, notConnectedRefusal());
      return;
    }
    currentStream.offer(
        null, null, type, detail, first, 0, 0, payload, 0, payload.length, sink, tag, changesState);
  }

  private Refusal notConnectedRefusal() {
    if (closed) {
      return Refusal.of(RefusalCode.CLOSED, "the client is closed");
    }
    return Refusal.of(RefusalCode.NOT_READY, whyDown().text());
  }

  private ConnectionFailureReason whyDown() {
    ConnectionFailureReason reason = problem;
    return reason != null
        ? reason
        : new ConnectionFailureReason(
            ConnectionFailureReason.Kind.UNREACHABLE,
            "the connection to " + endpoint + " is currently down");
  }

  @Override
  public void flush() {
    ClientStream currentStream = stream;
    if (currentStream != null) {
      currentStream.flush();
    }
  }

  /** Fails all pending calls and closes the connection without waiting. */
  @Override
  public void close() {
    ClientStream last;
    synchronized (this) {
      closed = true;
      if (member != null) {
        member.leave();
      }
      last = stream;
      stream = null;
      if (retry != null) {
        retry.cancel(false);
      }
    }
    if (last != null) {
      last.close();
    }
  }
}
