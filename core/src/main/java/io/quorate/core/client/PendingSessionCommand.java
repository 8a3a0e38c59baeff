// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.NodeId;
import io.quorate.api.Receipt;
import io.quorate.api.error.ConsensusException;
import io.quorate.api.error.Indeterminate;
import io.quorate.core.port.CommandTracer;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import org.jspecify.annotations.Nullable;

/**
 * A command in a session, and its place in the {@link SendWindow}. Guarded by the session's lock.
 */
final class PendingSessionCommand extends PendingCall<Receipt> {
  final byte[] command;

  /** For a command of a batch, the timeout that restarts with each result. Otherwise 0. */
  long batchTimeoutNanos;

  /** The caller's trace context, or null if tracing is disabled. */
  final @Nullable Object traceContext;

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

  /** Whether the session stopped retrying the command without learning its outcome. */
  boolean abandoned;

  /** The number of permanent refusals received while the command's outcome was still unknown. */
  int rejections;

  /** Whether a replica logged the command in an entry that was then overwritten. */
  boolean overwritten;

  long sequence;

  PendingSessionCommand(byte[] command, ClientOptions options, long deadlineNanos) {
    super(CallKind.COMMAND, new ResponseFuture<>(options.callbacks()), deadlineNanos);
    CommandTracer tracer = options.tracer();
    // The caller may reuse its array while the command is still being sent.
    this.command = command.clone();
    this.traceContext = tracer == null ? null : tracer.caller();
  }

  /** Creates an unsent copy of a command, for another session. */
  PendingSessionCommand(PendingSessionCommand original) {
    super(original.kind, original.future, original.deadlineNanos);
    this.command = original.command;
    this.traceContext = original.traceContext;
  }

  @Override
  void onRefused(@Nullable NodeId from, Refusal refusal) {
    super.onRefused(from, refusal);
    overwritten |= refusal.code() == RefusalCode.NOT_COMMITTED;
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
    timedOut = unresolvedSends > 0;
    return timeoutError(
        "timed out waiting for a response; the command is still being retried", overload);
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

  /** Returns the error for a call whose session has expired. */
  ConsensusException expiryError(long session, Refusal refusal) {
    return mayApplyBeforeExpiry()
        ? new Indeterminate("session " + session + " expired while the command was in flight")
        : ClientErrorMapper.ofCommand(refusal);
  }
}
