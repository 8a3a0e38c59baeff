// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.replica;

import io.quorate.core.batch.Batcher;
import io.quorate.core.log.CommandKind;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.runtime.shared.ApplyProgress;

/**
 * Logs the description of this replica's state machine ahead of a command, unless it is already the
 * latest one. A group without commands therefore does not depend on a state machine. Thread-safe.
 */
final class MachineDescriptionProposer implements ReplySink {
  private final byte[] payload;
  private final ApplyProgress progress;
  private final Batcher batcher;

  /** The index of the last proposal, or the maximum while it is in flight. */
  private volatile long proposedIndex;

  MachineDescriptionProposer(ApplyProgress progress, Batcher batcher) {
    this.payload = progress.machine().encode();
    this.progress = progress;
    this.batcher = batcher;
  }

  void proposeIfMissing() {
    if (!progress.isMachineLogged()) {
      propose();
    }
  }

  /** Other commands wait for the lock, so that they do not overtake the description. */
  private synchronized void propose() {
    // The reply arrives before its effect is published, so wait for the index, and read it first.
    if (progress.appliedIndex() >= proposedIndex && !progress.isMachineLogged()) {
      proposedIndex = Long.MAX_VALUE;
      if (!batcher.tryAppend(CommandKind.MACHINE, payload, this)) {
        proposedIndex = 0;
      }
    }
  }

  @Override
  public void done(long tag, long index, long epoch, byte[] result) {
    proposedIndex = index;
  }

  @Override
  public void refused(long tag, Refusal refusal) {
    proposedIndex = 0;
  }
}
