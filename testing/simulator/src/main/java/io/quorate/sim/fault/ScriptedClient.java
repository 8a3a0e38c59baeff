// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.fault;

import io.quorate.api.NodeId;

/** Executes the client requests of a script. */
public interface ScriptedClient {

  /** Submits a write of the given value. */
  default void write(long value) {
    throw new IllegalArgumentException("\"write\" requires the built-in key-value state machine");
  }

  /** Performs a linearizable read of the last written value. */
  default void read() {
    throw new IllegalArgumentException("\"read\" requires the built-in key-value state machine");
  }

  /** Sends a write to one replica, without a session or retries. */
  default void writeTo(NodeId replica, long value) {
    throw new IllegalArgumentException(
        "\"write-to\" requires the built-in key-value state machine");
  }

  /** Submits a command that adds 1 to the value. */
  default void increment() {
    throw new IllegalArgumentException(
        "\"increment\" requires the built-in key-value state machine");
  }

  /** Sends an increment to one replica, without a session or retries. */
  default void incrementAt(NodeId replica) {
    throw new IllegalArgumentException(
        "\"increment-at\" requires the built-in key-value state machine");
  }

  /** Sends a linearizable read to one replica, without retries. */
  default void readFrom(NodeId replica) {
    throw new IllegalArgumentException(
        "\"read-from\" requires the built-in key-value state machine");
  }
}
