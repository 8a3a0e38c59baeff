// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package example.raft;

import example.raft.Message.AppendEntries;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.Entry;
import io.quorate.core.log.LogHead;
import io.quorate.core.log.LogView;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The whole log, in memory. Indexes start at 1. Quorate calls an entry's index its {@link
 * Entry#slot}, and its term its {@link Entry#epoch}.
 */
final class Log implements LogView {
  static final class MismatchException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    MismatchException(String message) {
      super(message);
    }
  }

  private final List<Entry> entries = new ArrayList<>();

  // The prefix that has been passed to the disk, and the first index to remove there, or 0.
  private int written;
  private long truncatedFrom;

  /** Returns the index of the last entry, or 0 if the log is empty. */
  long lastIndex() {
    return entries.size();
  }

  /** Returns the term of the last entry, or 0 if the log is empty. */
  long lastTerm() {
    return termAt(lastIndex());
  }

  /** Returns the term of an existing entry, or 0 for index 0. */
  long termAt(long index) {
    return index == 0 ? 0 : entries.get(offset(index, lastIndex())).epoch();
  }

  /** Returns as many entries as fit in one message, or none for {@code lastIndex() + 1}. */
  List<Entry> entriesFrom(long index) {
    int from = offset(index, lastIndex() + 1);
    int to = Math.min(entries.size(), from + AppendEntries.ENTRIES_MAX);
    return List.copyOf(entries.subList(from, to));
  }

  /** Appends an entry. The log must end with the entry that preceded it in the leader's log. */
  void append(Entry entry) {
    if (!entry.parentHash().equals(head().hash())) {
      throw new MismatchException(
          "%s does not continue a log that ends at index %s in term %s"
              .formatted(entry, lastIndex(), lastTerm()));
    }
    entries.add(entry);
  }

  /** Removes the entry at this index and all later ones. */
  void truncateFrom(long index) {
    entries.subList(offset(index, lastIndex() + 1), entries.size()).clear();
    if (index <= written) {
      written = entries.size();
      truncatedFrom = index;
    }
  }

  private int offset(long index, long max) {
    if (index < 1 || index > max) {
      throw new IndexOutOfBoundsException("no index " + index + " in a log of " + lastIndex());
    }
    return (int) index - 1;
  }

  // The remaining methods are for the host.

  LogHead head() {
    return entries.isEmpty() ? DurableState.empty().head() : LogHead.of(entries.getLast());
  }

  void restore(List<Entry> stored) {
    entries.addAll(stored);
    written = entries.size();
  }

  DurableWrite takeChanges(long token, byte @Nullable [] hardState) {
    List<Entry> appended = List.copyOf(entries.subList(written, entries.size()));
    DurableWrite write = new DurableWrite(token, hardState, truncatedFrom, null, appended);
    written = entries.size();
    truncatedFrom = 0;
    return write;
  }

  @Override
  public long firstSlot() {
    return 1;
  }

  @Override
  public long lastSlot() {
    return lastIndex();
  }

  @Override
  public @Nullable Entry get(long slot) {
    return slot < 1 || slot > lastIndex() ? null : entries.get((int) slot - 1);
  }
}
