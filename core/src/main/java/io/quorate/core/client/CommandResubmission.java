// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.Receipt;
import io.quorate.core.log.CommandKind;
import io.quorate.core.port.ForwardingSink;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.session.OpenSessionCommand;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/**
 * Resubmits the command that is stored in a retry ticket. In an ordered session, the command waits
 * for the session's earlier commands, which may be resubmitted concurrently. Earlier commands that
 * never arrive are eventually skipped.
 */
final class CommandResubmission implements RetryingCall.Request {
  /**
   * The number of {@code OUT_OF_ORDER} errors after which the client stops waiting for the
   * session's earlier commands and skips them. With backoff, reaching this limit takes a few
   * seconds.
   */
  static final int REFUSALS_MAX = 32;

  private final RetryTicket ticket;
  private final SessionRef session;
  private final AtomicInteger refusals = new AtomicInteger();

  private CommandResubmission(RetryTicket ticket, SessionRef session) {
    this.session = session;
    this.ticket = ticket;
  }

  /** Resubmits the command of a ticket, and completes the future with its outcome. */
  static void start(
      RetryTicket kept,
      CallScheduler calls,
      SessionManager sessions,
      ResponseFuture<Receipt> future) {
    long until = calls.nowNanos() + calls.timeoutNanos();
    // Look up the session by repeating its open request, which contains a unique nonce. The session
    // id alone is not enough: in a recreated group, it could belong to another client.
    var _ =
        calls
            .call(
                RetryingCall.Request.of(
                    CommandKind.OPEN_SESSION, kept.openCommand().encodeRequest()),
                CallKind.COMMAND,
                receipt -> OpenSessionCommand.decodeResult(receipt.result()),
                new ResponseFuture<>(ClientOptions.DIRECT),
                calls.timeoutNanos())
            .whenComplete((found, failure) -> {
              if (failure != null) {
                future.setFailure(
                    ClientErrorMapper.indeterminate(String.valueOf(failure.getMessage())));
              } else if (found.session() != kept.session()) {
                sessions.closeInGroup(refOf(kept, found));
                future.setFailure(
                    ClientErrorMapper.indeterminate(
                        "session " + kept.session() + " has expired or was closed"));
              } else {
                new CommandResubmission(kept, refOf(kept, found))
                    .resubmit(calls, until - calls.nowNanos(), future);
              }
            });
  }

  private static SessionRef refOf(RetryTicket ticket, OpenSessionCommand.OpenResult found) {
    return new SessionRef(found.group(), found.session(), ticket.openCommand().nonce());
  }

  private void resubmit(CallScheduler calls, long nanos, ResponseFuture<Receipt> future) {
    if (future.hasOutcome()) {
      return; // The caller has cancelled the call.
    }
    var _ =
        calls
            .call(
                this,
                CallKind.TICKET_RETRY,
                Function.identity(),
                new ResponseFuture<>(ClientOptions.DIRECT),
                nanos)
            .whenComplete((receipt, failure) -> {
              if (failure == null) {
                future.setResult(receipt);
              } else {
                future.setFailure(failure);
              }
            });
  }

  @Override
  public void send(Gateway gateway, ReplySink sink, long tag) {
    session.submit(
        gateway,
        ticket.sequence(),
        refusals.get() < REFUSALS_MAX ? ticket.acknowledgedBelow() : ticket.sequence(),
        ticket.command(),
        new RefusalCountingSink(sink, refusals),
        tag);
  }

  private record RefusalCountingSink(ReplySink sink, AtomicInteger refusals)
      implements ForwardingSink {
    @Override
    public void refused(long tag, Refusal refusal) {
      if (refusal.code() == RefusalCode.OUT_OF_ORDER) {
        refusals.incrementAndGet();
      }
      sink.refused(tag, refusal);
    }
  }
}
