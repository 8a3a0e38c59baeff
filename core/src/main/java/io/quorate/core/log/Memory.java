// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.log;

/** Describes how much of its acknowledged state a replica still has after a restart. */
public enum Memory {
  /** Nothing was lost. */
  WHOLE,
  /** The hard state is intact, but acknowledged entries may be missing from the end of the log. */
  END_LOST,
  /** The latest hard state, such as the vote or the view, may also have been lost. */
  PROMISES_LOST;

  /** Returns true if nothing was lost, so that the replica may participate in quorums. */
  public boolean isWhole() {
    return this == WHOLE;
  }
}
