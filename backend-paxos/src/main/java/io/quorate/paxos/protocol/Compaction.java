// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.protocol;

import io.quorate.core.log.SnapshotRef;
import io.quorate.paxos.protocol.log.PaxosLog;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Knows the newest snapshot of this replica, and cuts the log behind the one before it: so there is
 * log enough for whoever lags a little. Behind the newest when the disk is full.
 */
final class Compaction {
  private final PaxosLog log;
  private @Nullable SnapshotRef newest;

  /** Where the log is to be cut as soon as nobody needs it, oldest first. */
  private final List<SnapshotRef> due = new ArrayList<>();

  Compaction(PaxosLog log) {
    this.log = log;
  }

  /** The newest complete snapshot; null if there is none. */
  @Nullable SnapshotRef newest() {
    return newest;
  }

  /** A complete snapshot exists; the log stays as it is. */
  void offer(SnapshotRef snapshot) {
    SnapshotRef known = newest;
    if (known == null || snapshot.slot() >= known.slot()) {
      newest = snapshot;
    }
  }

  /**
   * A snapshot was taken.
   *
   * @param pinned last slot that may be cut for the sake of those who are sent snapshots
   */
  void compact(SnapshotRef saved, boolean diskFull, long pinned) {
    SnapshotRef before = newest;
    offer(saved);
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
