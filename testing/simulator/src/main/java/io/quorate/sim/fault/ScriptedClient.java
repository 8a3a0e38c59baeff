// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.fault;

/** Executes the {@code write} and {@code read} lines of a script. */
public interface ScriptedClient {

  /** Submits a write of the given value. */
  default void write(long value) {
    throw new IllegalArgumentException("\"write\" requires the built-in key-value state machine");
  }

  /** Performs a linearizable read of the last written value. */
  default void read() {
    throw new IllegalArgumentException("\"read\" requires the built-in key-value state machine");
  }
}
