// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.Receipt;
import io.quorate.api.error.ConsensusException;
import io.quorate.core.port.CommandTracer;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import org.jspecify.annotations.Nullable;

/**
 * One command of a session, and what is known of its outcome. Guarded by the session's lock.
 *
 * <p>A refusal describes one attempt, not the command. A command ends as {@code NOT_APPLIED} only
 * if every attempt was refused and no ticket exists. That check and the decision never to send it
 * again must be made in one critical section.
 */
final class SessionCall {
  byte[] command;
  final ResponseFuture<Receipt> answer;
  final long deadlineNanos;

  /** The tracer's context of the caller; null if there is no tracer. */
  final @Nullable Object caller;

  /** Attempts that were not definitely refused. While there are any, the outcome is unknown. */
  int openSends;

  boolean answered;

  /** Whether it counts towards the bytes in flight of the current attempt. */
  boolean counted;

  /** Whether the caller got a timeout, while the session still retries the command. */
  boolean late;

  /** Whether it and all later commands wait until the caller has stored its ticket. */
  boolean held;

  /** Whether a ticket was issued, with which another client can submit it at any time. */
  boolean ticketed;

  /** Whether the session stopped sending it without learning that it was applied. */
  boolean abandoned;

  /** Permanent refusals that did not end the call because its outcome was unknown. */
  int rejections;

  long sequence;
  @Nullable Refusal last;

  SessionCall(byte[] command, ClientOptions options, long deadlineNanos) {
    CommandTracer tracer = options.tracer();
    this.command = command;
    this.answer = new ResponseFuture<>(options.callbacks());
    this.deadlineNanos = deadlineNanos;
    this.caller = tracer == null ? null : tracer.caller();
  }

  /** Returns true if it was given up, so that the group has to skip its number. */
  boolean isGap() {
    return abandoned || (answered && openSends == 0);
  }

  /** Returns true if the command may have been applied, or still may be. */
  boolean mayApply() {
    return openSends > 0 || ticketed;
  }

  /** Returns the error for a refusal that ends the call. */
  ConsensusException errorOf(Refusal refusal) {
    if (!mayApply()) {
      return ClientErrors.ofCommand(refusal);
    }
    return openSends > 0
        ? ClientErrors.afterOpenAttempt(refusal)
        : ClientErrors.withTicket(refusal);
  }

  /** Returns the error for a call that cannot wait any longer. */
  ConsensusException verdict(RefusalCode ofUnsent, String why) {
    Refusal refusal = last;
    return ClientErrors.ofCommand(
        Refusal.of(
            mayApply() ? RefusalCode.INDETERMINATE : ofUnsent,
            why + (refusal == null ? "" : "; last error: " + refusal.text())));
  }
}
