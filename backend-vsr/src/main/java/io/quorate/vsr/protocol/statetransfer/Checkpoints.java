// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol.statetransfer;

import io.quorate.core.log.Entry;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Effects;
import io.quorate.core.quorum.LoadIds;
import io.quorate.core.quorum.LogCompactor;
import io.quorate.vsr.protocol.log.VsrLog;
import java.util.List;

/**
 * Cuts the log behind checkpoints (VRR §5.1): never further than this replica's own snapshot, nor
 * than what a replication quorum can restore from snapshots of its own. Rule: Cut only behind the
 * checkpoints of a quorum.
 */
public final class Checkpoints {
  private final VsrLog log;
  private final LoadIds loads;
  private final LogCompactor compactor;
  private final long retainSlots;
  private long ofQuorum;
  private boolean diskFull;

  /**
   * Nothing is known of others.
   *
   * @param retainSlots of log kept behind the checkpoint of a quorum
   */
  public Checkpoints(VsrLog log, LoadIds loads, long retainSlots) {
    this.log = log;
    this.loads = loads;
    this.compactor = new LogCompactor(log);
    this.retainSlots = retainSlots;
  }

  /** Sets whether nothing is kept for backups that lag: the disk is full. */
  public void diskFull(boolean full) {
    diskFull = full;
  }

  /** Last op that a quorum can restore from its own snapshots, as far as is known here. */
  public long ofQuorum() {
    return ofQuorum;
  }

  /**
   * Cuts the log as far as is wise.
   *
   * @param quorum last op that a quorum can restore from snapshots
   * @param pinned last op that may be cut for the sake of snapshots on their way
   */
  public void compact(long quorum, long pinned, Effects out) {
    ofQuorum = Math.max(ofQuorum, quorum);
    SnapshotRef snapshot = log.snapshot();
    if (snapshot == null || compactor.isLoading()) {
      return;
    }
    long allowed = Math.min(snapshot.slot(), ofQuorum);
    long cut = Math.min(allowed - (diskFull ? 0 : retainSlots), Math.min(pinned, log.commit()));
    if (cut > log.base().slot() && !compactor.tryCompact(cut, snapshot)) {
      compactor.load(cut, loads.next(), out);
    }
  }

  /** Finishes a cut whose hash had to be read back; false if the load was not for that. */
  public boolean onLoaded(long id, List<Entry> entries) {
    return compactor.onLoaded(id, entries);
  }
}
