// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.NodeId;
import io.quorate.api.Receipt;
import io.quorate.core.port.Clock;
import io.quorate.core.time.Backoff;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Sends, retries and times out a client's {@link RetryingCall}s. Thread-safe. */
final class CallScheduler {
  private static final long TIMEOUT_CHECK_NANOS = 50_000_000;

  /**
   * The minimum queue size at which completed calls are purged. The threshold grows to twice the
   * number of pending calls.
   */
  private static final int PURGE_THRESHOLD = 64;

  private record Retry(long dueNanos, long retrySequence, RetryingCall<?> call) {}

  private record PendingAttempt(RetryingCall<?> call, long attempt, long dueNanos) {}

  private final Clock clock;
  private final ClientOptions options;
  private final long timeoutNanos;
  private final RandomGenerator random;
  private final Runnable wake;
  private final ClientRouter router;
  private final WatchPositions positions;
  private final ReentryCheck reentry;
  private final CallQueue commands;
  private final CallQueue leaderReads;
  private final CallQueue replicaReads;
  private final Backlog.Totals sessionTotals = new Backlog.Totals();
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

  /**
   * An attempt whose call ended first. It still times out, because calls with a timeout below the
   * attempt timeout would otherwise never leave a hung replica. One at a time is enough.
   */
  private @Nullable PendingAttempt abandoned;

  private int purgeThreshold = PURGE_THRESHOLD;
  private long retrySequence;
  private volatile @Nullable String closedReason;

  CallScheduler(
      GatewayDirectory directory,
      Clock clock,
      ClientOptions options,
      RandomGenerator random,
      Runnable wake) {
    this.clock = clock;
    this.options = options;
    this.timeoutNanos = LogClient.toCappedNanos(options.timeout());
    this.random = random;
    this.wake = wake;
    this.positions = new WatchPositions(directory);
    this.reentry = new ReentryCheck(directory);
    this.commands = new CallQueue(attemptTimeoutNanos());
    this.leaderReads = new CallQueue(attemptTimeoutNanos());
    this.replicaReads = new CallQueue(attemptTimeoutNanos());
    this.router = new ClientRouter(directory, random, probeDelayNanos(), this::redirectCalls);
  }

  /** Starts a call, and returns the given future. */
  <T> CompletableFuture<T> call(
      RetryingCall.Request request,
      RetryingCall.Kind kind,
      Function<Receipt, T> result,
      ResponseFuture<T> future,
      long nanos) {
    long now = clock.monotonicNanos();
    start(new RetryingCall<>(this, request, kind, result, future, now + nanos, newBackoff()), now);
    return future;
  }

  /** Starts a session or admin request of the application. */
  <T> CompletableFuture<T> request(
      RetryingCall.Request request,
      RetryingCall.Kind kind,
      Function<Receipt, T> result,
      ResponseFuture<T> future,
      long nanos) {
    return reentry.ifAllowed(() -> call(request, kind, result, future, nanos));
  }

  /**
   * Starts a command or read of the application, which waits or fails if the group is overloaded.
   */
  <T> CompletableFuture<T> callThrottled(
      RetryingCall.Request request,
      RetryingCall.Kind kind,
      Function<Receipt, T> result,
      long nanos) {
    return reentry.ifAllowed(
        () -> callThrottled(request, kind, result, options.callbacks(), null, nanos));
  }

  <T> CompletableFuture<T> callThrottled(
      RetryingCall.Request request,
      RetryingCall.Kind kind,
      Function<Receipt, T> result,
      Executor callbacks,
      @Nullable NodeId firstTarget,
      long nanos) {
    CallQueue queue =
        switch (kind) {
          case COMMAND, COMMAND_ONCE, TICKET_RETRY -> commands;
          case READ -> leaderReads;
          case READ_ANYWHERE -> replicaReads;
        };
    long now = nowNanos();
    if (!queue.admits(nanos, now)) {
      return CompletableFuture.failedFuture(LoadShedder.error());
    }
    var future = new ResponseFuture<T>(callbacks);
    var call = new RetryingCall<>(this, request, kind, result, future, now + nanos, newBackoff());
    call.throttleWith(queue);
    if (firstTarget != null && router.nodes().contains(firstTarget)) {
      call.sendFirstTo(firstTarget);
    }
    start(call, now);
    return future;
  }

  long nowNanos() {
    return clock.monotonicNanos();
  }

