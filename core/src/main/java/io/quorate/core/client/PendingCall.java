// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.NodeId;
import io.quorate.api.error.ConsensusException;
import io.quorate.api.error.ConsensusException.Outcome;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import org.jspecify.annotations.Nullable;

/**
 * A call, and what the client knows about its outcome. This class chooses the error of every call.
 * Guarded by the lock of whatever sends the call.
 *
 * <p>A refusal applies only to the attempt that caused it. A command is reported as {@code
 * NOT_APPLIED} only if every attempt was refused and no retry ticket was issued. That check and the
 * decision never to send it again must be made in one critical section.
 *
 * @param <T> the result type
 */
abstract sealed class PendingCall<T> permits PendingSessionCommand, RetryingCall {
  final CallKind kind;
  final ResponseFuture<T> future;
  long deadlineNanos;

  /** The attempts that were not definitely rejected. They may still be applied, or have been. */
  int unresolvedSends;

  /** Whether a retry ticket was issued, with which another client can submit the command. */
  boolean hasRetryTicket;

  CallErrors errors = CallErrors.NONE;

  PendingCall(CallKind kind, ResponseFuture<T> future, long deadlineNanos) {
    this.kind = kind;
    this.future = future;
    this.deadlineNanos = deadlineNanos;
  }

  /** Records the refusal of one attempt, by a replica that is null if it is no longer known. */
  void onRefused(@Nullable NodeId from, Refusal refusal) {
    errors = errors.withRefusal(from, refusal);
    if (refusal.code().outcome() == Outcome.NOT_APPLIED) {
      unresolvedSends--;
    }
  }

  /** Returns true if the call may have been applied, or still may be. */
  boolean mayApply() {
    return !kind.isRead() && (unresolvedSends > 0 || hasRetryTicket);
  }

  /** Returns the error for a call that ends with this refusal. */
  ConsensusException errorOf(Refusal refusal) {
    if (kind.isRead()) {
      return ClientErrorMapper.ofRead(refusal);
    }
    if (kind == CallKind.TICKET_RETRY) {
      return ClientErrorMapper.ofTicketRetry(refusal);
    }
    if (!mayApply() || refusal.code().outcome() != Outcome.NOT_APPLIED) {
      return ClientErrorMapper.ofCommand(refusal);
    }
    return unresolvedSends > 0
        ? ClientErrorMapper.afterUnansweredAttempt(refusal)
        : ClientErrorMapper.withTicket(refusal);
  }

  /**
   * Returns the error for a call that has timed out.
   *
   * @param unanswered the text to use if an attempt has received no response
   * @param overload the refusal of another call that may have held this one back, if any
   */
  ConsensusException timeoutError(String unanswered, @Nullable Refusal overload) {
    if (unresolvedSends > 0) {
      return withLastError(RefusalCode.INDETERMINATE, unanswered);
    }
    Refusal own = errors.summary();
    Refusal known = own == null ? overload : own;
    return errorOf(
        known == null
            ? Refusal.of(RefusalCode.NOT_READY, "the call timed out before it could be sent")
            : known);
  }

  /** Returns the error for a call whose session or client has ended. */
  ConsensusException closedError(String reason) {
    return withLastError(mayApply() ? RefusalCode.INDETERMINATE : RefusalCode.CLOSED, reason);
  }

  private ConsensusException withLastError(RefusalCode code, String reason) {
    Refusal last = errors.summary();
    return errorOf(Refusal.of(code, reason + (last == null ? "" : "; last error: " + last.text())));
  }
}
