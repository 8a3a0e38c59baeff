// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.check;

/** How an operation ended, as far as its client knows. */
public enum Outcome {
  /** The operation took effect once, between its invocation and its response. */
  OK,
  /** The operation had no effect and never will. */
  FAIL,
  /**
   * The outcome is unknown. The operation may have taken effect, may do so later, or may never take
   * effect.
   */
  INFO
}
