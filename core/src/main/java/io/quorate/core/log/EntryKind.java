// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.log;

import org.jspecify.annotations.Nullable;

/** The type of an entry's body. The numbers are part of the disk and wire formats. */
public enum EntryKind {
  /** A batch of encoded commands; see {@link Slab}. */
  COMMANDS(1),
  /**
   * The first entry of a new leader, like Raft's no-op. It sets the consensus time and renews all
   * sessions, so that an outage does not expire them.
   */
  TAKEOVER(2),
  /** The group's configuration, encoded by its backend. */
  CONFIGURATION(3);

  private final int number;

  EntryKind(int number) {
    this.number = number;
  }

  /** Returns the number that identifies this kind on disk and on the wire. */
  public int number() {
    return number;
  }

  static @Nullable EntryKind ofNumber(int number) {
    for (EntryKind kind : values()) {
      if (kind.number == number) {
        return kind;
      }
    }
    return null;
  }
}
