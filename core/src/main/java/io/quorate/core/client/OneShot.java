// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.NodeId;
import io.quorate.api.Receipt;
import io.quorate.api.error.ConsensusException;
import io.quorate.api.error.ConsensusException.Outcome;
import io.quorate.api.error.Indeterminate;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.time.Backoff;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A call without a session, such as a read, an idempotent command, or a request to open a session,
 * which its nonce makes idempotent. It is retried until it is answered or times out.
 *
 * <p>Each attempt uses its number as the tag. A result from an abandoned attempt is accepted, but a
 * refusal from one causes no retry.
 *
 * @param <T> the result type
 */
final class OneShot<T> implements ReplySink {
  private static final int SILENCES_MAX = 4;

  /** The type of call, which determines routing and retries. */
  enum Kind {
    /** An idempotent command. */
    COMMAND,
    /** A command that must not be resent once it may have been logged. */
    COMMAND_ONCE,
    /** A command of a session that an earlier process may have sent. */
    REPETITION,
    /** A read that is routed to the leader. */
    READ,
    /** A read that any replica can serve. */
    READ_ANYWHERE
  }

  /** Sends the call to a replica. */
  interface Request {
    void send(Gateway gateway, ReplySink sink, long tag);
  }

  private final LogClient client;
  private final Request request;
  private final Kind kind;
  private final Function<Receipt, T> result;
  private final Answer<T> answer;
  private final long deadlineNanos;
  private final Backoff backoff;

  private long attempt;
  private @Nullable NodeId asked;
  private boolean ended;

  /** Set together with the verdict of {@link #giveUp}, so that no attempt starts after it. */
  private boolean givenUp;

  private boolean inFlight;
  private int silences;
  private boolean maybeApplied;
  private @Nullable Refusal last;

  /**
   * Creates a call without sending it.
   *
   * @param result converts the receipt to the caller's result; called once
   * @param answer the future to complete
   */
  OneShot(
      LogClient client,
      Request request,
      Kind kind,
      Function<Receipt, T> result,
      Answer<T> answer,
      long deadlineNanos,
      Backoff backoff) {
    this.client = client;
    this.request = request;
    this.kind = kind;
    this.result = result;
    this.answer = answer;
    this.deadlineNanos = deadlineNanos;
    this.backoff = backoff;
  }

  long deadlineNanos() {
    return deadlineNanos;
  }

  /** Returns true if the call is complete or cancelled. */
  boolean isOver() {
    return answer.isOver();
  }

  void send(long nowNanos) {
    NodeId node = kind == Kind.READ_ANYWHERE ? client.nearest() : client.route().current();
    long number;
    synchronized (this) {
      if (givenUp || isOver()) {
        return;
      }
      number = ++attempt;
      asked = node;
      inFlight = true;
    }
    client.expectAnswer(this, number, nowNanos);
    try {
      Gateway gateway = client.route().gateway(node);
      request.send(gateway, this, number);
      gateway.flush();
    } catch (RuntimeException | Error e) { // For example, out of memory.
      refused(number, Refusal.of(RefusalCode.INDETERMINATE, "failed to send the request: " + e));
    }
  }

  /** Returns true if the current attempt is waiting for this replica. */
  synchronized boolean waitsFor(NodeId node) {
    return inFlight && node.equals(asked);
  }

  /** Handles the timeout of an attempt. */
  void onSilence(long number) {
    long pause;
    synchronized (this) {
      if (number != attempt || isOver() || kind == Kind.COMMAND_ONCE) {
        return; // COMMAND_ONCE keeps waiting for its only attempt.
      }
      // Back off exponentially. Each attempt may add a log entry, which would make an overloaded
      // group even slower.
      pause = client.attemptTimeoutNanos() * ((1L << silences) - 1);
      silences = Math.min(silences + 1, SILENCES_MAX);
    }
    retry(
        number,
        Refusal.of(RefusalCode.INDETERMINATE, "timed out waiting for a response from " + asked),
        pause);
  }

