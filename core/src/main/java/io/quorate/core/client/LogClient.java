// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.api.Receipt;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.Session;
import io.quorate.api.SessionOptions;
import io.quorate.api.error.Closed;
import io.quorate.api.watch.Watch;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.log.CommandKind;
import io.quorate.core.outbox.Origin;
import io.quorate.core.outbox.Settlement;
import io.quorate.core.port.Actor;
import io.quorate.core.port.ActorHost;
import io.quorate.core.port.Clock;
import io.quorate.core.port.Gateway;
import io.quorate.core.protocol.Now;
import io.quorate.core.runtime.shared.ReplyUtils;
import io.quorate.core.session.KeepAliveCommand;
import io.quorate.core.session.Nonce;
import io.quorate.core.session.OpenSessionCommand;
import io.quorate.core.time.Backoff;
import io.quorate.core.version.UpgradeRequest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The client of one group, local or remote. It finds the leader, retries when that is safe, and
 * reports unknown outcomes to the caller. It is thread-safe, and a single background task handles
 * all of its timeouts and retries.
 */
public final class LogClient implements ReplicatedLog, Actor {
  private static final long TIMEOUT_CHECK_NANOS = 50_000_000;

  /** An effectively infinite timeout that can be added to a timestamp without overflow. */
  static final Duration MAX_TIMEOUT = Duration.ofDays(36_500);

  /**
   * The minimum queue size at which completed calls are purged. The threshold grows to twice the
   * number of pending calls.
   */
  private static final int PURGE_THRESHOLD = 64;

  private record Retry(long dueNanos, long retrySequence, RetryingCall<?> call) {}

  private record PendingAttempt(RetryingCall<?> call, long attempt, long dueNanos) {}

  private final GatewayDirectory directory;
  private final Clock clock;
  private final ClientOptions options;
  private final long timeoutNanos;
  private final RandomGenerator random;
  private final LeaderTracker leaderTracker;
  private final LeaderProbe leaderProbe;
  private final Object lock = new Object();
  private final PriorityQueue<Retry> retries =
      new PriorityQueue<>((a, b) ->
          a.dueNanos != b.dueNanos
              ? Long.compare(a.dueNanos, b.dueNanos)
              : Long.compare(a.retrySequence, b.retrySequence));
  private final ArrayDeque<PendingAttempt> pendingAttempts = new ArrayDeque<>();

  /** Calls ordered by deadline. Completed ones are removed lazily. */
  private final PriorityQueue<RetryingCall<?>> pendingCalls =
      new PriorityQueue<>((a, b) -> Long.compare(a.deadlineNanos(), b.deadlineNanos()));

  private int purgeThreshold = PURGE_THRESHOLD;
  private final List<ClientSession> sessions = new ArrayList<>();
  private final Set<EventWatch> watches = new HashSet<>();
  private long retrySequence;
  private int readReplicaIndex;
  private long lastProbeNanos = Long.MIN_VALUE / 2;
  private boolean closed;
  private @Nullable String failureReason;
  private volatile ActorHost.@Nullable Handle handle;

  private LogClient(
      GatewayDirectory directory, Clock clock, ClientOptions options, RandomGenerator random) {
    this.directory = directory;
    this.clock = clock;
    this.options = options;
    this.timeoutNanos = toCappedNanos(options.timeout());
    this.random = random;
    this.readReplicaIndex = directory.chooseReadReplica(random);
    this.leaderTracker = new LeaderTracker(directory);
    this.leaderProbe = new LeaderProbe(leaderTracker, this::redirectCalls);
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
      RandomGenerator random) {
    LogClient client = new LogClient(directory, clock, options, random);
    client.handle =
        host.host(
            "quorate-client", client, failure -> client.fail("the client failed: " + failure));
    client.wake();
    return client;
  }

  /** Converts a timeout to nanoseconds, capped to avoid overflow. Throws if it is not positive. */
  static long nanosOf(Duration timeout) {
    if (!timeout.isPositive()) {
      throw new IllegalArgumentException("the call timeout must be positive, was " + timeout);
    }
    return toCappedNanos(timeout);
  }

  static long toCappedNanos(Duration time) {
    return time.compareTo(MAX_TIMEOUT) < 0 ? time.toNanos() : MAX_TIMEOUT.toNanos();
  }

  long timeoutNanos() {
    return timeoutNanos;
  }

