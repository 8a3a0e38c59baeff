// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import io.quorate.core.check.Check;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.Entry;
import io.quorate.core.log.LogBase;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Tracks the total size of the entries after the log's base, using four bytes of memory per slot.
 * RocksDB's file sizes cannot be used, because they are inaccurate for a new log and include
 * compacted entries that are not yet deleted. One thread updates the total, and any thread may read
 * it.
 */
final class LogSizeTracker {
  private int[] ring = new int[64];
  private long first;
  private long last;
  private final AtomicLong sum = new AtomicLong();

  LogSizeTracker(long baseSlot) {
    first = baseSlot + 1;
    last = baseSlot;
  }

  /** Updates the size after a durable write. */
  void update(DurableWrite write) {
    if (write.truncateFrom() > 0) {
      truncateFrom(write.truncateFrom());
    }
    LogBase base = write.base();
    if (base != null) {
      dropThrough(base.slot());
    }
    for (Entry entry : write.append()) {
      append(entry.slot(), entry.sizeBytes());
    }
  }

  void append(long slot, int bytes) {
    Check.that(slot == last + 1, "non-consecutive append: got slot %s after slot %s", slot, last);
    if (last - first + 1 == ring.length) {
      int[] larger = new int[2 * ring.length];
      for (long at = first; at <= last; at++) {
        larger[(int) (at & (larger.length - 1))] = ring[index(at)];
      }
      ring = larger;
    }
    last = slot;
    ring[index(slot)] = bytes;
    sum.addAndGet(bytes);
  }

  private void truncateFrom(long slot) {
    long removed = 0;
    while (last >= slot && last >= first) {
      removed += ring[index(last)];
      last--;
    }
    sum.addAndGet(-removed);
  }

  private void dropThrough(long slot) {
    long removed = 0;
    while (first <= slot && first <= last) {
      removed += ring[index(first)];
      first++;
    }
    if (first <= slot) {
      first = slot + 1;
      last = slot;
    }
    sum.addAndGet(-removed);
  }

  long bytes() {
    return sum.get();
  }

  private int index(long slot) {
    return (int) (slot & (ring.length - 1));
  }
}
