// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.error.Closed;
import io.quorate.api.error.CommandTooLarge;
import io.quorate.api.error.ConsensusException;
import io.quorate.api.error.Halted;
import io.quorate.api.error.Indeterminate;
import io.quorate.api.error.NotLeader;
import io.quorate.api.error.Overloaded;
import io.quorate.api.error.ReadRefused;
import io.quorate.api.error.ResultDropped;
import io.quorate.api.error.SessionExpired;
import io.quorate.api.error.TooManySessions;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.session.FailureText;
import java.time.Duration;

/**
 * Converts the error responses of replicas ({@code Refusal}) to the exceptions of the public API.
 */
public final class ClientErrorMapper {
  private static final Duration RETRY_AFTER = Duration.ofMillis(10);

  private ClientErrorMapper() {}

  /**
   * Returns the exception for a failed read. A read has no side effects, so its outcome is never
   * reported as indeterminate.
   */
  static ConsensusException ofRead(Refusal refusal) {
    return switch (refusal.code()) {
      case INDETERMINATE, NOT_READY, SWITCHING, ROLLED_BACK -> readRefused(refusal);
      default -> ofCommand(refusal);
    };
  }

  /**
   * Returns the exception for a command that was resubmitted from a retry ticket and rejected. The
   * outcome is usually unknown, because the original submission may have been applied.
   */
  static ConsensusException ofTicketRetry(Refusal refusal) {
    return switch (refusal.code()) {
      case COMMAND_FAILED, RESULT_DROPPED, STALE_SEQUENCE -> ofCommand(refusal);
      default -> indeterminate(refusal.text());
    };
  }

  /** Returns the error for a rejected retry when an earlier attempt may still be applied. */
  static ConsensusException afterUnansweredAttempt(Refusal refusal) {
    return new Indeterminate(
        refusal.text()
            + ". Another attempt received no response, so the command may have been applied");
  }

  /**
   * Returns the exception for a rejected command that can still be resubmitted with its retry
   * ticket.
   */
  static ConsensusException withTicket(Refusal refusal) {
    return new Indeterminate(
        "this attempt was rejected, but the command may still be applied if it is"
            + " resubmitted with its retry ticket: "
            + refusal.text());
  }

  /** Returns the error for a command whose outcome can no longer be determined. */
  static ConsensusException indeterminate(String reason) {
    return new Indeterminate("the outcome of the command is unknown: " + reason);
  }

  /** Returns the exception for a request that one particular replica has refused. */
  public static ConsensusException ofAdmin(Refusal refusal) {
    if (refusal.code() == RefusalCode.OVERLOADED) {
      return new Overloaded(refusal.text(), Duration.ofMillis(100));
    }
    return refusal.code().isNotReady() ? readRefused(refusal) : ofCommand(refusal);
  }

  /** Returns the exception for a call that was refused without being logged. */
  static ReadRefused readRefused(Refusal refusal) {
    ReadRefused.Reason reason =
        switch (refusal.code()) {
          case INDETERMINATE, NOT_READY, SWITCHING, ROLLED_BACK -> ReadRefused.Reason.UNAVAILABLE;
          case NOT_AUTHORIZED -> ReadRefused.Reason.NOT_AUTHORIZED;
          case MALFORMED_COMMAND -> ReadRefused.Reason.MALFORMED_COMMAND;
          case VERSION_NOT_ACTIVE -> ReadRefused.Reason.VERSION_NOT_ACTIVE;
          default -> ReadRefused.Reason.UNSUPPORTED;
        };
    return new ReadRefused(reason, refusal.text());
  }

  static ConsensusException ofCommand(Refusal refusal) {
    String text = refusal.text();
    return switch (refusal.code()) {
      case COMMAND_FAILED -> FailureText.decode(text);
      case RESULT_DROPPED -> new ResultDropped(text);
      case STALE_SEQUENCE ->
          indeterminate(
              "the session no longer records whether this command was applied or skipped");
      case NOT_LEADER, NOT_COMMITTED, NOT_READY, SWITCHING, ROLLED_BACK, EPOCH_OVER ->
          new NotLeader(text, refusal.leader());
      case OVERLOADED, OUT_OF_ORDER, WINDOW_FULL -> new Overloaded(text, RETRY_AFTER);
      case DISK_FULL -> new Overloaded(text, Duration.ofSeconds(1));
      case SESSION_LIMIT -> new TooManySessions(text);
      case TOO_LARGE -> new CommandTooLarge(text);
      case SESSION_EXPIRED -> new SessionExpired(text);
      case UNSUPPORTED, NOT_AUTHORIZED, MALFORMED_COMMAND, VERSION_NOT_ACTIVE ->
          readRefused(refusal);
      case HALTED -> new Halted(text);
      case CLOSED -> new Closed(text);
      case INDETERMINATE -> new Indeterminate(text);
    };
  }
}
