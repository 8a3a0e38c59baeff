// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.ReadConsistency;
import io.quorate.api.Receipt;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.Session;
import io.quorate.api.SessionOptions;
import io.quorate.api.cbor.Layouts;
import io.quorate.api.error.Closed;
import io.quorate.api.error.ReadRefused;
import io.quorate.api.typed.LayoutAware;
import io.quorate.api.watch.Watch;
import io.quorate.core.log.CommandKind;
import io.quorate.core.outbox.Origin;
import io.quorate.core.outbox.Settlement;
import io.quorate.core.port.Actor;
import io.quorate.core.port.ActorHost;
import io.quorate.core.port.Clock;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.SubmitRequest;
import io.quorate.core.protocol.Now;
import io.quorate.core.session.Nonce;
import io.quorate.core.session.OpenSessionCommand;
import io.quorate.core.version.UpgradeRequest;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The client of one group, local or remote. It finds the leader, retries when that is safe, and
 * reports unknown outcomes to the caller. It is thread-safe, and a single background task runs its
 * {@link ClientTimer}.
 */
public final class LogClient implements ReplicatedLog, LayoutAware, Actor {
  private static final String CLOSED = "the client was closed";

  /** An effectively infinite timeout that can be added to a timestamp without overflow. */
  static final Duration MAX_TIMEOUT = Duration.ofDays(36_500);

  private final GatewayDirectory directory;
  private final ClientOptions options;
  private final long timeoutNanos;
  private final ClientPlatform platform;
  private final CallScheduler calls;
  private final SessionManager sessions;
  private final ManagedSession managed;
  private final LayoutChecks layoutChecks;
  private final Function<Receipt, byte[]> readResult;
  private final Function<Receipt, Receipt> commandResult;
  private final Object lock = new Object();
  private final Set<EventWatch> watches = new HashSet<>();
  private boolean closed;
  private volatile ActorHost.@Nullable Handle handle;

  private LogClient(
      GatewayDirectory directory,
      Clock clock,
      ClientOptions options,
      RandomGenerator random,
      ClientPlatform platform) {
    this.directory = directory;
    this.options = options;
    this.platform = platform;
    this.calls = new CallScheduler(directory, clock, options, random, this::wake);
    this.timeoutNanos = calls.timeoutNanos();
    this.sessions = new SessionManager(calls, directory);
    this.managed = new ManagedSession(sessions, calls);
    this.layoutChecks = new LayoutChecks(calls, managed);
    this.readResult = calls.positions()::onRead;
    this.commandResult = calls.positions()::onReceipt;
  }

  /** Starts a client on the {@linkplain ClientPlatform#DETERMINISTIC deterministic} platform. */
  public static LogClient start(
      GatewayDirectory directory,
      Clock clock,
      ActorHost host,
      ClientOptions options,
      RandomGenerator random) {
    return start(directory, clock, host, options, random, ClientPlatform.DETERMINISTIC);
  }

  /**
   * Starts a client.
   *
   * @param directory the directory of replicas, which the client owns and closes
   * @param random the source of nonces and jitter; nonces must be unique across clients
   */
  public static LogClient start(
      GatewayDirectory directory,
      Clock clock,
      ActorHost host,
      ClientOptions options,
      RandomGenerator random,
      ClientPlatform platform) {
    LogClient client = new LogClient(directory, clock, options, random, platform);
    directory.start(client::wake);
    // Without the timer task, calls would never be retried or time out.
    client.handle =
        host.host(
            "quorate-client",
            client,
            failure -> {
              client.abortAll("the client failed: " + failure);
              directory.close();
            });
    client.wake();
    return client;
  }

  /** Converts a timeout to nanoseconds, capped to avoid overflow. Throws if it is not positive. */
  static long nanosOf(Duration timeout) {
    if (timeout.isNegative() || timeout.isZero()) {
      throw new IllegalArgumentException("the call timeout must be positive, was " + timeout);
    }
    return toCappedNanos(timeout);
  }

  /** Copies an argument, because the caller may reuse its array while the call is being sent. */
  private static byte[] copyOf(byte[] argument, String name) {
    return Objects.requireNonNull(argument, name).clone();
  }

