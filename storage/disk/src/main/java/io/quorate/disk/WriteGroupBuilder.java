// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import io.quorate.core.check.Check;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.CorruptEntry;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryHeader;
import io.quorate.core.log.LogBase;
import io.quorate.disk.files.LogFiles;
import io.quorate.disk.files.LogWriteBatch;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Assembles one write group and tracks the resulting state of the log. A write that would make the
 * log fail verification later is rejected before anything is written.
 */
final class WriteGroupBuilder {
  private final LogFiles db;
  private final List<Entry> newEntries = new ArrayList<>();
  private LogBase base;
  private long lastSlot;
  private ChainHash lastHash;
  private byte @Nullable [] hardState;

  private boolean empty = true;

  WriteGroupBuilder(LogFiles db, LogBase base, long lastSlot, ChainHash lastHash) {
    this.db = db;
    this.base = base;
    this.lastSlot = lastSlot;
    this.lastHash = lastHash;
  }

  void add(LogWriteBatch changes, DurableWrite write) {
    if (write.hardState() != null) {
      hardState = write.hardState();
      empty = false;
    }
    for (Entry entry : write.repair()) {
      repair(changes, entry);
    }
    if (write.truncateFrom() > 0 && write.truncateFrom() <= lastSlot) {
      truncate(changes, write.truncateFrom());
    }
    LogBase newBase = write.base();
    if (newBase != null && !newBase.equals(base)) {
      rebase(changes, newBase);
    }
    for (Entry entry : write.append()) {
      append(changes, entry);
    }
  }

  private void repair(LogWriteBatch changes, Entry entry) {
    long slot = entry.slot();
    Check.that(
        slot > base.slot() && slot <= lastSlot && entry.hash().equals(hashOf(slot)),
        "cannot repair slot %s: the replacement does not match the original entry",
        slot);
    changes.putRepaired(slot, entry.frame());
    empty = false;
  }

  private void truncate(LogWriteBatch changes, long from) {
    Check.that(
        from > base.slot(),
        "cannot truncate from slot %s: the log is compacted up to slot %s",
        from,
        base.slot());
    changes.truncate(from, lastSlot);
    lastHash = from - 1 == base.slot() ? base.hash() : hashOf(from - 1);
    lastSlot = from - 1;
    while (!newEntries.isEmpty() && newEntries.getLast().slot() >= from) {
      newEntries.removeLast();
    }
    empty = false;
  }

  /**
   * Advances the start of the log. Entries up to the new base are no longer read, but stay on disk
   * until the file that contains them is deleted.
   */
  private void rebase(LogWriteBatch changes, LogBase next) {
    Check.that(
        next.slot() > base.slot(),
        "cannot move the log's start position from slot %s to slot %s: the new slot must"
            + " be higher",
        base.slot(),
        next.slot());
    if (next.slot() >= lastSlot) {
      lastSlot = next.slot();
      lastHash = next.hash();
      newEntries.clear();
    } else {
      Check.that(
          hashOf(next.slot()).equals(next.hash()),
          "the hash of the new start position at slot %s does not match the log",
          next.slot());
    }
    changes.compactThrough(next.slot());
    base = next;
    empty = false;
  }

  private void append(LogWriteBatch changes, Entry entry) {
    Check.that(
        entry.slot() == lastSlot + 1,
        "non-consecutive append: got slot %s after slot %s",
        entry.slot(),
        lastSlot);
    Check.that(
        entry.parentHash().equals(lastHash),
        "hash chain breaks at %s: expected parent hash %s",
        entry,
        lastHash);
    changes.putEntry(entry.slot(), entry.frame());
    changes.putHeader(entry.slot(), EntryHeader.copyOf(entry));
    lastSlot = entry.slot();
    lastHash = entry.hash();
    newEntries.add(entry);

    empty = false;
  }

  /** Returns the chain hash of a slot, even if its entry is corrupt. */
  private ChainHash hashOf(long slot) {
    if (!newEntries.isEmpty() && slot >= newEntries.getFirst().slot()) {
      return newEntries.get((int) (slot - newEntries.getFirst().slot())).hash();
    }
    @Nullable EntryHeader copy = RedundantHeaderReader.readSingle(db, slot);
    if (copy != null) {
      return copy.hash();
    }
    byte @Nullable [] frame = db.entry(slot);
    if (frame == null) {
      throw LogVerifier.damagedEntryFault(db, slot, "the entry is missing");
    }
    try {
      return LogVerifier.decodeAndVerify(slot, frame).hash();
    } catch (CorruptEntry e) {
      throw LogVerifier.damagedEntryFault(db, slot, String.valueOf(e.getMessage()));
    }
  }

  boolean isEmpty() {
    return empty;
  }

  LogBase base() {
    return base;
  }

  long lastSlot() {
    return lastSlot;
  }

  ChainHash lastHash() {
    return lastHash;
  }

  /** Returns the last hard state in the write group, or null if there is none. */
  byte @Nullable [] hardState() {
    return hardState;
  }
}
