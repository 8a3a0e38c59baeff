// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import io.quorate.core.log.CorruptEntry;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryHeader;
import io.quorate.core.log.FaultySlot;
import io.quorate.core.port.LogStore.DamagedEntries;
import io.quorate.disk.files.LogFiles;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * Collects the entries of a slot range for one read request. The writer may concurrently truncate
 * or compact that range.
 */
final class LogRangeReader implements LogFiles.SlotVisitor {
  private static final int FAULTY_MAX = 4096;

  private final LogFiles db;
  private final SortedSet<Long> knownFaulty;
  private final int bytesMax;
  private final List<Entry> found = new ArrayList<>();
  private final List<FaultySlot> faulty = new ArrayList<>();
  private long bytes;
  private String reason = "";

  /**
   * Creates a reader for a single read request.
   *
   * @param knownFaulty slots previously found faulty, even if their current content looks valid
   */
  LogRangeReader(LogFiles db, SortedSet<Long> knownFaulty, int bytesMax) {
    this.db = db;
    this.knownFaulty = knownFaulty;
    this.bytesMax = bytesMax;
  }

  /** Returns the entries read, or throws if the read ran into corrupt entries. */
  List<Entry> result() {
    if (!faulty.isEmpty()) {
      String message = LogVerifier.damageMessage(db, faulty.getFirst().slot(), reason);
      throw new DamagedEntries(message, found, faulty);
    }
    return found;
  }

  @Override
  public boolean visit(long slot, byte @Nullable [] frame, @Nullable String damage) {
    bytes += frame == null ? 0 : frame.length;
    if (!found.isEmpty() && bytes > bytesMax) {
      return false;
    }
    String problem = damage;
    boolean suspect = db.isRepaired(slot) || knownFaulty.contains(slot);
    if (frame != null && !suspect) {
      try {
        return addEntry(LogVerifier.decodeAndVerify(slot, frame));
      } catch (CorruptEntry e) {
        problem = String.valueOf(e.getMessage());
      }
    }
    // Prefer the repaired entry, because the original location may hold a stale entry whose
    // checksums are still valid.
    @Nullable EntryHeader copy = RedundantHeaderReader.readSingle(db, slot);
    @Nullable Entry entry = LogVerifier.readRepaired(db, slot, copy);
    if (entry == null && suspect && frame != null) {
      try {
        entry = LogVerifier.decodeAndVerify(slot, frame);
        if (copy != null && !copy.hash().equals(entry.hash())) {
          entry = null;
        }
      } catch (CorruptEntry e) {
        problem = String.valueOf(e.getMessage());
      }
    }
    if (entry != null) {
      bytes += entry.sizeBytes() - (frame == null ? 0 : frame.length);
      return addEntry(entry);
    }
    return onDamaged(
        slot,
        copy,
        problem == null ? "the entry does not match the redundant copy of its header" : problem);
  }

  private boolean addEntry(Entry entry) {
    if (!faulty.isEmpty() || (!found.isEmpty() && bytes > bytesMax)) {
      return false;
    }
    found.add(entry);
    return true;
  }

  private boolean onDamaged(long slot, @Nullable EntryHeader copy, String problem) {
    if (slot <= LogVerifier.readBase(db).slot()) {
      // The slot is not corrupt. It was removed by a concurrent compaction.
      found.clear();
      faulty.clear();
      return false;
    }
    if (slot > LogVerifier.readHead(db).slot()) {
      // The slot is not corrupt. It was removed by a concurrent truncation.
      return false;
    }
    if (copy == null) {
      throw LogVerifier.damagedEntryFault(db, slot, problem);
    }
    if (faulty.isEmpty()) {
      reason = problem;
    }
    faulty.add(copy.asFaulty());
    return faulty.size() < FAULTY_MAX;
  }
}
