// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.snapshot;

/** The sections of a snapshot, in order. The numbers are part of the format. */
public enum SnapshotSection {
  /** The session table. */
  SESSIONS(1),
  /** The state of the user's state machine. */
  STATE(2),
  /** Pending timers and side effects. Empty if there are none, and omitted in format 1. */
  OUTBOX(3),
  /** The state machine's description and record layouts, from format 3 on. */
  MACHINE(4);

  /** The marker that follows the last section, in place of a section number. */
  static final int END = 0;

  private final int number;

  SnapshotSection(int number) {
    this.number = number;
  }

  /** Returns the number that identifies this section in the stream. */
  public int number() {
    return number;
  }
}
