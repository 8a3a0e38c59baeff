// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.protocol;

import io.quorate.api.error.ConsensusException.Outcome;

/**
 * The error code of a failed command or read. Each code also determines whether the command may
 * have been applied.
 */
public enum RefusalCode {
  /** The state machine threw an exception. */
  COMMAND_FAILED(1, Outcome.APPLIED),
  /** The command was applied earlier, but its result is no longer cached. */
  RESULT_DROPPED(2, Outcome.APPLIED),
  /**
   * The client has already acknowledged this sequence number in a later command. The command was
   * either applied or skipped, but the session table does not record which.
   */
  STALE_SEQUENCE(3, Outcome.INDETERMINATE),
  /** This replica is not the leader. */
  NOT_LEADER(4, Outcome.NOT_APPLIED),
  /**
   * The request was rejected because a resource limit was reached. Nothing was appended to the log.
   */
  OVERLOADED(5, Outcome.NOT_APPLIED),
  /** The request exceeds the configured size limit. */
  TOO_LARGE(6, Outcome.NOT_APPLIED),
  /** An earlier command of the same ordered session has not been applied yet. */
  OUT_OF_ORDER(7, Outcome.NOT_APPLIED),
  /** The sequence number is too far ahead of the client's last acknowledgement. */
  WINDOW_FULL(8, Outcome.NOT_APPLIED),
  /** The session is unknown or expired. */
  SESSION_EXPIRED(9, Outcome.NOT_APPLIED),
  /** The group has reached its session limit. */
  SESSION_LIMIT(10, Outcome.NOT_APPLIED),
  /** The replica cannot serve the request yet, or not with the requested consistency. */
  NOT_READY(11, Outcome.NOT_APPLIED),
  /** The configuration or the backend does not support the request. */
  UNSUPPORTED(12, Outcome.NOT_APPLIED),
  /** The replica has halted because of a fatal error. */
  HALTED(13, Outcome.NOT_APPLIED),
  /** The replica or the client is closing; the command was not logged. */
  CLOSED(14, Outcome.NOT_APPLIED),
  /**
   * The outcome is unknown, because the response, the connection or the leader was lost after the
   * command may have been appended to the log.
   */
  INDETERMINATE(15, Outcome.INDETERMINATE),
  /** The command was proposed, but will never be committed. */
  NOT_COMMITTED(16, Outcome.NOT_APPLIED),
  /**
   * The command may be applied only in a specific epoch, and the leader is in a different epoch.
   */
  EPOCH_OVER(17, Outcome.NOT_APPLIED),
  /** A special case of {@link #NOT_READY}: the group is switching to another backend. */
  SWITCHING(18, Outcome.NOT_APPLIED),
  /** A special case of {@link #UNSUPPORTED}: the caller lacks a permission. */
  NOT_AUTHORIZED(19, Outcome.NOT_APPLIED),
  /** A special case of {@link #UNSUPPORTED}: the leader cannot decode the command. */
  MALFORMED_COMMAND(20, Outcome.NOT_APPLIED),
  /** A special case of {@link #UNSUPPORTED}: the command needs a later state machine version. */
  VERSION_NOT_ACTIVE(21, Outcome.NOT_APPLIED),
  /** A special case of {@link #OVERLOADED}: no quorum has disk space, so a retry will not help. */
  DISK_FULL(22, Outcome.NOT_APPLIED),

  /** A special case of {@link #NOT_READY}: the log lacks an index that the client has seen. */
  ROLLED_BACK(23, Outcome.NOT_APPLIED);

  private final int number;
  private final Outcome outcome;

  RefusalCode(int number, Outcome outcome) {
    this.number = number;
    this.outcome = outcome;
  }

  /** Returns the number that identifies this code on the wire. */
  public int number() {
    return number;
  }

  /** Returns the outcome of this attempt. Another attempt may still apply the command. */
  public Outcome outcome() {
    return outcome;
  }

  /** Returns the code with this wire number, or {@link #INDETERMINATE} if the number is unknown. */
  public static RefusalCode ofNumber(int number) {
    for (RefusalCode code : values()) {
      if (code.number == number) {
        return code;
      }
    }
    return INDETERMINATE;
  }

  /** Returns true for {@link #NOT_READY} and its special cases. */
  public boolean isNotReady() {
    return general() == NOT_READY;
  }

  /** Returns the code of which this is a special case, or else this code. */
  public RefusalCode general() {
    return switch (this) {
      case DISK_FULL -> OVERLOADED;
      case SWITCHING, ROLLED_BACK -> NOT_READY;
      case NOT_AUTHORIZED, MALFORMED_COMMAND, VERSION_NOT_ACTIVE -> UNSUPPORTED;
      default -> this;
    };
  }
}
