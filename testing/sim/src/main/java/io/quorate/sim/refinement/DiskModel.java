// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.refinement;

import io.quorate.core.check.InvariantViolation;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.DurableWrite;
import java.util.ArrayDeque;
import java.util.Arrays;

/** Tracks the possible states of a replica's disk while writes are in flight. */
public final class DiskModel {
  private record DiskState(long token, byte[] hardState, ImmutableLog log) {}

  private final ArrayDeque<DiskState> written = new ArrayDeque<>();

  /** Creates an empty disk. */
  public DiskModel(ImmutableLog empty) {
    written.add(new DiskState(0, new byte[0], empty));
  }

  /** Records the start of a write that results in the given log. */
  public void write(DurableWrite write, ImmutableLog log) {
    byte[] hardState = write.hardState();
    byte[] kept = written.getLast().hardState;
    written.add(new DiskState(write.token(), hardState == null ? kept : hardState, log));
  }

  /** Marks all writes up to and including the one with the given token as durable. */
  public void onPersisted(long token) {
    while (written.size() > 1 && written.getFirst().token < token) {
      written.removeFirst();
    }
  }

  /** Returns the log that is known to be durable. */
  public ImmutableLog durable() {
    return written.getFirst().log;
  }

  /** Returns the log that results once all writes are durable. */
  public ImmutableLog last() {
    return written.getLast().log;
  }

  /**
   * Checks that the state recovered after a restart is the result of one of the recorded writes.
   */
  public void restart(DurableState recovered) {
    byte[] bytes = recovered.hardState();
    byte[] hardState = bytes == null ? new byte[0] : bytes;
    while (!written.isEmpty()) {
      DiskState left = written.removeFirst();
      if (Arrays.equals(left.hardState, hardState)
          && left.log.hash().equals(recovered.head().hash())) {
        written.clear();
        written.add(new DiskState(0, hardState, left.log));
        return;
      }
    }
    throw new InvariantViolation("the recovered disk state does not match any recorded write");
  }
}
