// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.protocol;

import io.quorate.core.log.SnapshotRef;
import io.quorate.paxos.protocol.log.PaxosLog;
import java.util.ArrayList;
import java.util.List;

/**
 * Compacts the log up to the previous snapshot, so that an acceptor that lags a little can catch up
 * from the log. If the disk is full, it compacts up to the newest snapshot.
 */
final class Compaction {
  private final PaxosLog log;

  /** Where the log is to be cut as soon as nobody needs it, oldest first. */
  private final List<SnapshotRef> due = new ArrayList<>();

  Compaction(PaxosLog log) {
    this.log = log;
  }

  /**
   * A snapshot was taken.
   *
   * @param pinned last slot that may be cut for the sake of those who are sent snapshots
   */
  void compact(SnapshotRef saved, boolean diskFull, long pinned) {
    SnapshotRef before = log.snapshot();
    log.offer(saved);
    SnapshotRef wanted = diskFull ? saved : before;
    if (wanted != null) {
      due.add(wanted);
    }
    SnapshotRef cut = null;
    while (!due.isEmpty() && due.get(0).slot() <= Math.min(pinned, log.commit())) {
      cut = due.remove(0);
    }
    if (cut != null && cut.slot() > log.base().slot() && log.matches(cut.slot(), cut.epoch())) {
      log.compactThrough(cut);
    }
  }
}
