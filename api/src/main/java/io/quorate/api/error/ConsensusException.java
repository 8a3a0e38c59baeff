// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.error;

/**
 * The failure of a command or read. Use {@link #outcome()} to decide whether a retry is safe.
 *
 * <p>These exceptions have no stack trace, because they describe a response from the group rather
 * than a location in the code.
 */
public abstract sealed class ConsensusException extends RuntimeException
    permits Closed,
        CommandFailed,
        CommandTooLarge,
        EventsGone,
        Halted,
        Indeterminate,
        NotLeader,
        Overloaded,
        ReadRefused,
        ResultDropped,
        SessionExpired,
        TooManySessions {

  private static final long serialVersionUID = 1L;

  /** Whether the command was applied. */
  public enum Outcome {
    /**
     * The command was applied, but it failed, was {@linkplain CommandFailed skipped by an
     * operator}, or its result is unavailable.
     */
    APPLIED,
    /** The command was not applied and never will be. A retry is safe, even without a session. */
    NOT_APPLIED,
    /**
     * The command may have been applied, or may be applied later. Submitting it again may apply it
     * twice, even in the same session. Check its effect with a read first, or retry only idempotent
     * commands.
     */
    INDETERMINATE
  }

  ConsensusException(String message) {
    super(message, null, false, false);
  }

  /**
   * Returns whether the command was applied. A read is always safe to retry. Its outcome is {@link
   * Outcome#NOT_APPLIED}, unless the state machine threw, which causes {@link CommandFailed}.
   */
  public abstract Outcome outcome();
}
