// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.NodeId;
import io.quorate.api.Receipt;
import io.quorate.api.error.ConsensusException;
import io.quorate.api.error.Indeterminate;
import io.quorate.core.log.CommandKind;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.port.SubmitRequest;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.time.Backoff;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A call that does not belong to a session, such as a read, an idempotent command, or a request to
 * open a session (which is safe to repeat because of its nonce). The call is retried until it is
 * answered or times out.
 *
 * <p>Each request is tagged with its attempt number. A result or a final error from an abandoned
 * attempt ends the call, but no error from such an attempt triggers a retry.
 *
 * @param <T> the result type
 */
final class RetryingCall<T> extends PendingCall<T> implements ReplySink, ClientTimer.Task {
  /** A longer wait for a hung replica would keep the call from a working one for too long. */
  private static final int BACKOFF_DOUBLINGS_MAX = 2;

  /** Sends the call to a replica. */
  interface Request {
    void send(Gateway gateway, ReplySink sink, long tag);

    /** Returns a request for a command that belongs to no session. */
    static Request of(CommandKind kind, byte[] payload) {
      return (gateway, sink, tag) -> gateway.submit(SubmitRequest.of(kind, payload), sink, tag);
    }
  }

  private final CallScheduler scheduler;
  private final Request request;
  private final Function<Receipt, T> result;
  private final Backoff backoff;
  private final ClientTimer.Entry timer;

  /** Guarded by the queue. */
  CallQueue.State place = CallQueue.State.NEW;

  /** Null for session and admin requests, which never wait in the client. Set by {@link #start}. */
  private @Nullable CallQueue queue;

  private @Nullable NodeId target;
  private long attempt;
  private long sentNanos;
  private boolean inFlight;

  /** When the attempt in flight times out, or else when the next one starts. */
  private long dueNanos = ClientTimer.NEVER;

  private boolean ended;

  /** Whether the call's failure is decided. No further attempt may start after that. */
  private boolean failed;

  private int timeouts;
  private @Nullable NodeId lastTimedOut;

  /**
   * Creates a call without sending it.
   *
   * @param result converts the receipt to the caller's result; called once
   */
  RetryingCall(
      CallScheduler scheduler,
      Request request,
      CallKind kind,
      Function<Receipt, T> result,
      ResponseFuture<T> future,
      long deadlineNanos) {
    super(kind, future, deadlineNanos);
    this.scheduler = scheduler;
    this.request = request;
    this.result = result;
    this.backoff = scheduler.newBackoff();
    this.timer = scheduler.timer().new Entry(this);
  }

  /**
   * Sends the first attempt, unless the call must wait in its queue.
   *
   * @param firstTarget replaces the presumed leader in the first attempt
   */
  CompletableFuture<T> start(
      @Nullable CallQueue waitIn, @Nullable NodeId firstTarget, long nowNanos) {
    queue = waitIn;
    target = firstTarget;
    scheduler.checkAbandonedCall(nowNanos);
    String closed =
        timer.start(Math.min(deadlineNanos, nowNanos + scheduler.attemptTimeoutNanos()));
    if (closed != null) {
      // The caller has no callbacks yet, so no executor is needed.
      future.completeExceptionally(closedError(closed));
    } else if (waitIn == null || waitIn.enter(this, nowNanos)) {
      send(nowNanos);
    }
    return future;
  }

  private void send(long nowNanos) {
    NodeId node =
        kind == CallKind.READ_ANYWHERE
            ? scheduler.router().readReplica()
            : scheduler.router().leader();
    long timeoutAtNanos;
    long number;
    synchronized (this) {
      if (failed || future.hasOutcome()) {
        return;
      }
      number = ++attempt;
      if (number == 1 && target != null) {
        node = target;
      }
      target = node;
      sentNanos = nowNanos;
      timeoutAtNanos = nowNanos + attemptTimeoutNanos(node);
      dueNanos = timeoutAtNanos;
      inFlight = true;
      unresolvedSends++;
    }
    timer.runBy(timeoutAtNanos);
    try {
      Gateway gateway = scheduler.router().gateway(node);
      request.send(gateway, this, number);
      gateway.flush();
    } catch (RuntimeException | Error e) {
      // Sending can fail locally, for example if the JVM is out of memory.
      refused(number, Refusal.of(RefusalCode.INDETERMINATE, "failed to send the request: " + e));
    }
  }

