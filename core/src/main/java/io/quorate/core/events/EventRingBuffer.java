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
 * A ring buffer of a replica's most recent events. After a restart, the snapshot provides the older
 * events, and replaying the log recreates the rest. Confined to the apply loop.
 *
 * <p>Invariant: it holds every event after the last {@linkplain #isGone dropped} one, up to the
 * last applied command. A {@linkplain #markGap gap} is stored like an event, but is never the
 * oldest element. Nothing is allocated before the first event.
 */
public final class EventRingBuffer {
  /**
   * The maximum event size, which is twice the maximum command size so that any command can be
   * published as an event. The limit must never change, because replicas with different limits
   * would disagree on whether a command fails.
   */
  static final int EVENT_BYTES_MAX = 32 << 20;

  /** The position that precedes all events. */
  static final Origin NONE = new Origin(0, Integer.MAX_VALUE);

  private final EventRetentionConfig retention;
  private final long ageMaxNanos;

  /**
   * The retained events, indexed by event number modulo the array length, which is a power of two.
   */
  private @Nullable RetainedEvent[] events = {};

  private long first;
  private long next;
  private long bytes;
  private long changeCount;
  private Origin droppedThrough = NONE;

  /** Creates an empty buffer. */
  public EventRingBuffer(EventRetentionConfig retention) {
    this.retention = retention;
    this.ageMaxNanos = retention.ageMax().toNanos();
  }

  /** Returns the limits of this buffer. */
  public EventRetentionConfig retention() {
    return retention;
  }

  /**
   * Adds an event published by the command at the given index, evicting the oldest events if the
   * buffer is full.
   */
  public void publish(long index, long timeNanos, byte[] payload) {
    if (payload.length > EVENT_BYTES_MAX) {
      throw new IllegalArgumentException(
          "event size must be at most " + EVENT_BYTES_MAX + " bytes, was " + payload.length);
    }
    int ordinal = first < next && at(next - 1).index() == index ? at(next - 1).ordinal() + 1 : 0;
    add(new RetainedEvent(index, ordinal, timeNanos, payload.clone()));
  }

  /**
   * Records that a recovery has discarded the end of the history. Earlier events remain readable,
   * but no watch continues across the gap, because it may have seen events that no longer exist.
   *
   * @param lastIndex the index above which the recovered group continues
   */
  public void markGap(long lastIndex) {
    add(RetainedEvent.gap(lastIndex));
  }

  void add(RetainedEvent event) {
    if (next - first == retention.countMax()) {
      dropOldest();
    } else if (next - first == events.length) {
      grow();
    }
    events[slot(next++)] = event;
    bytes += event.payload().length;
    changeCount++;
    if (at(first).isGap()) {
      dropOldest();
    }
    while (!event.isGap() && bytes > retention.bytesMax() && next - first > 1) {
      dropOldest();
    }
  }

  /** Drops the events that exceed the maximum age at the given consensus time. */
  public void expire(long timeNanos) {
    while (ageMaxNanos > 0 && first < next && timeNanos - at(first).timeNanos() > ageMaxNanos) {
      dropOldest();
      changeCount++;
    }
  }

  private void grow() {
    @Nullable RetainedEvent[] larger = new RetainedEvent[Math.max(16, events.length * 2)];
    for (long number = first; number < next; number++) {
      larger[(int) (number & (larger.length - 1))] = at(number);
    }
    events = larger;
  }

  private void dropOldest() {
    do {
      RetainedEvent oldest = at(first);
      events[slot(first++)] = null;
      bytes -= oldest.payload().length;
      droppedThrough = oldest.position();
    } while (first < next && at(first).isGap());
  }

  private RetainedEvent at(long number) {
    return Objects.requireNonNull(events[slot(number)]);
  }

  private int slot(long number) {
    return (int) (number & (events.length - 1));
  }

  /**
   * Captures the retained events without copying their payloads. Returns null if events are not
   * durable.
   */
  public @Nullable EventSnapshot snapshot() {
    if (!retention.durable()) {
      return null;
    }
    RetainedEvent[] retained = new RetainedEvent[(int) (next - first)];
    int beforeWrap = Math.min(retained.length, events.length - slot(first));
    System.arraycopy(events, slot(first), retained, 0, beforeWrap);
    System.arraycopy(events, 0, retained, beforeWrap, retained.length - beforeWrap);
    return new EventSnapshot(droppedThrough, retained, bytes);
  }

  /** Replaces the events in this buffer with those in another one. */
  public void replaceWith(EventRingBuffer other) {
    clear(other.droppedThrough);
    for (long number = other.first; number < other.next; number++) {
      add(other.at(number));
    }
  }

  /** Moves the events of one command to a buffer that has the same limits. */
  public void moveTo(EventRingBuffer target) {
    if (!droppedThrough.equals(NONE)) {
      // The command alone exceeds the limits, so all earlier events are evicted too.
      target.clear(droppedThrough);
    }
    for (long number = first; number < next; number++) {
      target.add(at(number));
    }
    discard();
  }

  /** Removes all events, as if they had never been published. */
  public void discard() {
    while (first < next) {
      events[slot(first++)] = null;
    }
    bytes = 0;
    droppedThrough = NONE;
  }

  /**
   * Marks all events up to the given index as dropped. Called when a snapshot does not include the
   * events.
   */
  public void restart(long appliedIndex) {
    clear(new Origin(appliedIndex, Integer.MAX_VALUE));
  }

  void clear(Origin lastDropped) {
    Arrays.fill(events, null);
    first = next;
    bytes = 0;
    droppedThrough = lastDropped;
    changeCount++;
  }

  /** Returns a counter that changes whenever events are added or dropped. */
  long changeCount() {
    return changeCount;
  }

  /** Returns true if the next event at or after this position may have been dropped or lost. */
  public boolean isGone(Origin from) {
    return from.compareTo(missingThrough(from)) <= 0;
  }

  /** Returns the index at which a watch can restart if its position {@link #isGone}. */
  long firstIndex(Origin from) {
    return missingThrough(from).index() + 1;
  }

  private Origin missingThrough(Origin from) {
    Origin through = droppedThrough;
    for (long number = find(from); number < next && at(number).isGap(); number++) {
      through = at(number).position();
    }
    return through;
  }

  /** Returns up to one page of events, from the given position to the next gap. */
  public List<Event> readFrom(Origin from) {
    List<Event> found = new ArrayList<>();
    int size = 0;
    for (long number = find(from); number < next; number++) {
      RetainedEvent retained = at(number);
      if (retained.isGap()) {
        break;
      }
      Event event = new Event(retained.index(), retained.ordinal(), retained.payload());
      size += EventPage.sizeOf(event);
      // An event that is too large for a client must not keep the earlier ones from it.
      if (size > EventPage.BYTES_MAX && !found.isEmpty()) {
        break;
      }
      found.add(event);
    }
    return found;
  }

  /** Returns the buffer's sequence number for the first event at or after the given position. */
  private long find(Origin from) {
    long low = first;
    long high = next;
    while (low < high) {
      long middle = (low + high) >>> 1;
      if (at(middle).position().compareTo(from) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
