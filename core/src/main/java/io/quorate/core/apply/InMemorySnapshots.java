// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.snapshot.BlockInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Saves and restores states in memory, with the streams and checks that a replica uses. */
public final class InMemorySnapshots {
  /** Tiny, so that even a small state has values that span blocks. */
  private static final int BLOCK_BYTES = 7;

  private InMemorySnapshots() {}

  /** Writes and closes a view from {@link SnapshotCalls#capture}. */
  public static byte[] write(SnapshotSource view) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (view) {
      view.writeTo(out);
    }
    return out.toByteArray();
  }

  /** Restores the state that begins at {@code offset}. */
  public static void restore(StateMachine machine, byte[] bytes, int offset, int version)
      throws IOException {
    BlockInputStream blocks =
        new BlockInputStream() {
          private int next = offset;

          @Override
          protected byte @Nullable [] nextBlock() {
            int from = next;
            next = Math.min(bytes.length, from + BLOCK_BYTES);
            return from == next ? null : Arrays.copyOfRange(bytes, from, next);
          }
        };
    new SnapshotCalls(machine).restore(blocks, bytes.length - offset, version);
  }
}
