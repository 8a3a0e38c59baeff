// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package example.host;

import io.quorate.core.log.DurableState;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.Entry;
import io.quorate.core.log.LogHead;
import io.quorate.core.log.LogView;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The whole log, in memory. Slots start at 1. Each entry contains a hash of its predecessor, so it
 * can follow only the entry after which it was created.
 */
public final class MemoryLog implements LogView {
  /** The maximum number of entries in one message. */
  public static final int ENTRIES_MAX = 8;

  static final class MismatchException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    MismatchException(String message) {
      super(message);
    }
  }

  private final List<Entry> entries = new ArrayList<>();

  // The prefix that has been passed to the disk, and the first slot to remove there, or 0.
  private int written;
  private long truncatedFrom;

  MemoryLog() {}

  @Override
  public long firstSlot() {
    return 1;
  }

  @Override
  public long lastSlot() {
    return entries.size();
  }

  @Override
  public @Nullable Entry get(long slot) {
    return slot < 1 || slot > lastSlot() ? null : entryAt(slot);
  }

  /** Returns an existing entry. */
  public Entry entryAt(long slot) {
    return entries.get(offset(slot, lastSlot()));
  }

  /** Returns as many entries as fit in one message, or none for {@code lastSlot() + 1}. */
  public List<Entry> entriesFrom(long slot) {
    int from = offset(slot, lastSlot() + 1);
    return List.copyOf(entries.subList(from, Math.min(entries.size(), from + ENTRIES_MAX)));
  }

  /** Returns true if the log has this very entry. */
  public boolean contains(Entry entry) {
    return entry.slot() <= lastSlot() && entryAt(entry.slot()).hash().equals(entry.hash());
  }

  /** Returns true if the log has the entry after which this one was created. */
  public boolean containsParentOf(Entry entry) {
    long slot = entry.slot() - 1;
    return slot == 0 || (slot <= lastSlot() && entryAt(slot).hash().equals(entry.parentHash()));
  }

  /** Appends an entry. The log must end with the entry after which it was created. */
  public void append(Entry entry) {
    LogHead head = head();
    if (!entry.parentHash().equals(head.hash())) {
      throw new MismatchException(
          "%s does not continue a log that ends at slot %s in epoch %s"
              .formatted(entry, head.slot(), head.epoch()));
    }
    entries.add(entry);
  }

  /** Removes the entry at this slot and all later ones. */
  public void truncateFrom(long slot) {
    entries.subList(offset(slot, lastSlot() + 1), entries.size()).clear();
    if (slot <= written) {
      written = entries.size();
      truncatedFrom = slot;
    }
  }

  private int offset(long slot, long max) {
    if (slot < 1 || slot > max) {
      throw new IndexOutOfBoundsException("no slot " + slot + " in a log of " + lastSlot());
    }
    return (int) slot - 1;
  }

  // The remaining methods are for the server.

  LogHead head() {
    return entries.isEmpty() ? DurableState.empty().head() : LogHead.of(entries.getLast());
  }

  void restore(List<Entry> stored) {
    entries.addAll(stored);
    written = entries.size();
  }

  boolean hasNewEntries() {
    return written < entries.size();
  }

  DurableWrite takeChanges(long token, byte @Nullable [] hardState) {
    List<Entry> appended = List.copyOf(entries.subList(written, entries.size()));
    DurableWrite write = new DurableWrite(token, hardState, truncatedFrom, null, appended);
    written = entries.size();
    truncatedFrom = 0;
    return write;
  }
}
