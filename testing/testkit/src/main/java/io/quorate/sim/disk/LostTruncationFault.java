// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.disk;

/** Decides when a disk loses a log truncation. See {@link SimDisk#loseNextTruncation}. */
final class LostTruncationFault {
  /**
   * The number of writes remaining until the truncation is lost, or 0 if the fault is not pending.
   */
  private int writesLeft;

  private boolean truncated;
  private boolean triggered;

  /** Schedules the fault to trigger the given number of writes after the next truncation. */
  void arm(int writes) {
    writesLeft = writes;
    truncated = false;
  }

  /** Cancels the fault if it has not triggered yet. */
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

  /** Returns true if the fault has triggered since the last call. */
  boolean takeTriggered() {
    boolean was = triggered;
    triggered = false;
    return was;
  }
}
