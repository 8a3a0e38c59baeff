// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.events;

import io.quorate.api.watch.Event;
import io.quorate.core.outbox.Origin;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The newest events of one replica. Filled by applying the log, so that after a restart the events
 * behind the snapshot are there again. Confined to the thread that applies.
 *
 * <p>Invariant: every event after the last one that is {@linkplain #isGone gone} is here, up to the
 * last command applied. Nothing is allocated before the first event.
 */
public final class EventRing {
  /**
   * Largest event, twice the largest command, which may thus be published. The same for all
   * releases: whether a command fails is replicated.
   */
  static final int EVENT_BYTES_MAX = 32 << 20;

  static final int EVENTS_MAX = 1 << 16;
  static final long BYTES_MAX = 16L << 20;

  private static final Origin NONE = new Origin(0, Integer.MAX_VALUE);

  /** Event number n is at n modulo the length, which is a power of two. */
  private Event[] events = {};

  private long first;
  private long next;
  private long bytes;
  private long changes;
  private Origin gone = NONE;

  /** Adds an event of the command that is being applied. */
  public void publish(long index, byte[] payload) {
    if (payload.length > EVENT_BYTES_MAX) {
      throw new IllegalArgumentException(
          "an event may have " + EVENT_BYTES_MAX + " bytes, not " + payload.length);
    }
    int ordinal = first < next && at(next - 1).index() == index ? at(next - 1).ordinal() + 1 : 0;
    if (next - first == events.length) {
      makeRoom();
    }
    events[slot(next++)] = new Event(index, ordinal, payload.clone());
    bytes += payload.length;
    changes++;
    while (bytes > BYTES_MAX && next - first > 1) {
      dropOldest();
    }
  }

  private void makeRoom() {
    if (events.length == EVENTS_MAX) {
      dropOldest();
      return;
    }
    Event[] larger = new Event[Math.max(16, events.length * 2)];
    for (long number = first; number < next; number++) {
      larger[(int) (number & (larger.length - 1))] = at(number);
    }
    events = larger;
  }

  private void dropOldest() {
    Event oldest = at(first++);
    bytes -= oldest.payload().length;
    gone = new Origin(oldest.index(), oldest.ordinal());
  }

  private Event at(long number) {
    return events[slot(number)];
  }

  private int slot(long number) {
    return (int) (number & (events.length - 1));
  }

  /** Drops all events: the state is that of a snapshot now, or a recovery has cut the history. */
  public void restart(long appliedIndex) {
    Arrays.fill(events, null);
    first = next;
    bytes = 0;
    gone = new Origin(appliedIndex, Integer.MAX_VALUE);
    changes++;
  }

  /** Changes whenever a question may have another answer than before. */
  long changes() {
    return changes;
  }

  /** Whether there may have been events from this one on that are not kept. */
  public boolean isGone(Origin from) {
    return from.compareTo(gone) <= 0;
  }

  /** Index of the first command all of whose events are kept, and those of all later ones. */
  long firstIndex() {
    return gone.index() + 1;
  }

  /** Events from this one on, in order, as many as fit into one answer. */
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

  /** Number of the first event that is not before the given one. */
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