  static long toCappedNanos(Duration time) {
    return time.compareTo(MAX_TIMEOUT) < 0 ? time.toNanos() : MAX_TIMEOUT.toNanos();
  }

  @Override
  public CompletableFuture<Receipt> submit(byte[] command) {
    return layoutChecks.submit(command, timeoutNanos, null);
  }

  @Override
  public CompletableFuture<Receipt> submit(byte[] command, Duration timeout) {
    return layoutChecks.submit(command, nanosOf(timeout), null);
  }

  @Override
  public ReplicatedLog withLayouts(Layouts layouts) {
    return layoutChecks.view(this, layouts);
  }

  @Override
  public CompletableFuture<Session> openSession(SessionOptions sessionOptions) {
    return openSession(sessionOptions, options.timeout());
  }

  @Override
  public CompletableFuture<Session> openSession(SessionOptions sessionOptions, Duration timeout) {
    long nanos = nanosOf(timeout);
    Nonce nonce = sessions.newNonce();
    byte[] payload = OpenSessionCommand.encodeRequest(nonce, sessionOptions);
    Function<Receipt, Session> register =
        receipt -> {
          var opened = OpenSessionCommand.decodeResult(receipt.result());
          ClientSession session = sessions.register(nonce, sessionOptions, opened, null);
          return platform.track(session, session::onUnreachable);
        };
    // If the caller has stopped waiting, close the new session.
    var future = new ResponseFuture<Session>(options.callbacks(), Session::close);
    var request = RetryingCall.Request.of(CommandKind.OPEN_SESSION, payload);
    return unlessReentrant(() -> calls.call(request, CallKind.COMMAND, register, future, nanos));
  }

  @Override
  public CompletableFuture<Receipt> repeat(byte[] ticket) {
    ResponseFuture<Receipt> future = new ResponseFuture<>(options.callbacks());
    RetryTicket decoded = RetryTicket.decode(ticket);
    ReadRefused refusal = calls.reentry().refusal();
    if (refusal != null) {
      // The original submission may have been applied.
      return CompletableFuture.failedFuture(
          ClientErrorMapper.indeterminate(String.valueOf(refusal.getMessage())));
    }
    CommandResubmission.start(decoded, calls, sessions, future);
    return future;
  }

  @Override
  public CompletableFuture<Receipt> submitIdempotent(byte[] command) {
    return submitIdempotent(command, options.timeout());
  }

  @Override
  public CompletableFuture<Receipt> submitIdempotent(byte[] command, Duration timeout) {
    return calls.callThrottled(
        RetryingCall.Request.of(CommandKind.PLAIN, copyOf(command, "command")),
        CallKind.COMMAND,
        commandResult,
        nanosOf(timeout));
  }

  @Override
  public CompletableFuture<Receipt> submitAs(long epoch, byte[] command) {
    byte[] copy = copyOf(command, "command");
    return calls.callThrottled(
        (gateway, sink, tag) ->
            gateway.submit(SubmitRequest.of(CommandKind.UNDER_EPOCH, 0, epoch, 0, copy), sink, tag),
        CallKind.COMMAND_ONCE,
        commandResult,
        timeoutNanos);
  }

  /**
   * Sends a request that the replica handles without the state machine, such as a membership query.
   */
  public CompletableFuture<byte[]> ask(Gateway.Subject subject, byte[] request) {
    return ask(subject, request, CallKind.READ);
  }

  /** Asks the leader to activate a version of the state machine. */
  public CompletableFuture<byte[]> upgrade(UpgradeRequest request) {
    CallKind kind = request.dryRun() ? CallKind.READ : CallKind.COMMAND;
    return ask(Gateway.Subject.UPGRADE, request.encode(), kind);
  }

  private CompletableFuture<byte[]> ask(Gateway.Subject subject, byte[] request, CallKind kind) {
    return calls.request(
        (gateway, sink, tag) -> gateway.ask(subject, request, sink, tag), kind, Receipt::result);
  }