  /**
   * Backs off exponentially, because each attempt may add a log entry, which would make an
   * overloaded group even slower. Hung replicas must not use up the time before all were tried.
   */
  private long attemptTimeoutNanos(NodeId node) {
    boolean searching =
        !node.equals(lastTimedOut) && timeouts < scheduler.router().nodes().size() - 1;
    int doublings = Math.min(timeouts, searching ? 1 : BACKOFF_DOUBLINGS_MAX);
    return scheduler.attemptTimeoutNanos() << doublings;
  }

  /** Sends a call that has waited in its queue. */
  void resume(long nowNanos) {
    if (!expire(nowNanos)) {
      send(nowNanos);
    }
  }

  @Override
  public long run(long nowNanos) {
    if (expire(nowNanos)) {
      return ClientTimer.NEVER;
    }
    boolean timedOut;
    long number;
    synchronized (this) {
      if (nowNanos >= dueNanos && inFlight && isQueuedAtReplica(nowNanos)) {
        dueNanos = nowNanos + scheduler.attemptTimeoutNanos();
      }
      if (nowNanos < dueNanos) {
        return Math.min(dueNanos, nextCheckNanos(nowNanos));
      }
      dueNanos = ClientTimer.NEVER;
      timedOut = inFlight;
      number = attempt;
    }
    if (timedOut) {
      onAttemptTimeout(number);
    } else {
      send(nowNanos);
    }
    return nextCheckNanos(nowNanos);
  }

  /** A cancelled call gives up its place in the queue only when it runs. */
  private long nextCheckNanos(long nowNanos) {
    return Math.min(deadlineNanos, nowNanos + scheduler.attemptTimeoutNanos());
  }

  /**
   * Returns true if the replica is working towards this attempt, so a resend would only add load.
   */
  private boolean isQueuedAtReplica(long nowNanos) {
    return queue != null && queue.isAnsweringEarlierCalls(sentNanos, nowNanos);
  }

  @Override
  public void onLeaderReplaced(NodeId unresponsive) {
    long number;
    synchronized (this) {
      if (!inFlight || !unresponsive.equals(target)) {
        return;
      }
      number = attempt;
    }
    onAttemptTimeout(number);
  }

  private void onAttemptTimeout(long number) {
    String text;
    synchronized (this) {
      if (number != attempt || future.hasOutcome() || kind == CallKind.COMMAND_ONCE) {
        return; // A COMMAND_ONCE call is never resent, so it keeps waiting until its deadline.
      }
      NodeId node = Objects.requireNonNull(target);
      timeouts++;
      lastTimedOut = node;
      text = "timed out waiting for a response from " + scheduler.router().address(node);
      errors = errors.withTimeout(node, text);
    }
    retry(number, Refusal.of(RefusalCode.INDETERMINATE, text));
  }

  @Override
  public void done(long tag, long index, long epoch, byte[] bytes) {
    long sent;
    synchronized (this) {
      if (ended) {
        return; // Another attempt has already succeeded.
      }
      ended = true;
      sent = sentNanos;
    }
    releaseAnswered(sent);
    T value;
    try {
      value = result.apply(new Receipt(index, epoch, bytes));
    } catch (RuntimeException e) {
      future.setFailure(new Indeterminate("cannot decode the response: " + e));
      return;
    }
    future.setResult(value);
  }

