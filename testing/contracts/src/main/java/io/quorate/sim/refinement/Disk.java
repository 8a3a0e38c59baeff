// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.refinement;

import io.quorate.core.check.InvariantViolation;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.DurableWrite;
import java.util.ArrayDeque;
import java.util.Arrays;

/** What the disk of a replica may hold, while writes are on their way to it. */
public final class Disk {
  private record Written(long token, byte[] hardState, Chain log) {}

  private final ArrayDeque<Written> written = new ArrayDeque<>();

  /** An empty disk. */
  public Disk(Chain empty) {
    written.add(new Written(0, new byte[0], empty));
  }

  /** A write sets out, which leaves this log. */
  public void write(DurableWrite write, Chain log) {
    byte[] hardState = write.hardState();
    byte[] kept = written.getLast().hardState;
    written.add(new Written(write.token(), hardState == null ? kept : hardState, log));
  }

  /** All writes up to this one are durable. */
  public void persisted(long token) {
    while (written.size() > 1 && written.getFirst().token < token) {
      written.removeFirst();
    }
  }

  /** The log that is surely durable. */
  public Chain durable() {
    return written.getFirst().log;
  }

  /** The log as it is once all writes are durable. */
  public Chain last() {
    return written.getLast().log;
  }

  /** A replica starts: what it finds must be what one of the writes has left. */
  public void restart(DurableState found) {
    byte[] bytes = found.hardState();
    byte[] hardState = bytes == null ? new byte[0] : bytes;
    while (!written.isEmpty()) {
      Written left = written.removeFirst();
      if (Arrays.equals(left.hardState, hardState) && left.log.hash().equals(found.head().hash())) {
        written.clear();
        written.add(new Written(0, hardState, left.log));
        return;
      }
    }
    throw new InvariantViolation("what the disk holds is not what any write has left there");
  }
}
