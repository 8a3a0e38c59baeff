// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.NodeId;
import io.quorate.api.Receipt;
import io.quorate.core.port.Clock;
import io.quorate.core.time.Backoff;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Starts a client's {@link RetryingCall}s, and holds what they share with its sessions.
 * Thread-safe.
 */
final class CallScheduler {
  private record Abandoned(RetryingCall<?> call, long dueNanos) {}

  private final Clock clock;
  private final ClientOptions options;
  private final long timeoutNanos;
  private final RandomGenerator random;
  private final Runnable wake;
  private final ClientTimer timer;
  private final ClientRouter router;
  private final WatchPositions positions;
  private final ReentryCheck reentry;
  private final CallQueue commands;
  private final CallQueue leaderReads;
  private final CallQueue replicaReads;
  private final Backlog.Totals sessionTotals = new Backlog.Totals();

  /**
   * An attempt whose call ended first. It still times out, because calls with a timeout below the
   * attempt timeout would otherwise never leave a hung replica. One at a time is enough.
   */
  private final AtomicReference<@Nullable Abandoned> abandoned = new AtomicReference<>();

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
    this.timer = new ClientTimer(wake);
    this.positions = new WatchPositions(directory);
    this.reentry = new ReentryCheck(directory);
    this.commands = new CallQueue(attemptTimeoutNanos());
    this.leaderReads = new CallQueue(attemptTimeoutNanos());
    this.replicaReads = new CallQueue(attemptTimeoutNanos());
    this.router = new ClientRouter(directory, random, probeDelayNanos(), this::onLeaderReplaced);
  }

  private void onLeaderReplaced(NodeId unresponsive) {
    timer.tasks().forEach(task -> task.onLeaderReplaced(unresponsive));
  }

  /** Starts a call that never waits in the client, and returns the given future. */
  <T> CompletableFuture<T> call(
      RetryingCall.Request request,
      CallKind kind,
      Function<Receipt, T> result,
      ResponseFuture<T> future,
      long nanos) {
    long now = nowNanos();
    return new RetryingCall<>(this, request, kind, result, future, now + nanos)
        .start(null, null, now);
  }

  /** Starts an admin request of the application. */
  <T> CompletableFuture<T> request(
      RetryingCall.Request request, CallKind kind, Function<Receipt, T> result) {
    return reentry.ifAllowed(
        () -> call(request, kind, result, new ResponseFuture<>(options.callbacks()), timeoutNanos));
  }

  /**
   * Starts a command or read of the application, which waits or fails if the group is overloaded.
   */
  <T> CompletableFuture<T> callThrottled(
      RetryingCall.Request request, CallKind kind, Function<Receipt, T> result, long nanos) {
    return reentry.ifAllowed(
        () -> callThrottled(request, kind, result, options.callbacks(), null, nanos));
  }

  <T> CompletableFuture<T> callThrottled(
      RetryingCall.Request request,
      CallKind kind,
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
    boolean known = firstTarget != null && router.nodes().contains(firstTarget);
    return new RetryingCall<>(
            this, request, kind, result, new ResponseFuture<>(callbacks), now + nanos)
        .start(queue, known ? firstTarget : null, now);
  }

  /** Runs the timer, and sends the calls that no longer have to wait. Returns when to run again. */
  long turn(long nowNanos) {
    timer.run(nowNanos);
    List<RetryingCall<?>> released = new ArrayList<>();
    commands.release(released);
    leaderReads.release(released);
    replicaReads.release(released);
    released.forEach(call -> call.resume(nowNanos));
    return timer.plan(nowNanos);
  }

  void onAbandoned(RetryingCall<?> call, long dueNanos) {
    abandoned.compareAndSet(null, new Abandoned(call, dueNanos));
  }

  /** Called before a call starts, which should then avoid a replica that has hung. */
  void checkAbandonedCall(long nowNanos) {
    Abandoned due = abandoned.get();
    if (due != null && due.dueNanos <= nowNanos) {
      abandoned.set(null);
      due.call.failOverIfUnanswered(nowNanos);
    }
  }

  long nowNanos() {
    return clock.monotonicNanos();
  }

  ClientOptions options() {
    return options;
  }

  ClientTimer timer() {
    return timer;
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

  /** Returns how long to wait for a response before asking other replicas for the leader. */
  long probeDelayNanos() {
    return attemptTimeoutNanos() / 8;
  }

  Backoff newBackoff() {
    return new Backoff(options.retryMin(), options.retryMax(), random);
  }

  synchronized long nextRandom() {
    return random.nextLong();
  }

  /** Schedules a {@link #turn}. */
  void wake() {
    wake.run();
  }
}
