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
   * @param pinned the last slot that can be dropped without disrupting a snapshot transfer
   */
  void compact(SnapshotRef saved, boolean diskFull, long pinned) {
    SnapshotRef before = log.snapshot();
    log.offer(saved);
    SnapshotRef wanted = diskFull ? saved : before;
    if (wanted != null) {
      pending.add(wanted);
    }
    SnapshotRef cut = null;
    while (!pending.isEmpty() && pending.get(0).slot() <= Math.min(pinned, log.commit())) {
      cut = pending.remove(0);
    }
    if (cut != null && cut.slot() > log.base().slot() && log.matches(cut.slot(), cut.epoch())) {
      log.compactThrough(cut);
    }
  }
}