  @Override
  public void refused(long tag, Refusal refusal) {
    RefusalAction action = RefusalAction.of(refusal);
    if (releaseIfDone()) {
      synchronized (this) {
        inFlight &= action.failsOver(); // See failOverIfUnanswered.
      }
      return;
    }
    ConsensusException failure = null;
    long sent;
    synchronized (this) {
      onRefused(tag == attempt ? target : null, refusal);
      sent = sentNanos;
      // A full disk may have been freed since an earlier attempt. Other errors are likely to recur.
      if ((action == RefusalAction.SKIP ? tag == attempt : !action.retries())
          || (kind == CallKind.COMMAND_ONCE && refusal.code() == RefusalCode.INDETERMINATE)) {
        failed = true;
        inFlight = false;
        failure = errorOf(refusal);
        if (action.failsOver()) {
          failOver(refusal.leader());
        }
      }
    }
    if (failure == null) {
      retry(tag, refusal);
      return;
    }
    if (action == RefusalAction.SKIP) {
      releaseAnswered(sent);
    } else {
      release();
    }
    future.setFailure(failure);
  }

  private void retry(long tag, Refusal refusal) {
    RefusalAction action = RefusalAction.of(refusal);
    long now = scheduler.nowNanos();
    synchronized (this) {
      if (tag != attempt || failed || future.hasOutcome()) {
        return;
      }
      // Advance the attempt number, so that a late error from this attempt causes no further retry.
      attempt++;
      inFlight = false;
      if (refusal.code() == RefusalCode.NOT_LEADER && refusal.leader() == null) {
        timeouts = 0; // The call waits for an election, not for a slow leader.
      }
      long pause = action.pauseNanos(backoff);
      boolean elsewhere = action.failsOver() && failOver(refusal.leader());
      if (elsewhere && action == RefusalAction.REDIRECT && backoff.trySkip()) {
        pause = 0;
      }
      boolean queued =
          action == RefusalAction.THROTTLE
              && queue != null
              && queue.onOverloaded(this, refusal, now);
      dueNanos = queued ? ClientTimer.NEVER : now + pause;
      timer.runBy(dueNanos);
    }
  }

  /** Leaves the current target. Returns true if the call can be retried without a backoff. */
  private boolean failOver(@Nullable NodeId hint) {
    NodeId node = Objects.requireNonNull(target);
    if (kind != CallKind.READ_ANYWHERE) {
      return scheduler.router().failOver(node, hint);
    }
    scheduler.router().rotateReadReplica(node);
    return true;
  }

  @Override
  public Object client() {
    return scheduler;
  }

  synchronized @Nullable Refusal lastError() {
    return errors.summary();
  }

  /** Fails the call if its deadline has passed. Returns true if the call is complete. */
  private boolean expire(long nowNanos) {
    if (nowNanos >= deadlineNanos && !future.hasOutcome()) {
      Refusal overload = queue == null ? null : queue.lastRefusal();
      fail(() -> timeoutError("timed out waiting for a response", overload));
    }
    return releaseIfDone();
  }

  @Override
  public void abort(String reason) {
    fail(() -> closedError(reason));
  }

  private void fail(Supplier<ConsensusException> error) {
    ConsensusException failure;
    synchronized (this) {
      failed = true;
      failure = error.get();
    }
    release();
    future.setFailure(failure);
  }

  /** Returns true if the call is complete or cancelled, and then frees its places. */
  private boolean releaseIfDone() {
    if (!future.hasOutcome()) {
      return false;
    }
    release();
    synchronized (this) {
      if (isAbandoned()) {
        scheduler.onAbandoned(this, sentNanos + scheduler.attemptTimeoutNanos());
      }
    }
    return true;
  }

  private void release() {
    timer.stop();
    if (queue != null && queue.leave(this)) {
      scheduler.wake();
    }
  }

  /** Like {@link #release}, after a final answer, which lets the queue send more calls at once. */
  private void releaseAnswered(long sent) {
    timer.stop();
    if (queue != null && queue.onResult(this, sent, scheduler.nowNanos())) {
      scheduler.wake();
    }
  }

  /** Returns true if the last attempt of a call that has expired or was cancelled is unanswered. */
  private boolean isAbandoned() {
    return inFlight && !ended;
  }

  /** Sends later calls elsewhere if the replica still has not served this abandoned one. */
  synchronized void failOverIfUnanswered(long nowNanos) {
    if (isAbandoned() && !isQueuedAtReplica(nowNanos)) {
      failOver(null);
    }
  }
}
