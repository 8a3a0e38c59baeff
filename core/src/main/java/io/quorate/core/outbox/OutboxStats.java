// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.outbox;

import java.util.SortedMap;

/**
 * Immutable statistics of an {@link Outbox}.
 *
 * @param oldestNanos the consensus time at which the oldest waiting effect was emitted
 */
public record OutboxStats(int timers, int waiting, int dead, long oldestNanos) {
  /** The summary of an empty outbox. */
  public static final OutboxStats EMPTY = new OutboxStats(0, 0, 0, Long.MAX_VALUE);

  /** Returns the summary of an outbox, reusing this instance if nothing has changed. */
  public OutboxStats of(Outbox outbox) {
    WaitingEffects effects = outbox.effects();
    if (outbox.timers().size() == 0 && effects.size() == 0) {
      return EMPTY;
    }
    OutboxStats next =
        new OutboxStats(
            outbox.timers().size(), effects.waiting(), effects.dead(), effects.oldestNanos());
    return next.equals(this) ? this : next;
  }

  /** Adds the non-zero statistics to a replica's counters. */
  public void addCountersTo(SortedMap<String, Long> counters, long timeNanos) {
    if (timers > 0) {
      counters.put("timers", (long) timers);
    }
    if (waiting > 0) {
      counters.put("effects_waiting", (long) waiting);
      counters.put("effects_oldest_ms", Math.max(0, timeNanos - oldestNanos) / 1_000_000);
    }
    if (dead > 0) {
      counters.put("effects_dead", (long) dead);
    }
  }
}
