// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.log;

import io.quorate.core.check.InvariantViolation;

/**
 * The type of a command record in a log entry. The numbers are part of the disk and wire formats.
 */
public enum CommandKind {
  /** A user's command within a session. */
  SESSION(1),
  /** A user's command without a session. It is applied at least once. */
  PLAIN(2),
  /** Opens a session; the payload is encoded by {@code core.session}. */
  OPEN_SESSION(3),
  /** Closes the session that the command specifies. */
  CLOSE_SESSION(4),
  /** Keeps a set of sessions alive. */
  KEEP_ALIVE(5),
  /**
   * Expires the sessions that have been inactive for too long, by consensus time. Proposed by the
   * leader.
   */
  EXPIRE_SESSIONS(6),
  /**
   * Records the result hashes of earlier commands once a majority has confirmed them; see {@code
   * core.verify.ResultHashCheckpoint}. Earlier releases stored the leader's state digest under this
   * command type. Each release ignores payloads in the other format.
   */
  DIGEST(7),
  /** Makes every replica take a snapshot after this entry. Proposed by the leader. */
  CHECKPOINT(8),
  /**
   * Fires a timer that is due. Proposed by the leader; the payload is encoded by {@code outbox}.
   */
  TIMER(9),
  /** Records the outcome of a side effect, or an operator's request to retry or drop it. */
  EFFECT(10),
  /**
   * A user's command that is applied only if it was logged in a specific epoch. The sequence number
   * field holds that epoch.
   */
  UNDER_EPOCH(11),

  /**
   * Closes the log for a backend switch and specifies the new backend; see {@code
   * core.group.LogSeal}.
   */
  SEAL(12),
  /**
   * Changes the group's own replicated state; see {@code core.apply.ControlCommand}. Proposed by
   * the leader.
   */
  CONTROL(13),
  /**
   * Records the name and record layouts of the state machine; see {@code
   * core.apply.MachineDescription}. Proposed by the leader.
   */
  MACHINE(14);

  private static final CommandKind[] BY_NUMBER = new CommandKind[15];

  static {
    for (CommandKind kind : values()) {
      BY_NUMBER[kind.number] = kind;
    }
  }

  private final int number;

  CommandKind(int number) {
    this.number = number;
  }

  /** Returns the number that identifies this kind on disk and on the wire. */
  public int number() {
    return number;
  }

  /** Returns true if the command acts on a session that a client has opened before. */
  public boolean usesSession() {
    return this == SESSION || this == CLOSE_SESSION || this == KEEP_ALIVE;
  }

  /** Returns true if the payload is a command that a client submitted to the state machine. */
  public boolean isUserCommand() {
    return this == SESSION || this == PLAIN || this == UNDER_EPOCH;
  }

  /** Returns the kind with this number. */
  public static CommandKind ofNumber(int number) {
    if (number < 1 || number >= BY_NUMBER.length) {
      throw new InvariantViolation("command kind " + number + " is not supported by this release");
    }
    return BY_NUMBER[number];
  }
}
