// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.NodeId;
import io.quorate.api.Receipt;
import io.quorate.api.error.ConsensusException;
import io.quorate.api.error.ConsensusException.Outcome;
import io.quorate.api.error.Indeterminate;
import io.quorate.core.log.CommandKind;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.port.SubmitRequest;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.time.Backoff;
import java.util.Objects;
import java.util.function.Function;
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
final class RetryingCall<T> implements ReplySink {
  /** A longer pause after a hung replica would keep the call from a working one for too long. */
  private static final int BACKOFF_DOUBLINGS_MAX = 2;

  /** The type of call, which determines routing and retries. */
  enum Kind {
    /** An idempotent command. */
    COMMAND,
    /** A command that must not be resent once it may have been logged. */
    COMMAND_ONCE,
    /**
     * A session command that is resubmitted from a retry ticket. An earlier process may already
     * have sent it.
     */
    TICKET_RETRY,
    /** A read that is routed to the leader. */
    READ,
    /** A read that any replica can serve. */
    READ_ANYWHERE
  }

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
  private final Kind kind;
  private final Function<Receipt, T> result;
  private final ResponseFuture<T> future;
  private final long deadlineNanos;
  private final Backoff backoff;

  private final CallQueue.Place place = new CallQueue.Place(this);

  /**
   * Null for session and admin requests, which never wait in the client. Set before the call
   * starts.
   */
  private @Nullable CallQueue queue;

  /** Replaces the presumed leader in the first attempt. Set before the call starts. */
  private @Nullable NodeId firstTarget;

  private volatile boolean leftQueue;
  private long sentNanos;
  private long attempt;
  private @Nullable NodeId target;
  private boolean ended;

  /** Whether the call's failure is decided. No further attempt may start after that. */
  private boolean failed;

  private boolean inFlight;
  private int timeouts;
  private @Nullable NodeId lastTimedOut;

  /** The attempts that may still be applied, or have been. */
  private int unresolved;

  private CallErrors errors = CallErrors.NONE;

  /**
   * Creates a call without sending it.
   *
   * @param result converts the receipt to the caller's result; called once
   * @param future the future to complete
   */
  RetryingCall(
      CallScheduler scheduler,
      Request request,
      Kind kind,
      Function<Receipt, T> result,
      ResponseFuture<T> future,
      long deadlineNanos,
      Backoff backoff) {
    this.scheduler = scheduler;
    this.request = request;
    this.kind = kind;
    this.result = result;
    this.future = future;
    this.deadlineNanos = deadlineNanos;
    this.backoff = backoff;
  }

  long deadlineNanos() {
    return deadlineNanos;
  }

  /** Returns true if the call is complete or cancelled. */
  boolean isDone() {
    return future.hasOutcome();
  }

  /** Like {@link #isDone}, but also frees the place of a call that its caller has cancelled. */
  boolean releaseIfDone() {
    boolean done = isDone();
    if (done) {
      leaveQueue();
    }
    return done;
  }

  private void leaveQueue() {
    if (queue != null && !leftQueue) {
      leftQueue = true;
      if (queue.leave(place)) {
        scheduler.wake();
      }
    }
  }

  /** Leaves the queue after a final answer, which lets it send more calls at once. */
  private void leaveQueueAnswered(long sent) {
    if (queue != null) {
      leftQueue = true;
      if (queue.onResult(place, sent, scheduler.nowNanos())) {
        scheduler.wake();
      }
    }
  }

  void throttleWith(CallQueue callQueue) {
    queue = callQueue;
  }

  void sendFirstTo(NodeId node) {
    firstTarget = node;
  }

  /** Sends the first attempt, unless the call must wait in its queue. */
  void start(long nowNanos) {
    if (queue == null || queue.enter(place, nowNanos)) {
      send(nowNanos);
    }
  }

  /**
   * Returns true if the replica is working towards this attempt, so a resend would only add load.
   */
  synchronized boolean isQueuedAtReplica(long number, long nowNanos) {
    return number == attempt
        && !isDone()
        && queue != null
        && queue.isAnsweringEarlierCalls(sentNanos, nowNanos);
  }

