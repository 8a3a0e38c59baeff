// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.disk;

/** Decides when a disk loses a truncation, see {@link SimDisk#loseNextTruncation}. */
final class LostTruncationFault {
  /** The number of writes after the truncation until it is lost, or 0 if no loss is pending. */
  private int writesLeft;

  private boolean truncated;
  private boolean triggered;

  /** Schedules a loss this many writes after the next truncation. */
  void arm(int writes) {
    writesLeft = writes;
    truncated = false;
  }

  /** Cancels a loss that has not happened yet. */
  void disarm() {
    arm(0);
  }

  /** Resets all state, for a new disk. */
  void clear() {
    disarm();
    triggered = false;
  }

  void onTruncation() {
    truncated = writesLeft > 0;
  }

  void onWrite() {
    if (truncated && --writesLeft == 0) {
      truncated = false;
      triggered = true;
    }
  }

  boolean hasTriggered() {
    return triggered;
  }

  /** Returns true once for each loss that has happened. */
  boolean takeTriggered() {
    boolean was = triggered;
    triggered = false;
    return was;
  }
}
