// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.protocol;

import io.quorate.core.log.SnapshotRef;
import io.quorate.paxos.protocol.log.PaxosLog;
import java.util.ArrayList;
import java.util.List;

/**
 * Compacts the Paxos log. It normally compacts only up to the second newest snapshot, so that a
 * slightly lagging acceptor can still catch up from the log. If the disk is full, it compacts up to
 * the newest snapshot.
 *
 * <p>The log must start at a snapshot, because a proposer may have to create a no-op for the first
 * retained slot. That needs the command index and timestamp of the preceding slot.
 */
final class PaxosLogCompactor {
  private final PaxosLog log;

  /**
   * The snapshots up to which the log will be compacted, oldest first. Compaction is deferred while
   * a peer that is catching up still needs the entries.
   */
  private final List<SnapshotRef> pending = new ArrayList<>();

  PaxosLogCompactor(PaxosLog log) {
    this.log = log;
  }

  /**
   * Compacts the log after a snapshot has been saved.
   *
   * @param compactionLimit the last slot that can be dropped without disrupting a snapshot transfer
   */
  void compact(SnapshotRef saved, boolean diskFull, long compactionLimit) {
    SnapshotRef before = log.snapshot();
    log.offer(saved);
    SnapshotRef candidate = diskFull ? saved : before;
    if (candidate != null) {
      pending.add(candidate);
    }
    SnapshotRef compactionPoint = null;
    while (!pending.isEmpty() && pending.get(0).slot() <= Math.min(compactionLimit, log.commit())) {
      compactionPoint = pending.remove(0);
    }
    if (compactionPoint != null
        && compactionPoint.slot() > log.base().slot()
        && log.matches(compactionPoint.slot(), compactionPoint.epoch())) {
      log.compactThrough(compactionPoint);
    }
  }
}
