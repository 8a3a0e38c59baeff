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
 * A call outside of any session: a read, a command that does no harm when repeated, or the opening
 * of a session, which its nonce makes so. Retried until it is answered or its time is over.
 *
 * <p>The tag of each attempt is its number: what comes back from an attempt that was given up is
 * used if it is a result, and ignored if it is a refusal.
 *
 * @param <T> what the caller gets
 */
final class OneShot<T> implements ReplySink {
  private static final int SILENCES_MAX = 4;

  /** What is asked, as far as retries depend on it. */
  enum Kind {
    /** Something for the leader that changes the state. */
    COMMAND,
    /** The same, but never to be sent again once it may have been logged. */
    COMMAND_ONCE,
    /** A command of a session that an earlier process may have sent. */
    REPETITION,
    /** A read that the leader knows most of. */
    READ,
    /** A read that any replica can serve. */
    READ_ANYWHERE
  }

  /** Hands the call to a replica. */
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
   * Prepares a call.
   *
   * @param result makes of the receipt what the caller gets; called once
   * @param answer where it is left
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

  /** Whether it was answered, or is not wanted any more. */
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
    } catch (RuntimeException | Error e) { // for want of memory, say
      refused(number, Refusal.of(RefusalCode.INDETERMINATE, "sending failed: " + e));
    }
  }

  /** Whether it is at this replica, and has no answer. */
  synchronized boolean waitsFor(NodeId node) {
    return inFlight && node.equals(asked);
  }

  /** The attempt was not answered in time. */
  void onSilence(long number) {
    long pause;
    synchronized (this) {
      if (number != attempt || isOver() || kind == Kind.COMMAND_ONCE) {
        return; // the last one goes on waiting for the only answer there will be
      }
      // Every attempt may cost the group an entry of its log: a group that is slow because it has
      // too much to do must not get the same again and again.
      pause = client.attemptTimeoutNanos() * ((1L << silences) - 1);
      silences = Math.min(silences + 1, SILENCES_MAX);
    }
    retry(
        number,
        Refusal.of(RefusalCode.INDETERMINATE, "no answer from " + asked + " in time"),
        pause);
  }

  @Override
  public void done(long tag, long index, long epoch, byte[] result) {
    synchronized (this) {
      if (ended) {
        return; // an earlier attempt was answered, too
      }
      ended = true;
    }
    T good;
    try {
      good = this.result.apply(new Receipt(index, epoch, result));
    } catch (RuntimeException e) {
      answer.failed(new Indeterminate("the answer cannot be read: " + e));
      return;
    }
    answer.done(good);
  }

  @Override
  public void refused(long tag, Refusal refusal) {
    synchronized (this) {
      if (!isOver()) {
        last =
            refusal; // that of an earlier attempt, too: it may be the one that says what is wrong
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
      attempt++; // what this attempt still brings is not waited for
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

  /** Ends the call when its time is over; returns whether it has ended. */
  boolean expire(long nowNanos) {
    if (isOver()) {
      return true;
    }
    if (nowNanos < deadlineNanos) {
      return false;
    }
    giveUp("no answer in time");
    return true;
  }

  /** Ends the call without waiting any longer. */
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
    return refusal == null ? "" : "; last answer: " + refusal.text();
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
        || code == RefusalCode.OUT_OF_ORDER // commands before it may be repeated, too
        || code == RefusalCode.WINDOW_FULL;
  }
}
