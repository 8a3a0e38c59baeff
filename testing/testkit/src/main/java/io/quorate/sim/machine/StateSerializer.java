// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.machine;

import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.apply.InMemorySnapshots;
import io.quorate.core.apply.SnapshotCalls;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** Serializes a state machine's state as its snapshot version followed by its snapshot. */
final class StateSerializer {
  private StateSerializer() {}

  /** Serializes the current state. */
  static byte[] serialize(StateMachine machine) {
    return toBytes(capture(machine));
  }

  /** Captures the current state, to be passed to {@link #toBytes} later. */
  static SnapshotSource capture(StateMachine machine) {
    int version = machine.snapshotVersion();
    SnapshotSource prefix = out -> new DataOutputStream(out).writeInt(version);
    return new PrefixedSnapshot(
        prefix, /* comparesPrefix= */ true, new SnapshotCalls(machine).capture());
  }

  /** Serializes and closes a captured state. */
  static byte[] toBytes(SnapshotSource captured) {
    try {
      return InMemorySnapshots.write(captured);
    } catch (IOException e) {
      throw new IllegalStateException(
          "failed to write a snapshot of the state machine: " + e.getMessage(), e);
    }
  }

  /** Replaces the current state with a serialized one. */
  static void restore(StateMachine machine, byte[] state) {
    try {
      int version = ByteBuffer.wrap(state).getInt();
      InMemorySnapshots.restore(machine, state, Integer.BYTES, version);
    } catch (IOException e) {
      throw new IllegalStateException(
          "failed to restore the state machine from a snapshot: " + e, e);
    }
  }

  /** Returns true if the arrays differ only in order, which suggests hash iteration order. */
  static boolean areReordered(byte[] one, byte[] other) {
    byte[] first = one.clone();
    byte[] second = other.clone();
    Arrays.sort(first);
    Arrays.sort(second);
    return !Arrays.equals(one, other) && Arrays.equals(first, second);
  }
}
