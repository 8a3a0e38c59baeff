// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package example.raft;

import example.host.MemoryLog;
import io.quorate.core.log.Entry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The log, in the words of the Raft paper. Indexes start at 1. Quorate calls an entry's index its
 * {@link Entry#slot}, and its term its {@link Entry#epoch}.
 */
final class Log {
  private final MemoryLog entries;

  Log(MemoryLog entries) {
    this.entries = entries;
  }

  /** Returns the index of the last entry, or 0 if the log is empty. */
  long lastIndex() {
    return entries.lastSlot();
  }

  /** Returns the term of the last entry, or 0 if the log is empty. */
  long lastTerm() {
    return termAt(lastIndex());
  }

  /** Returns the term of an existing entry, or 0 for index 0. */
  long termAt(long index) {
    return index == 0 ? 0 : entries.entryAt(index).epoch();
  }

  /** Returns the entry at this index, or null if there is none. */
  @Nullable Entry get(long index) {
    return entries.get(index);
  }

  /** Returns as many entries as fit in one message, or none for {@code lastIndex() + 1}. */
  List<Entry> entriesFrom(long index) {
    return entries.entriesFrom(index);
  }

  /** Appends an entry. The log must end with the entry that preceded it in the leader's log. */
  void append(Entry entry) {
    entries.append(entry);
  }

  /** Removes the entry at this index and all later ones. */
  void truncateFrom(long index) {
    entries.truncateFrom(index);
  }
}