  @Override
  public CompletableFuture<Session> openSession(SessionOptions sessionOptions) {
    return openSession(sessionOptions, timeoutNanos);
  }

  @Override
  public CompletableFuture<Session> openSession(SessionOptions sessionOptions, Duration timeout) {
    return openSession(sessionOptions, nanosOf(timeout));
  }

  private CompletableFuture<Session> openSession(SessionOptions sessionOptions, long nanos) {
    Nonce nonce;
    synchronized (lock) {
      nonce = new Nonce(random.nextLong(), random.nextLong());
    }
    byte[] payload = OpenSessionCommand.encodeRequest(nonce, sessionOptions);
    return call(
        newSubmitRequest(CommandKind.OPEN_SESSION, payload),
        RetryingCall.Kind.COMMAND,
        receipt -> {
          OpenSessionCommand.OpenResult opened = OpenSessionCommand.decodeResult(receipt.result());
          return registerSession(
              new OpenSessionCommand(nonce, sessionOptions.order(), opened.ttlNanos()), opened, 1);
        },
        // If the caller has stopped waiting, close the new session. Otherwise the client would send
        // keep-alives for it forever.
        new ResponseFuture<>(options.callbacks(), Session::close),
        nanos);
  }

  /**
   * Resumes an unexpired session that another process opened. A sequence number that was already
   * used returns the earlier command's result, regardless of what is submitted. {@link
   * Session#submitRepeatable} is the safer way to apply one command exactly once across restarts.
   *
   * @param expireAfter the inactivity timeout with which the session was opened
   * @param nextSequence the sequence number of the next command
   */
  public Session resumeSession(long id, Duration expireAfter, long nextSequence) {
    return registerSession(
        null, new OpenSessionCommand.OpenResult(id, expireAfter.toNanos()), nextSequence);
  }

  private Session registerSession(
      @Nullable OpenSessionCommand openCommand,
      OpenSessionCommand.OpenResult opened,
      long nextSequence) {
    ClientSession session =
        new ClientSession(this, openCommand, opened, nextSequence, clock, options, splitRandom());
    String closedReason;
    synchronized (lock) {
      sessions.add(session);
      closedReason = closedReason();
    }
    if (closedReason != null) {
      // Abort the session, because the client was closed while it was being opened.
      session.abort(closedReason);
    }
    wake();
    return session;
  }

  /** Asks the group to close a session. If the request is lost, the session eventually expires. */
  void closeInGroup(GroupIdentity openedIn, long session) {
    Gateway gateway = leaderTracker.gateway(leaderTracker.current());
    gateway.submit(
        openedIn,
        CommandKind.CLOSE_SESSION,
        session,
        0,
        0,
        new byte[0],
        0,
        0,
        ReplyUtils.IGNORED,
        0);
    gateway.flush();
  }

  @Override
  public CompletableFuture<Receipt> repeat(byte[] ticket) {
    RetryTicket kept = RetryTicket.decode(ticket);
    long until = clock.now().monotonicNanos() + timeoutNanos;
    ResponseFuture<Receipt> future = new ResponseFuture<>(options.callbacks());
    // Look up the session by repeating its open request, which contains a unique nonce. The session
    // id alone is not enough: in a recreated group, it could belong to another client.
    CompletableFuture<OpenSessionCommand.OpenResult> unused =
        call(
                newSubmitRequest(CommandKind.OPEN_SESSION, kept.openCommand().encodeRequest()),
                RetryingCall.Kind.COMMAND,
                receipt -> OpenSessionCommand.decodeResult(receipt.result()),
                new ResponseFuture<>(ClientOptions.DIRECT),
                timeoutNanos)
            .whenComplete((found, failure) -> {
              if (failure != null) {
                future.setFailure(
                    ClientErrorMapper.indeterminate(String.valueOf(failure.getMessage())));
              } else if (found.session() != kept.session()) {
                closeInGroup(found.group(), found.session());
                future.setFailure(
                    ClientErrorMapper.indeterminate(
                        "session " + kept.session() + " has expired or was closed"));
              } else {
                resubmit(
                    new CommandResubmission(kept, found.group()),
                    until - clock.now().monotonicNanos(),
                    future);
              }
            });
    return future;
  }

