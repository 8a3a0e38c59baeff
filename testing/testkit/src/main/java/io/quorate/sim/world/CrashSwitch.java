// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.world;

/**
 * Crashes a replica at a chosen I/O call, so that only some of the outputs of a loop iteration take
 * effect.
 */
public final class CrashSwitch {
  private static final int OFF = -1;

  private int callsLeft = OFF;
  private boolean dead;

  /** Schedules a crash at the n-th I/O call from now, counting from 1. */
  public void arm(int calls) {
    if (!dead) {
      callsLeft = calls;
    }
  }

  /** Marks the replica as crashed, so that every further call throws. */
  public void kill() {
    dead = true;
    callsLeft = OFF;
  }

  /**
   * Called before every I/O operation. Throws if the replica crashes here or has already crashed.
   */
  public void call(String what) {
    if (dead) {
      throw new SimulatedCrash("after the crash: " + what);
    }
    if (callsLeft != OFF && --callsLeft == 0) {
      kill();
      throw new SimulatedCrash(what);
    }
  }
}