  @Override
  public void done(long tag, long index, long epoch, byte[] result) {
    synchronized (this) {
      if (ended) {
        return; // Another attempt has already succeeded.
      }
      ended = true;
    }
    T good;
    try {
      good = this.result.apply(new Receipt(index, epoch, result));
    } catch (RuntimeException e) {
      answer.failed(new Indeterminate("cannot decode the response: " + e));
      return;
    }
    answer.done(good);
  }

  @Override
  public void refused(long tag, Refusal refusal) {
    synchronized (this) {
      if (!isOver()) {
        last = refusal; // Even an earlier attempt's refusal may explain the failure.
      }
    }
    retry(tag, refusal, 0);
  }

  private void retry(long tag, Refusal refusal, long leastPause) {
    boolean elsewhere = true;
    boolean otherAttemptOpen;
    long pause;
    synchronized (this) {
      if (tag != attempt || isOver()) {
        return;
      }
      attempt++; // Stop waiting for this attempt.
      inFlight = false;
      otherAttemptOpen = maybeApplied;
      maybeApplied |= refusal.code() == RefusalCode.INDETERMINATE;
      pause = leastPause + (leaves(refusal.code()) ? backoff.whileNobodyLeads() : backoff.next());
      NodeId node = asked;
      if (node != null && leaves(refusal.code())) {
        elsewhere =
            kind == Kind.READ_ANYWHERE
                ? client.leaveNearest(node)
                : client.route().leave(node, refusal);
      }
    }
    boolean once = kind == Kind.COMMAND_ONCE && refusal.code() == RefusalCode.INDETERMINATE;
    if (once || !retryable(refusal.code())) {
      boolean unknown =
          otherAttemptOpen
              && kind == Kind.COMMAND
              && refusal.code().outcome() == Outcome.NOT_APPLIED;
      answer.failed(unknown ? Errors.afterOpenAttempt(refusal) : errorOf(refusal));
      return;
    }
    boolean atOnce = elsewhere && refusal.code() == RefusalCode.NOT_LEADER;
    client.retryLater(this, atOnce ? 0 : pause);
  }

  @Override
  public void flush() {}

  /** Fails the call if its deadline has passed. Returns true if the call is complete. */
  boolean expire(long nowNanos) {
    if (isOver()) {
      return true;
    }
    if (nowNanos < deadlineNanos) {
      return false;
    }
    giveUp("timed out waiting for a response");
    return true;
  }

  /** Fails the call immediately. */
  void giveUp(String why) {
    Refusal verdict;
    synchronized (this) {
      givenUp = true;
      Refusal refusal = last;
      verdict =
          inFlight || maybeApplied || refusal == null
              ? Refusal.of(RefusalCode.INDETERMINATE, why + withLast(refusal))
              : refusal;
    }
    answer.failed(errorOf(verdict));
  }

  private ConsensusException errorOf(Refusal refusal) {
    return switch (kind) {
      case COMMAND, COMMAND_ONCE -> Errors.ofCommand(refusal);
      case REPETITION -> Errors.ofRepetition(refusal);
      case READ, READ_ANYWHERE -> Errors.ofRead(refusal);
    };
  }

  private static String withLast(@Nullable Refusal refusal) {
    return refusal == null ? "" : "; last error: " + refusal.text();
  }

  private static boolean leaves(RefusalCode code) {
    return switch (code) {
      case NOT_LEADER, NOT_READY, HALTED, CLOSED, INDETERMINATE, NOT_COMMITTED -> true;
      case COMMAND_FAILED,
          RESULT_DROPPED,
          STALE_SEQUENCE,
          OVERLOADED,
          TOO_LARGE,
          OUT_OF_ORDER,
          WINDOW_FULL,
          SESSION_EXPIRED,
          SESSION_LIMIT,
          UNSUPPORTED,
          EPOCH_OVER ->
          false;
    };
  }

  private static boolean retryable(RefusalCode code) {
    return leaves(code)
        || code == RefusalCode.OVERLOADED
        || code == RefusalCode.OUT_OF_ORDER // Its predecessors may also be resubmitted.
        || code == RefusalCode.WINDOW_FULL;
  }
}