  private void resubmit(
      CommandResubmission resubmission, long nanos, ResponseFuture<Receipt> future) {
    if (future.hasOutcome()) {
      return; // The caller has cancelled the call.
    }
    CompletableFuture<Receipt> unused =
        call(
                resubmission,
                RetryingCall.Kind.TICKET_RETRY,
                Function.identity(),
                new ResponseFuture<>(ClientOptions.DIRECT),
                nanos)
            .whenComplete((receipt, failure) -> {
              if (failure == null) {
                future.setResult(receipt);
              } else {
                future.setFailure(failure);
              }
            });
  }

  @Override
  public CompletableFuture<Receipt> submitIdempotent(byte[] command) {
    return submitIdempotent(command, timeoutNanos);
  }

  @Override
  public CompletableFuture<Receipt> submitIdempotent(byte[] command, Duration timeout) {
    return submitIdempotent(command, nanosOf(timeout));
  }

  private CompletableFuture<Receipt> submitIdempotent(byte[] command, long nanos) {
    return call(
        newSubmitRequest(CommandKind.PLAIN, Objects.requireNonNull(command, "command")),
        RetryingCall.Kind.COMMAND,
        Function.identity(),
        new ResponseFuture<>(options.callbacks()),
        nanos);
  }

  @Override
  public CompletableFuture<Receipt> submitAs(long epoch, byte[] command) {
    Objects.requireNonNull(command, "command");
    return call(
        (gateway, sink, tag) ->
            gateway.submit(
                CommandKind.UNDER_EPOCH, 0, epoch, 0, command, 0, command.length, sink, tag),
        RetryingCall.Kind.COMMAND_ONCE,
        Function.identity(),
        new ResponseFuture<>(options.callbacks()),
        timeoutNanos);
  }

  /**
   * Sends a request that the replica handles without the state machine, such as a membership query.
   */
  public CompletableFuture<byte[]> ask(Gateway.Subject subject, byte[] request) {
    return ask(subject, request, RetryingCall.Kind.READ);
  }

  /** Asks the leader to activate a version of the state machine. */
  public CompletableFuture<byte[]> upgrade(UpgradeRequest request) {
    RetryingCall.Kind kind = request.dryRun() ? RetryingCall.Kind.READ : RetryingCall.Kind.COMMAND;
    return ask(Gateway.Subject.UPGRADE, request.encode(), kind);
  }

  private CompletableFuture<byte[]> ask(
      Gateway.Subject subject, byte[] request, RetryingCall.Kind kind) {
    return call(
        (gateway, sink, tag) -> gateway.ask(subject, request, sink, tag),
        kind,
        Receipt::result,
        new ResponseFuture<>(options.callbacks()),
        timeoutNanos);
  }

  /**
   * Submits an operator's request to retry or drop a side effect. The result is false if the effect
   * does not exist or did not change.
   */
  public CompletableFuture<Boolean> settle(Settlement settlement) {
    return call(
        newSubmitRequest(CommandKind.EFFECT, settlement.encode()),
        RetryingCall.Kind.COMMAND,
        receipt -> receipt.result().length == 1 && receipt.result()[0] == 1,
        new ResponseFuture<>(options.callbacks()),
        timeoutNanos);
  }

  /** Sends a keep-alive for an idle session. */
  Future<Receipt> keepAlive(GroupIdentity openedIn, long session) {
    byte[] payload = KeepAliveCommand.encode(new long[] {session}, 1);
    return call(
        (gateway, sink, tag) ->
            gateway.submit(
                openedIn, CommandKind.KEEP_ALIVE, 0, 0, 0, payload, 0, payload.length, sink, tag),
        RetryingCall.Kind.COMMAND,
        Function.identity(),
        new ResponseFuture<>(ClientOptions.DIRECT),
        timeoutNanos);
  }

  private static RetryingCall.Request newSubmitRequest(CommandKind kind, byte[] payload) {
    return (gateway, sink, tag) ->
        gateway.submit(kind, 0, 0, 0, payload, 0, payload.length, sink, tag);
  }

  @Override
  public CompletableFuture<byte[]> read(byte[] query, ReadConsistency consistency) {
    return read(query, consistency, timeoutNanos);
  }

  @Override
  public CompletableFuture<byte[]> read(
      byte[] query, ReadConsistency consistency, Duration timeout) {
    return read(query, consistency, nanosOf(timeout));
  }

