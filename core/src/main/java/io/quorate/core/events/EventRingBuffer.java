// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.events;

import io.quorate.api.watch.Event;
import io.quorate.core.outbox.Origin;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A ring buffer of a replica's most recent events. After a restart, replaying the log recreates the
 * events since the snapshot. Confined to the apply loop.
 *
 * <p>Invariant: it holds every event after the last {@linkplain #isGone dropped} one, up to the
 * last applied command. Nothing is allocated before the first event.
 */
public final class EventRingBuffer {
  /**
   * The maximum event size, which is twice the maximum command size so that any command can be
   * published as an event. The limit must never change, because replicas with different limits
   * would disagree on whether a command fails.
   */
  static final int EVENT_BYTES_MAX = 32 << 20;

  static final int EVENTS_MAX = 1 << 16;
  static final long BYTES_MAX = 16L << 20;

  private static final Origin NONE = new Origin(0, Integer.MAX_VALUE);

  /**
   * The retained events, indexed by event number modulo the array length, which is a power of two.
   */
  private @Nullable Event[] events = {};

  private long first;
  private long next;
  private long bytes;
  private long changes;
  private Origin gone = NONE;

  /**
   * Adds an event published by the command at the given index, evicting the oldest events if the
   * buffer is full.
   */
  public void publish(long index, byte[] payload) {
    if (payload.length > EVENT_BYTES_MAX) {
      throw new IllegalArgumentException(
          "event size must be at most " + EVENT_BYTES_MAX + " bytes, was " + payload.length);
    }
    int ordinal = first < next && at(next - 1).index() == index ? at(next - 1).ordinal() + 1 : 0;
    if (next - first == events.length) {
      ensureCapacity();
    }
    events[slot(next++)] = new Event(index, ordinal, payload.clone());
    bytes += payload.length;
    changes++;
    while (bytes > BYTES_MAX && next - first > 1) {
      dropOldest();
    }
  }

  private void ensureCapacity() {
    if (events.length == EVENTS_MAX) {
      dropOldest();
      return;
    }
    @Nullable Event[] larger = new Event[Math.max(16, events.length * 2)];
    for (long number = first; number < next; number++) {
      larger[(int) (number & (larger.length - 1))] = at(number);
    }
    events = larger;
  }

  private void dropOldest() {
    Event oldest = at(first);
    events[slot(first++)] = null;
    bytes -= oldest.payload().length;
    gone = new Origin(oldest.index(), oldest.ordinal());
  }

  private Event at(long number) {
    return Objects.requireNonNull(events[slot(number)]);
  }

  private int slot(long number) {
    return (int) (number & (events.length - 1));
  }

  /** Drops all events after a snapshot is installed or a forced recovery discards history. */
  public void restart(long appliedIndex) {
    Arrays.fill(events, null);
    first = next;
    bytes = 0;
    gone = new Origin(appliedIndex, Integer.MAX_VALUE);
    changes++;
  }

  /** Returns a counter that changes whenever events are added or dropped. */
  long changes() {
    return changes;
  }

  /** Returns true if events at or after this position may have been dropped. */
  public boolean isGone(Origin from) {
    return from.compareTo(gone) <= 0;
  }

  /** Returns the first command index from which all events are retained. */
  long firstIndex() {
    return gone.index() + 1;
  }

  /** Returns up to one page of events, starting at the given position. */
  public List<Event> from(Origin from) {
    List<Event> found = new ArrayList<>();
    int size = 0;
    for (long number = find(from); number < next && size < EventPage.BYTES_MAX; number++) {
      Event event = at(number);
      found.add(event);
      size += EventPage.sizeOf(event);
    }
    return found;
  }

  /** Returns the number of the first event at or after the given position. */
  private long find(Origin from) {
    long low = first;
    long high = next;
    while (low < high) {
      long middle = (low + high) >>> 1;
      Event event = at(middle);
      if (new Origin(event.index(), event.ordinal()).compareTo(from) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
