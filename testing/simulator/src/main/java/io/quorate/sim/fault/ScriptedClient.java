// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.fault;

/** Makes the calls that a script asks for by {@code write} and {@code read}. */
public interface ScriptedClient {

  /** Submits a write of the given value. */
  default void write(long value) {
    throw new IllegalArgumentException("\"write\" requires the built-in key-value state machine");
  }

  /** Reads the number that was written last, linearizably. */
  default void read() {
    throw new IllegalArgumentException("\"read\" requires the built-in key-value state machine");
  }
}
