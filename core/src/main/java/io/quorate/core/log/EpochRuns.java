// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.log;

import io.quorate.core.check.Check;
import java.util.Arrays;

/**
 * The epoch of every slot in the log, run-length encoded. Epochs never decrease along a log, so a
 * few runs cover millions of slots.
 *
 * <p>Invariants: first slots and epochs are strictly increasing; every slot in (base, last] is in
 * exactly one run.
 */
public final class EpochRuns {
  private long[] firstSlots = new long[4];
  private long[] epochs = new long[4];
  private int size;
  private long baseSlot;
  private long baseEpoch;
  private long lastSlot;

  /** Creates an instance for an empty log that starts after {@code base}. */
  public EpochRuns(LogBase base) {
    reset(base);
  }

  /** Resets to an empty log that starts after {@code base}. */
  public void reset(LogBase base) {
    size = 0;
    baseSlot = base.slot();
    baseEpoch = base.epoch();
    lastSlot = base.slot();
  }

  /** Restores the epochs recovered at startup. */
  public void restore(DurableState state) {
    EpochRuns found = state.epochs();
    reset(state.base());
    Check.that(
        found.baseSlot == baseSlot,
        "the epoch index starts at slot %s, but the log starts at %s",
        found.baseSlot,
        baseSlot);
    for (long slot = baseSlot + 1; slot <= found.lastSlot; slot++) {
      append(slot, found.epochAt(slot));
    }
  }

  /** Returns the slot before the first entry. */
  public long baseSlot() {
    return baseSlot;
  }

  /** Returns the last slot, or the base's slot if the log is empty. */
  public long lastSlot() {
    return lastSlot;
  }

  /** Returns the epoch of the last slot. */
  public long lastEpoch() {
    return size == 0 ? baseEpoch : epochs[size - 1];
  }

  /** Records the entry that follows the last one. */
  public void append(long slot, long epoch) {
    Check.that(
        slot == lastSlot + 1, "cannot append slot %s: the log ends at slot %s", slot, lastSlot);
    Check.that(
        epoch >= lastEpoch(), "epoch %s at slot %s is lower than the previous epoch", epoch, slot);
    if (size == 0 || epochs[size - 1] != epoch) {
      if (size == epochs.length) {
        firstSlots = Arrays.copyOf(firstSlots, size * 2);
        epochs = Arrays.copyOf(epochs, size * 2);
      }
      firstSlots[size] = slot;
      epochs[size] = epoch;
      size++;
    }
    lastSlot = slot;
  }

  /** Returns true if the slot is in the log or is the base slot. */
  public boolean has(long slot) {
    return slot >= baseSlot && slot <= lastSlot;
  }

  /** Returns the epoch of a slot for which {@link #has} is true. */
  public long epochAt(long slot) {
    Check.that(has(slot), "slot %s is outside the log's range %s..%s", slot, baseSlot, lastSlot);
    if (slot == baseSlot) {
      return baseEpoch;
    }
    return epochs[runOf(slot)];
  }

  /** Returns the first slot after the base that has the same epoch as {@code slot}. */
  public long firstSlotOfRun(long slot) {
    Check.that(slot > baseSlot && slot <= lastSlot, "no epoch is recorded for slot %s", slot);
    return Math.max(firstSlots[runOf(slot)], baseSlot + 1);
  }

  /** Removes {@code slot} and all later slots. */
  public void truncateFrom(long slot) {
    Check.that(
        slot > baseSlot,
        "cannot truncate from slot %s: the log starts after slot %s",
        slot,
        baseSlot);
    while (size > 0 && firstSlots[size - 1] >= slot) {
      size--;
    }
    lastSlot = Math.min(lastSlot, slot - 1);
  }

  /** Removes all slots up to and including {@code slot}, which must be in the log. */
  public void dropThrough(long slot) {
    long epoch = epochAt(slot);
    int keep = slot == lastSlot ? size : runOf(slot + 1);
    System.arraycopy(firstSlots, keep, firstSlots, 0, size - keep);
    System.arraycopy(epochs, keep, epochs, 0, size - keep);
    size -= keep;
    baseSlot = slot;
    baseEpoch = epoch;
  }

  private int runOf(long slot) {
    int found = Arrays.binarySearch(firstSlots, 0, size, slot);
    return found >= 0 ? found : -found - 2;
  }
}
