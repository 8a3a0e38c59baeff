// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol.statetransfer;

import io.quorate.core.log.Entry;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Effects;
import io.quorate.core.quorum.LogCompactor;
import io.quorate.core.quorum.LogReadIdGenerator;
import io.quorate.vsr.protocol.log.VsrLog;
import java.util.List;

/**
 * Compacts the log up to a checkpoint (VRR §5.1). It drops only ops covered both by this replica's
 * snapshot and by the snapshots of a replication quorum. Rule: Compact only up to the checkpoints
 * of a quorum.
 */
public final class CheckpointCompactor {
  private final VsrLog log;
  private final LogReadIdGenerator readIds;
  private final LogCompactor compactor;
  private final long retainSlots;
  private long quorumCheckpoint;
  private boolean diskFull;

  /**
   * Creates a compactor for the given log.
   *
   * @param retainSlots the number of ops to keep before the quorum's checkpoint
   */
  public CheckpointCompactor(VsrLog log, LogReadIdGenerator readIds, long retainSlots) {
    this.log = log;
    this.readIds = readIds;
    this.compactor = new LogCompactor(log);
    this.retainSlots = retainSlots;
  }

  /** Sets whether the disk is full, in which case no extra ops are kept for lagging backups. */
  public void setDiskFull(boolean full) {
    diskFull = full;
  }

  /** Returns the highest op that is known to be covered by a snapshot on a quorum of replicas. */
  public long quorumCheckpoint() {
    return quorumCheckpoint;
  }

  /**
   * Compacts the log as far as checkpoints and retention allow.
   *
   * @param quorum the last op that a quorum can restore from snapshots
   * @param pinnedOp the last op that can be dropped without disrupting a snapshot transfer
   */
  public void compact(long quorum, long pinnedOp, Effects out) {
    quorumCheckpoint = Math.max(quorumCheckpoint, quorum);
    SnapshotRef snapshot = log.snapshot();
    if (snapshot == null || compactor.isLoading()) {
      return;
    }
    long allowed = Math.min(snapshot.slot(), quorumCheckpoint);
    long compactionOp =
        Math.min(allowed - (diskFull ? 0 : retainSlots), Math.min(pinnedOp, log.commit()));
    if (compactionOp > log.base().slot() && !compactor.tryCompact(compactionOp, snapshot)) {
      compactor.load(compactionOp, readIds.next(), out);
    }
  }

  /**
   * Completes a compaction once the entry at the compaction point has been read from disk. Returns
   * false if the disk read was started by another component.
   */
  public boolean onLoaded(long id, List<Entry> entries) {
    return compactor.onLoaded(id, entries);
  }
}