  private CompletableFuture<byte[]> read(byte[] query, ReadConsistency consistency, long nanos) {
    Objects.requireNonNull(query, "query");
    Objects.requireNonNull(consistency, "consistency");
    boolean anyReplica =
        consistency instanceof ReadConsistency.Local
            || consistency instanceof ReadConsistency.Bounded;
    return call(
        (gateway, sink, tag) -> gateway.read(consistency, query, sink, tag),
        anyReplica ? RetryingCall.Kind.READ_ANYWHERE : RetryingCall.Kind.READ,
        Receipt::result,
        new ResponseFuture<>(options.callbacks()),
        nanos);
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
            this, directory, clock, options, newBackoff(), new Origin(fromIndex, fromOrdinal));
    synchronized (lock) {
      String closedReason = closedReason();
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

  private <T> CompletableFuture<T> call(
      RetryingCall.Request request,
      RetryingCall.Kind kind,
      Function<Receipt, T> result,
      ResponseFuture<T> future,
      long nanos) {
    long now = clock.now().monotonicNanos();
    RetryingCall<T> call =
        new RetryingCall<>(this, request, kind, result, future, now + nanos, newBackoff());
    synchronized (lock) {
      String closedReason = closedReason();
      if (closedReason != null) {
        return CompletableFuture.failedFuture(new Closed(closedReason));
      }
      if (pendingCalls.size() >= purgeThreshold) {
        pendingCalls.removeIf(RetryingCall::isDone);
        purgeThreshold = Math.max(PURGE_THRESHOLD, pendingCalls.size() * 2);
      }
      pendingCalls.add(call);
    }
    call.send(now);
    if (nanos < TIMEOUT_CHECK_NANOS) {
      wake();
    }
    return future;
  }

  /** Returns why the client rejects new calls, or null if it is still open. */
  private @Nullable String closedReason() {
    return closed ? "the client is closed" : failureReason;
  }

  /** Returns true if {@link #close} has been called. */
  public boolean isClosed() {
    synchronized (lock) {
      return closed;
    }
  }

  /**
   * Aborts all pending calls and closes the connections. Sessions stay open in the group until they
   * expire.
   */
  @Override
  public void close() {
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
    abortAll("the client was closed");
    directory.close();
  }

  @Override
  public long turn(Now now) {
    List<RetryingCall<?>> due = new ArrayList<>();
    List<PendingAttempt> unresponsive = new ArrayList<>();
    List<ClientSession> live;
    synchronized (lock) {
      while (!retries.isEmpty() && retries.peek().dueNanos <= now.monotonicNanos()) {
        due.add(retries.remove().call);
      }
      while (!pendingAttempts.isEmpty()
          && pendingAttempts.peek().dueNanos <= now.monotonicNanos()) {
        unresponsive.add(pendingAttempts.remove());
      }
      live = List.copyOf(sessions);
    }
    if (!live.isEmpty()) {
      directory.lookAround();
    }
    for (PendingAttempt each : unresponsive) {
      each.call.onAttemptTimeout(each.attempt);
    }
    for (RetryingCall<?> call : due) {
      if (!call.expire(now.monotonicNanos())) {
        call.send(now.monotonicNanos());
      }
    }
    long followNanos = directory.followMembers();
    long next = followNanos == Long.MAX_VALUE ? followNanos : now.monotonicNanos() + followNanos;
    List<ClientSession> ended = new ArrayList<>();
    for (ClientSession session : live) {
      next = Math.min(next, turn(session, now));
      if (session.hasEnded()) {
        ended.add(session);
      }
    }
    return Math.min(next, expireCalls(now, ended));
  }

  /** Runs a session's timers. An exception aborts only that session. */
  private static long turn(ClientSession session, Now now) {
    try {
      return session.runTimers(now);
    } catch (Throwable e) {
      // Abort only this session on an unexpected failure, such as running out of memory.
      session.abort("the session failed: " + e);
      return Long.MAX_VALUE;
    }
  }

  private long expireCalls(Now now, List<ClientSession> ended) {
    List<RetryingCall<?>> late = new ArrayList<>();
    long next = Long.MAX_VALUE;
    synchronized (lock) {
      for (RetryingCall<?> first = pendingCalls.peek();
          first != null && (first.isDone() || first.deadlineNanos() <= now.monotonicNanos());
          first = pendingCalls.peek()) {
        late.add(pendingCalls.remove());
      }
      sessions.removeAll(ended);
      if (!retries.isEmpty()) {
        next = retries.peek().dueNanos;
      }
      if (!pendingCalls.isEmpty()) {
        long nextCheckNanos = now.monotonicNanos() + TIMEOUT_CHECK_NANOS;
        next = Math.min(next, Math.min(nextCheckNanos, pendingCalls.peek().deadlineNanos()));
      }
    }
    // Expire calls outside the lock, because their callbacks may run on this thread.
    for (RetryingCall<?> call : late) {
      boolean unused = call.expire(now.monotonicNanos());
    }
    return next;
  }

  /** Returns how long to wait for a response before asking other replicas for the leader. */
  long probeDelayNanos() {
    return options.attemptTimeout().toNanos() / 8;
  }

  /** Checks whether an unresponsive leader has been replaced. Rate-limited. */
  void probeForLeader(NodeId unresponsive, long session, long nowNanos) {
    synchronized (lock) {
      if (nowNanos - lastProbeNanos < probeDelayNanos()) {
        return;
      }
      lastProbeNanos = nowNanos;
    }
    leaderProbe.start(unresponsive, session);
  }

  /**
   * Redirects the calls that are waiting for an unresponsive replica to the newly discovered
   * leader.
   */
  private void redirectCalls(NodeId unresponsive) {
    List<PendingAttempt> waiting;
    synchronized (lock) {
      waiting =
          pendingAttempts.stream().filter(each -> each.call.isWaitingFor(unresponsive)).toList();
      pendingAttempts.removeAll(waiting);
    }
    waiting.forEach(each -> each.call.onAttemptTimeout(each.attempt));
    wake();
  }

  LeaderTracker leaderTracker() {
    return leaderTracker;
  }

  @Nullable GroupId group() {
    return directory.group();
  }

  void wake() {
    ActorHost.Handle own = handle;
    if (own != null) {
      own.wake();
    }
  }

  /** Returns the preferred replica for reads that do not have to go to the leader. */
  NodeId readReplica() {
    synchronized (lock) {
      List<NodeId> nodes = directory.nodes();
      return nodes.get(readReplicaIndex % nodes.size());
    }
  }

  boolean rotateReadReplica(NodeId contacted) {
    synchronized (lock) {
      if (contacted.equals(readReplica())) {
        readReplicaIndex++;
      }
      return true;
    }
  }

  long attemptTimeoutNanos() {
    return options.attemptTimeout().toNanos();
  }

  void trackAttempt(RetryingCall<?> call, long attempt, long nowNanos) {
    boolean first;
    synchronized (lock) {
      // Drop completed calls from the front, so that the queues hold mostly calls in flight.
      while (!pendingAttempts.isEmpty() && pendingAttempts.peek().call.isDone()) {
        pendingAttempts.remove();
      }
      while (!pendingCalls.isEmpty() && pendingCalls.peek().isDone()) {
        pendingCalls.remove();
      }
      first = pendingAttempts.isEmpty();
      pendingAttempts.add(
          new PendingAttempt(call, attempt, nowNanos + options.attemptTimeout().toNanos()));
    }
    if (first) {
      wake();
    }
  }

  void retryLater(RetryingCall<?> call, long pauseNanos) {
    synchronized (lock) {
      retries.add(new Retry(clock.now().monotonicNanos() + pauseNanos, retrySequence++, call));
    }
    wake();
  }

  Backoff newBackoff() {
    return new Backoff(options.retryMin(), options.retryMax(), random);
  }

  private RandomGenerator splitRandom() {
    synchronized (lock) {
      return new SplittableRandom(random.nextLong());
    }
  }

  /**
   * Fails all current and future calls after the client's timer task has crashed. Without that
   * task, calls would never be retried or time out.
   */
  private void fail(String reason) {
    synchronized (lock) {
      failureReason = reason;
    }
    abortAll(reason);
  }

  private void abortAll(String reason) {
    List<RetryingCall<?>> calls;
    List<ClientSession> live;
    List<EventWatch> watching;
    synchronized (lock) {
      watching = List.copyOf(watches);
      watches.clear();
      calls = List.copyOf(pendingCalls);
      pendingCalls.clear();
      live = List.copyOf(sessions);
      sessions.clear();
    }
    for (RetryingCall<?> call : calls) {
      call.abort(reason);
    }
    watching.forEach(watch -> watch.terminate(new Closed(reason)));
    for (ClientSession session : live) {
      session.abort(reason);
    }
  }
}