  /** Submits an operator's request to retry or drop a side effect. */
  public CompletableFuture<Settlement.Result> settle(Settlement settlement) {
    return calls.request(
        RetryingCall.Request.of(CommandKind.EFFECT, settlement.encode()),
        CallKind.COMMAND,
        receipt -> Settlement.Result.decode(receipt.result()));
  }

  @Override
  public CompletableFuture<byte[]> read(byte[] query, ReadConsistency consistency) {
    return read(query, consistency, options.timeout());
  }

  @Override
  public CompletableFuture<byte[]> read(
      byte[] query, ReadConsistency consistency, Duration timeout) {
    byte[] copy = copyOf(query, "query");
    Objects.requireNonNull(consistency, "consistency");
    boolean anyReplica =
        consistency instanceof ReadConsistency.Local
            || consistency instanceof ReadConsistency.Bounded;
    return calls.callThrottled(
        (gateway, sink, tag) -> gateway.read(consistency, copy, sink, tag),
        anyReplica ? CallKind.READ_ANYWHERE : CallKind.READ,
        readResult,
        nanosOf(timeout));
  }

  @Override
  public Watch watch(long fromIndex, int fromOrdinal) {
    if (fromIndex < 1 || fromOrdinal < 0) {
      throw new IllegalArgumentException(
          "invalid watch position "
              + new Origin(fromIndex, fromOrdinal)
              + ". Indexes start at 1 and ordinals at 0");
    }
    EventWatch watch =
        new EventWatch(
            this,
            directory,
            new Origin(fromIndex, fromOrdinal),
            fromIndex == 1 && fromOrdinal == 0
                ? directory.history()
                : calls.positions().historyOf(fromIndex));
    synchronized (lock) {
      String closedReason = calls.timer().closedReason();
      if (closedReason == null) {
        watches.add(watch);
      } else {
        watch.terminate(new Closed(closedReason));
      }
    }
    return watch;
  }

  void removeWatch(EventWatch watch) {
    synchronized (lock) {
      watches.remove(watch);
    }
  }

  /** Starts a call that bypasses this client, unless the group's own state machine makes it. */
  public <T> CompletableFuture<T> unlessReentrant(Supplier<CompletableFuture<T>> call) {
    return calls.reentry().ifAllowed(call);
  }

  /** Returns true if {@link #close} has been called. */
  public boolean isClosed() {
    synchronized (lock) {
      return closed;
    }
  }

  /**
   * Closes the managed session unless it is in use, and waits briefly until the group has removed
   * all closed sessions. The client remains usable.
   */
  public void releaseSessions() {
    managed.closeIfIdle();
    platform.awaitBriefly(sessions.pendingCloses());
  }

  @Override
  public void close() {
    managed.abort(CLOSED);
    releaseSessions();
    abort();
  }

  /** Closes this client without waiting for the group. Its remaining sessions expire. */
  public void abort() {
    synchronized (lock) {
      if (closed) {
        return;
      }
      closed = true;
    }
    ActorHost.Handle own = handle;
    if (own != null) {
      own.close();
    }
    abortAll(CLOSED);
    directory.close();
  }

  @Override
  public long turn(Now now) {
    long nanos = now.monotonicNanos();
    long next = directory.turn(nanos, !sessions.isEmpty());
    String lost = directory.lossReason();
    if (lost != null && calls.timer().closedReason() == null) {
      abortAll(lost);
      directory.close();
    }
    if (calls.positions().moveTo(directory.history())) {
      synchronized (lock) {
        // A watch must not sit out its backoff while other calls already see the new group.
        watches.forEach(EventWatch::wake);
      }
    }
    return Math.min(next, calls.turn(nanos));
  }

  CallScheduler calls() {
    return calls;
  }

  private void wake() {
    ActorHost.Handle own = handle;
    if (own != null) {
      own.wake();
    }
  }

  private void abortAll(String reason) {
    managed.abort(reason);
    calls.timer().close(reason);
    List<EventWatch> watching;
    synchronized (lock) {
      watching = List.copyOf(watches);
      watches.clear();
    }
    watching.forEach(watch -> watch.terminate(new Closed(reason)));
  }
}
