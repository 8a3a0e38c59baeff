// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.log;

import java.util.ArrayList;
import java.util.List;

/**
 * Holds the faulty slots of a log and the replacement entries for the next write.
 *
 * <p>Invariant: each pending replacement has the hash of the damaged entry, and its slot is still
 * in the log.
 */
public final class PendingRepairs {
  private final FaultySlots faulty = new FaultySlots();
  private List<Entry> waiting = new ArrayList<>();

  /** Creates an instance with no faulty slots. */
  public PendingRepairs() {}

  /** Returns the faulty slots. */
  public FaultySlots faulty() {
    return faulty;
  }

  /**
   * Queues an intact copy of a damaged entry to be stored by the next write. Returns false if the
   * copy is corrupt or matches no damaged entry, or if that entry is already being repaired.
   */
  public boolean enqueue(Entry entry) {
    FaultySlot damaged = faulty.at(entry.slot());
    if (damaged == null
        || faulty.isBeingRepaired(entry.slot())
        || !entry.hash().equals(damaged.hash())
        || !isIntact(entry)) {
      return false;
    }
    waiting.add(entry);
    faulty.repair(entry.slot());
    return true;
  }

  private static boolean isIntact(Entry entry) {
    try {
      entry.verifyBody();
      entry.verifyHashes();
      return true;
    } catch (CorruptEntry e) {
      return false;
    }
  }

  /** Returns true if replacements are waiting to be written. */
  public boolean pending() {
    return !waiting.isEmpty();
  }

  /**
   * Removes and returns the queued replacement entries, so that they can be included in the next
   * write.
   */
  public List<Entry> take() {
    if (waiting.isEmpty()) {
      return List.of();
    }
    List<Entry> taken = waiting;
    waiting = new ArrayList<>();
    return taken;
  }

  /** Removes {@code slot} and all later slots. */
  public void truncateFrom(long slot) {
    faulty.truncateFrom(slot);
    waiting.removeIf(entry -> entry.slot() >= slot);
  }

  /** Removes all slots up to and including {@code slot}. */
  public void dropThrough(long slot) {
    faulty.dropThrough(slot);
    waiting.removeIf(entry -> entry.slot() <= slot);
  }
}