  void start(RetryingCall<?> call, long nowNanos) {
    String reason;
    PendingAttempt due = null;
    synchronized (lock) {
      if (abandoned != null && abandoned.dueNanos <= nowNanos) {
        due = abandoned;
        abandoned = null;
      }
      reason = closedReason;
      if (reason == null) {
        if (pendingCalls.size() >= purgeThreshold) {
          pendingCalls.removeIf(RetryingCall::releaseIfDone);
          purgeThreshold = Math.max(PURGE_THRESHOLD, pendingCalls.size() * 2);
        }
        pendingCalls.add(call);
      }
    }
    if (reason != null) {
      call.rejectAsClosed(reason);
      return;
    }
    if (due != null) {
      due.call.failOverIfUnanswered(nowNanos);
    }
    call.start(nowNanos);
    if (call.deadlineNanos() - nowNanos < TIMEOUT_CHECK_NANOS) {
      wake();
    }
  }

  void retryDueCalls(long nowNanos) {
    List<RetryingCall<?>> due = new ArrayList<>();
    List<PendingAttempt> unresponsive = new ArrayList<>();
    synchronized (lock) {
      while (!retries.isEmpty() && retries.peek().dueNanos <= nowNanos) {
        due.add(retries.remove().call);
      }
      while (!pendingAttempts.isEmpty() && pendingAttempts.peek().dueNanos <= nowNanos) {
        unresponsive.add(pendingAttempts.remove());
      }
    }
    for (PendingAttempt each : unresponsive) {
      if (each.call.isQueuedAtReplica(each.attempt, nowNanos)) {
        trackAttempt(each.call, each.attempt, nowNanos);
      } else if (!each.call.releaseIfDone()) {
        each.call.onAttemptTimeout(each.attempt);
      } else {
        rememberIfAbandoned(each);
      }
    }
    commands.release(due);
    leaderReads.release(due);
    replicaReads.release(due);
    for (RetryingCall<?> call : due) {
      if (!call.expire(nowNanos)) {
        call.send(nowNanos);
      }
    }
  }

  /** Fails the calls that have timed out. Returns when the timers must run again. */
  long expireCalls(long nowNanos) {
    List<RetryingCall<?>> late = new ArrayList<>();
    long next = Long.MAX_VALUE;
    synchronized (lock) {
      for (RetryingCall<?> first = pendingCalls.peek();
          first != null && (first.isDone() || first.deadlineNanos() <= nowNanos);
          first = pendingCalls.peek()) {
        late.add(pendingCalls.remove());
      }
      if (!retries.isEmpty()) {
        next = retries.peek().dueNanos;
      }
      if (!pendingCalls.isEmpty()) {
        long nextCheckNanos = nowNanos + TIMEOUT_CHECK_NANOS;
        next = Math.min(next, Math.min(nextCheckNanos, pendingCalls.peek().deadlineNanos()));
      }
    }
    // Expire calls outside the lock, because their callbacks may run on this thread.
    for (RetryingCall<?> call : late) {
      var _ = call.expire(nowNanos);
    }
    return next;
  }

  /** Returns how long to wait for a response before asking other replicas for the leader. */
  long probeDelayNanos() {
    return options.attemptTimeout().toNanos() / 8;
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

  ClientRouter router() {
    return router;
  }

  WatchPositions positions() {
    return positions;
  }

  ReentryCheck reentry() {
    return reentry;
  }

  Backlog.Totals sessionTotals() {
    return sessionTotals;
  }

  long timeoutNanos() {
    return timeoutNanos;
  }

  long attemptTimeoutNanos() {
    return options.attemptTimeout().toNanos();
  }

  void trackAttempt(RetryingCall<?> call, long attempt, long nowNanos) {
    boolean first;
    synchronized (lock) {
      // Drop completed calls from the front, so that the queues hold mostly calls in flight.
      while (!pendingAttempts.isEmpty() && pendingAttempts.peek().call.releaseIfDone()) {
        rememberIfAbandoned(pendingAttempts.remove());
      }
      while (!pendingCalls.isEmpty() && pendingCalls.peek().releaseIfDone()) {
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

  private void rememberIfAbandoned(PendingAttempt ended) {
    if (ended.call.isAbandoned()) {
      synchronized (lock) {
        abandoned = abandoned == null ? ended : abandoned;
      }
    }
  }

  void retryLater(RetryingCall<?> call, long pauseNanos) {
    synchronized (lock) {
      retries.add(new Retry(clock.monotonicNanos() + pauseNanos, retrySequence++, call));
    }
    wake();
  }

  Backoff newBackoff() {
    return new Backoff(options.retryMin(), options.retryMax(), random);
  }

  long nextRandom() {
    synchronized (lock) {
      return random.nextLong();
    }
  }

  /** Schedules the client's timer task. */
  void wake() {
    wake.run();
  }

  /** Returns why new calls are rejected, or null if they are accepted. */
  @Nullable String closedReason() {
    return closedReason;
  }

  /** Fails all current and future calls. */
  void close(String reason) {
    List<RetryingCall<?>> calls;
    synchronized (lock) {
      closedReason = reason;
      calls = List.copyOf(pendingCalls);
      pendingCalls.clear();
    }
    calls.forEach(call -> call.abort(reason, /* closing= */ true));
  }
}
