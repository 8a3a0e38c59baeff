// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.jmh;

import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.protocol.Proposal;

/**
 * A batch of commands that is built in advance. Converting it to a log entry only requires copying
 * and hashing the commands.
 */
record PrebuiltProposal(byte[] frame, int count) implements Proposal {
  /** Returns a batch of {@code count} commands. */
  static PrebuiltProposal of(int count) {
    return new PrebuiltProposal(BenchmarkCommands.frame(count, 1), count);
  }

  @Override
  public int sizeBytes() {
    return frame.length - Entry.HEADER_BYTES;
  }

  @Override
  public Entry seal(long slot, long epoch, long firstIndex, long timeNanos, ChainHash parent) {
    return Entry.seal(
        frame.clone(), EntryKind.COMMANDS, slot, epoch, firstIndex, count, timeNanos, parent);
  }
}