  @Override
  public Object client() {
    return scheduler;
  }

  void send(long nowNanos) {
    NodeId node =
        kind == Kind.READ_ANYWHERE ? scheduler.router().readReplica() : scheduler.router().leader();
    long number;
    synchronized (this) {
      if (failed || isDone()) {
        return;
      }
      number = ++attempt;
      if (number == 1 && firstTarget != null) {
        node = firstTarget;
      }
      target = node;
      sentNanos = nowNanos;
      inFlight = true;
      unresolved++;
    }
    scheduler.trackAttempt(this, number, nowNanos);
    try {
      Gateway gateway = scheduler.router().gateway(node);
      request.send(gateway, this, number);
      gateway.flush();
    } catch (RuntimeException | Error e) {
      // Sending can fail locally, for example if the JVM is out of memory.
      refused(number, Refusal.of(RefusalCode.INDETERMINATE, "failed to send the request: " + e));
    }
  }

  /** Returns true if the current attempt is waiting for this replica. */
  synchronized boolean isWaitingFor(NodeId node) {
    return inFlight && node.equals(target);
  }

  /**
   * Returns true if the call has expired or was cancelled while its first attempt is unanswered.
   */
  synchronized boolean isAbandoned() {
    return attempt == 1 && inFlight && !ended && isDone();
  }

  /** Sends later calls elsewhere if the replica still has not served this abandoned one. */
  synchronized void failOverIfUnanswered(long nowNanos) {
    if (!isAbandoned() || (queue != null && queue.isAnsweringEarlierCalls(sentNanos, nowNanos))) {
      return;
    }
    failOver(Objects.requireNonNull(target), null);
  }

  /** Returns true if the call can be retried without a backoff. */
  private boolean failOver(NodeId node, @Nullable NodeId hint) {
    if (kind != Kind.READ_ANYWHERE) {
      return scheduler.router().failOver(node, hint);
    }
    scheduler.router().rotateReadReplica(node);
    return true;
  }

  /** Handles the timeout of an attempt. */
  void onAttemptTimeout(long number) {
    long pause;
    String text;
    synchronized (this) {
      if (number != attempt || isDone() || kind == Kind.COMMAND_ONCE) {
        return; // A COMMAND_ONCE call is never resent, so it keeps waiting until its deadline.
      }
      // Back off exponentially. Each attempt may add a log entry, which would make an overloaded
      // group even slower. Hung replicas must not use up the time before the others are tried.
      NodeId node = Objects.requireNonNull(target);
      boolean searching =
          !node.equals(lastTimedOut) && timeouts < scheduler.router().nodes().size() - 1;
      int doublings = Math.min(timeouts, searching ? 1 : BACKOFF_DOUBLINGS_MAX);
      pause = scheduler.attemptTimeoutNanos() * ((1L << doublings) - 1);
      timeouts++;
      lastTimedOut = node;
      text = "timed out waiting for a response from " + scheduler.router().address(node);
      errors = errors.withTimeout(node, text);
    }
    retry(number, Refusal.of(RefusalCode.INDETERMINATE, text), pause);
  }

  @Override
  public void done(long tag, long index, long epoch, byte[] result) {
    long sent;
    synchronized (this) {
      if (ended) {
        return; // Another attempt has already succeeded.
      }
      ended = true;
      sent = sentNanos;
    }
    leaveQueueAnswered(sent);
    T value;
    try {
      value = this.result.apply(new Receipt(index, epoch, result));
    } catch (RuntimeException e) {
      future.setFailure(new Indeterminate("cannot decode the response: " + e));
      return;
    }
    future.setResult(value);
  }

