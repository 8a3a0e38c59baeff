// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.quorum;

import io.quorate.core.check.Check;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Entry;
import io.quorate.core.log.LogBase;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Effects;
import java.util.List;

/**
 * Compacts the log by removing entries that a snapshot covers. The protocol chooses the last slot
 * to remove. The log must retain the hash of the last removed entry, so that entry may have to be
 * read from disk first.
 */
public final class LogCompactor {
  private final ReplicaLog log;
  private long loadId;
  private long loadingSlot;

  /** Creates a compactor for the log. */
  public LogCompactor(ReplicaLog log) {
    this.log = log;
  }

  /**
   * Compacts the log up to and including the given slot. Returns false if the slot's hash is not in
   * memory, in which case {@link #load} must read it first.
   */
  public boolean tryCompact(long throughSlot, SnapshotRef snapshot) {
    ChainHash hash = throughSlot == snapshot.slot() ? snapshot.hash() : log.hashAt(throughSlot);
    if (hash != null) {
      log.entries()
          .compactThrough(new LogBase(throughSlot, log.entries().epochAt(throughSlot), hash));
    }
    return hash != null;
  }

  /**
   * Starts reading the last entry to be compacted, to obtain its hash. Supersedes any earlier read.
   */
  public void load(long throughSlot, long id, Effects out) {
    loadId = id;
    loadingSlot = throughSlot;
    out.load(id, throughSlot, throughSlot, 1);
  }

  /** Returns true while compaction is waiting for an entry to be read from disk. */
  public boolean isLoading() {
    return loadId != 0;
  }

  /**
   * Finishes the compaction once the entry has been read. Returns false if this compactor did not
   * request the read.
   */
  public boolean onLoaded(long id, List<Entry> entries) {
    if (id != loadId) {
      return false;
    }
    loadId = 0;
    if (!entries.isEmpty() && loadingSlot > log.base().slot()) {
      Entry at = entries.get(0);
      Check.that(
          at.slot() == loadingSlot,
          "log compaction read slot %s from disk, but expected slot %s",
          at.slot(),
          loadingSlot);
      log.entries().compactThrough(new LogBase(at.slot(), at.epoch(), at.hash()));
    }
    return true;
  }
}
