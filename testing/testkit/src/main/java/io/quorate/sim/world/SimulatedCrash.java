// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.world;

/**
 * Thrown to simulate a power failure at the current instruction. It is an {@code Error} so that the
 * code under test does not catch it. Actions before the crash take effect, and later ones do not.
 */
public final class SimulatedCrash extends Error {
  private static final long serialVersionUID = 1L;

  /** Creates an error that names the interrupted call. */
  public SimulatedCrash(String where) {
    super(where, null, false, false);
  }
}