  @Override
  public void refused(long tag, Refusal refusal) {
    if (releaseIfDone()) {
      synchronized (this) {
        inFlight &= RefusalAction.of(refusal).failsOver(); // See failOverIfUnanswered.
      }
      return;
    }
    RefusalAction action = RefusalAction.of(refusal);
    boolean notApplied = refusal.code().outcome() == Outcome.NOT_APPLIED;
    boolean isFinal;
    boolean unknown;
    long sent;
    synchronized (this) {
      // Keep the error for the failure message, even if it is from an earlier attempt.
      errors = errors.withRefusal(tag == attempt ? target : null, refusal);
      if (notApplied) {
        unresolved--;
      }
      // A full disk may have been freed since an earlier attempt. Other errors are likely to recur.
      isFinal =
          (action == RefusalAction.SKIP ? tag == attempt : !action.retries())
              || (kind == Kind.COMMAND_ONCE && refusal.code() == RefusalCode.INDETERMINATE);
      failed |= isFinal;
      inFlight &= !isFinal;
      unknown = kind == Kind.COMMAND && notApplied && unresolved > 0;
      sent = sentNanos;
      if (isFinal && action.failsOver()) {
        failOver(Objects.requireNonNull(target), refusal.leader());
      }
    }
    if (!isFinal) {
      retry(tag, refusal, 0);
      return;
    }
    if (action == RefusalAction.SKIP) {
      leaveQueueAnswered(sent);
    }
    leaveQueue();
    future.setFailure(
        unknown ? ClientErrorMapper.afterUnansweredAttempt(refusal) : errorOf(refusal));
  }

  private void retry(long tag, Refusal refusal, long minDelayNanos) {
    RefusalAction action = RefusalAction.of(refusal);
    long pause;
    synchronized (this) {
      if (tag != attempt || failed || isDone()) {
        return;
      }
      // Advance the attempt number, so that a late error from this attempt causes no further retry.
      attempt++;
      inFlight = false;
      if (refusal.code() == RefusalCode.NOT_LEADER && refusal.leader() == null) {
        timeouts = 0; // The call waits for an election, not for a slow leader.
      }
      pause = minDelayNanos + action.pauseNanos(backoff);
      NodeId node = target;
      boolean elsewhere = node == null || (action.failsOver() && failOver(node, refusal.leader()));
      if (elsewhere && action == RefusalAction.REDIRECT && backoff.trySkip()) {
        pause = 0;
      }
    }
    if (action == RefusalAction.THROTTLE
        && queue != null
        && queue.onOverloaded(place, refusal, scheduler.nowNanos())) {
      return;
    }
    scheduler.retryLater(this, pause);
  }

  @Override
  public void flush() {}

  /** Fails the call if its deadline has passed. Returns true if the call is complete. */
  boolean expire(long nowNanos) {
    if (releaseIfDone()) {
      return true;
    }
    if (nowNanos < deadlineNanos) {
      return false;
    }
    abort("timed out waiting for a response", /* closing= */ false);
    return true;
  }

  synchronized @Nullable Refusal lastError() {
    return errors.summary();
  }

  /**
   * Fails a call that was never sent. The caller has no callbacks yet, so no executor is needed.
   */
  void rejectAsClosed(String reason) {
    future.completeExceptionally(errorOf(Refusal.of(RefusalCode.CLOSED, reason)));
  }

  /** Fails the call immediately, because it has timed out or its client is closing. */
  void abort(String reason, boolean closing) {
    Refusal verdict;
    synchronized (this) {
      failed = true;
      Refusal refusal = attempt == 0 && queue != null ? queue.lastRefusal() : errors.summary();
      boolean open = unresolved > 0;
      if (closing && (!open || kind == Kind.READ || kind == Kind.READ_ANYWHERE)) {
        verdict = Refusal.of(RefusalCode.CLOSED, reason);
      } else if (open || refusal == null) {
        verdict = Refusal.of(RefusalCode.INDETERMINATE, reason + lastErrorSuffix(refusal));
      } else {
        verdict = refusal;
      }
    }
    leaveQueue();
    future.setFailure(errorOf(verdict));
  }

  private ConsensusException errorOf(Refusal refusal) {
    return switch (kind) {
      case COMMAND, COMMAND_ONCE -> ClientErrorMapper.ofCommand(refusal);
      case TICKET_RETRY -> ClientErrorMapper.ofTicketRetry(refusal);
      case READ, READ_ANYWHERE -> ClientErrorMapper.ofRead(refusal);
    };
  }

  private static String lastErrorSuffix(@Nullable Refusal refusal) {
    return refusal == null ? "" : "; last error: " + refusal.text();
  }
}
