// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.log;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the damaged entries of a log and their repairs in progress.
 *
 * <p>Invariants: every slot is in the log; a slot stays faulty until its repair is durable, because
 * a read would still find the damage.
 */
public final class FaultySlots {
  private final TreeMap<Long, FaultySlot> faulty = new TreeMap<>();
  private final TreeMap<Long, Long> repairing = new TreeMap<>();
  private long repaired;

  /** Creates an empty set. */
  public FaultySlots() {}

  /** Records a damaged slot. */
  public void add(FaultySlot slot) {
    faulty.put(slot.slot(), slot);
  }

  /** Returns the identity of the damaged entry at a slot, or null if the slot is not faulty. */
  public @Nullable FaultySlot at(long slot) {
    return faulty.get(slot);
  }

  /** Returns true if an entry with the same slot and hash is faulty on this replica. */
  public boolean has(FaultySlot reported) {
    FaultySlot known = faulty.get(reported.slot());
    return known != null && known.hash().equals(reported.hash());
  }

  /** Returns true if no slot is faulty. */
  public boolean isEmpty() {
    return faulty.isEmpty();
  }

  /** Returns the number of faulty slots. */
  public int size() {
    return faulty.size();
  }

  /** Returns the number of entries repaired so far. */
  public long repaired() {
    return repaired;
  }

  /**
   * Returns the first faulty slot at or after {@code slot}, or {@link Long#MAX_VALUE} if there is
   * none.
   */
  public long firstFrom(long slot) {
    // Skip the map lookup in the common case, because this method runs for every acknowledgement.
    if (faulty.isEmpty()) {
      return Long.MAX_VALUE;
    }
    Long first = faulty.ceilingKey(slot);
    return first == null ? Long.MAX_VALUE : first;
  }

  /** Returns the lowest faulty slots that have no repair in progress, up to {@code limit}. */
  public List<FaultySlot> toRepair(int limit) {
    List<FaultySlot> found = new ArrayList<>();
    for (FaultySlot slot : faulty.values()) {
      if (found.size() == limit) {
        break;
      }
      if (!repairing.containsKey(slot.slot())) {
        found.add(slot);
      }
    }
    return found;
  }

  /** Returns all faulty slots in ascending order. */
  public List<FaultySlot> all() {
    return new ArrayList<>(faulty.values());
  }

  /** Returns true if a repair of the slot is in progress. */
  public boolean isBeingRepaired(long slot) {
    return repairing.containsKey(slot);
  }

  /**
   * Marks a slot as being repaired. The caller must call {@code written()} when it submits the disk
   * write that contains the repair.
   */
  public void repair(long slot) {
    repairing.put(slot, Long.MAX_VALUE);
  }

  /**
   * Records that the newly queued repairs are part of the disk write identified by {@code token}.
   */
  public void written(long token) {
    if (repairing.isEmpty()) {
      return;
    }
    for (Map.Entry<Long, Long> each : repairing.entrySet()) {
      if (each.getValue() == Long.MAX_VALUE) {
        each.setValue(token);
      }
    }
  }

  /**
   * Marks the repairs in all writes up to {@code token} as durable, so that their slots are no
   * longer faulty. Returns true if there were any.
   */
  public boolean persisted(long token) {
    if (repairing.isEmpty()) {
      return false;
    }
    int before = faulty.size();
    List<Long> done = new ArrayList<>();
    repairing.forEach((slot, by) -> {
      if (by <= token) {
        done.add(slot);
      }
    });
    for (long slot : done) {
      repairing.remove(slot);
      faulty.remove(slot);
    }
    repaired += before - faulty.size();
    return before > faulty.size();
  }

  /** Removes {@code slot} and all later slots. */
  public void truncateFrom(long slot) {
    faulty.tailMap(slot, true).clear();
    repairing.tailMap(slot, true).clear();
  }

  /** Removes all slots up to and including {@code slot}. */
  public void dropThrough(long slot) {
    faulty.headMap(slot, true).clear();
    repairing.headMap(slot, true).clear();
  }
}
