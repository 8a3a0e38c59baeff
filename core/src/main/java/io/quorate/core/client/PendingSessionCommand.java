// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.NodeId;
import io.quorate.api.Receipt;
import io.quorate.api.error.ConsensusException;
import io.quorate.api.error.ConsensusException.Outcome;
import io.quorate.api.error.Indeterminate;
import io.quorate.core.port.CommandTracer;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import org.jspecify.annotations.Nullable;

/**
 * Tracks a single session command and what the client knows about its outcome. Guarded by the
 * session's lock.
 *
 * <p>An error response applies only to the attempt that caused it. A command is reported as {@code
 * NOT_APPLIED} only if every attempt was refused and no retry ticket was issued. That check and the
 * decision never to send it again must be made in one critical section.
 */
final class PendingSessionCommand {
  byte[] command;
  final ResponseFuture<Receipt> future;
  long deadlineNanos;

  /** For a command of a batch, the timeout that restarts with each result. Otherwise 0. */
  long batchTimeoutNanos;

  /** The caller's trace context, or null if tracing is disabled. */
  final @Nullable Object traceContext;

  /**
   * The number of times the command was sent without being definitely rejected. While this is
   * positive, the command may still be applied.
   */
  int unresolvedSends;

  boolean answered;

  /** Whether the command counts towards the in-flight bytes of the current attempt. */
  boolean counted;

  /** Whether the call has timed out for the caller while the session still retries the command. */
  boolean timedOut;

  /**
   * Whether this command and all later ones are held until the caller has stored the command's
   * retry ticket.
   */
  boolean held;

  /**
   * Whether a retry ticket was issued for this command. Another client can use the ticket to submit
   * the command at any time.
   */
  boolean hasRetryTicket;

  /** Whether the session stopped retrying the command without learning its outcome. */
  boolean abandoned;

  /** The number of permanent refusals received while the command's outcome was still unknown. */
  int rejections;

  /** Whether a replica logged the command in an entry that was then overwritten. */
  boolean overwritten;

  long sequence;
  CallErrors errors = CallErrors.NONE;

  PendingSessionCommand(byte[] command, ClientOptions options, long deadlineNanos) {
    CommandTracer tracer = options.tracer();
    // The caller may reuse its array while the command is still being sent.
    this.command = command.clone();
    this.future = new ResponseFuture<>(options.callbacks());
    this.deadlineNanos = deadlineNanos;
    this.traceContext = tracer == null ? null : tracer.caller();
  }

  /** Creates an unsent copy of a command, for another session. */
  PendingSessionCommand(PendingSessionCommand original) {
    this.command = original.command;
    this.future = original.future;
    this.deadlineNanos = original.deadlineNanos;
    this.traceContext = original.traceContext;
  }

  /** Records the refusal of one attempt. */
  void onRefused(NodeId from, Refusal refusal) {
    if (refusal.code().outcome() == Outcome.NOT_APPLIED) {
      unresolvedSends--;
      overwritten |= refusal.code() == RefusalCode.NOT_COMMITTED;
      errors = errors.withRefusal(from, refusal);
    }
  }

  /** Returns true if the call has timed out, given the time of the session's latest result. */
  boolean isOverdue(long nowNanos, long resultNanos) {
    if (batchTimeoutNanos > 0) {
      deadlineNanos = Math.max(deadlineNanos, resultNanos + batchTimeoutNanos);
    }
    return deadlineNanos <= nowNanos;
  }

  /**
   * Returns the error for a call that has timed out. If it may still be applied, the session keeps
   * retrying it to learn its outcome.
   *
   * @param overload the refusal that is holding back the session's commands, if any
   */
  ConsensusException timeOut(@Nullable Refusal overload) {
    if (unresolvedSends > 0) {
      timedOut = true;
      // Copy the command, because the caller may reuse its array after the timeout.
      command = command.clone();
      return abortError(
          RefusalCode.INDETERMINATE,
          "timed out waiting for a response; the command is still being retried");
    }
    Refusal own = errors.summary();
    Refusal known = own == null ? overload : own;
    return errorOf(
        known == null
            ? Refusal.of(RefusalCode.NOT_READY, "the command timed out before it could be sent")
            : known);
  }

  /** Returns true if the command was abandoned, so that the group must skip its sequence number. */
  boolean isGap() {
    return abandoned || (answered && unresolvedSends == 0);
  }

  /**
   * Like {@link #mayApply}, for an expired session. A forced recovery may have expired it, after
   * applying a surviving copy of an overwritten entry.
   */
  boolean mayApplyBeforeExpiry() {
    return mayApply() || overwritten;
  }

  /** Returns true if the command may have been applied, or still may be. */
  boolean mayApply() {
    return unresolvedSends > 0 || hasRetryTicket;
  }

  /**
   * Returns the exception with which to fail this call after a replica has permanently rejected it.
   */
  ConsensusException errorOf(Refusal refusal) {
    if (!mayApply()) {
      return ClientErrorMapper.ofCommand(refusal);
    }
    return unresolvedSends > 0
        ? ClientErrorMapper.afterUnansweredAttempt(refusal)
        : ClientErrorMapper.withTicket(refusal);
  }

  /** Returns the error for a call whose session has expired. */
  ConsensusException expiryError(long session, Refusal refusal) {
    return mayApplyBeforeExpiry()
        ? new Indeterminate("session " + session + " expired while the command was in flight")
        : ClientErrorMapper.ofCommand(refusal);
  }

  /** Returns the error for a call that has timed out or is being aborted. */
  ConsensusException abortError(RefusalCode codeIfUnsent, String reason) {
    Refusal refusal = errors.summary();
    return ClientErrorMapper.ofCommand(
        Refusal.of(
            mayApply() ? RefusalCode.INDETERMINATE : codeIfUnsent,
            reason + (refusal == null ? "" : "; last error: " + refusal.text())));
  }
}
