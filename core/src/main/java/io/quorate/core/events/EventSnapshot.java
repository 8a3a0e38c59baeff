// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.events;

import io.quorate.core.log.ByteWriter;
import io.quorate.core.log.Bytes;
import io.quorate.core.outbox.Origin;
import io.quorate.core.snapshot.CorruptSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;

/**
 * An immutable view of the events that an {@link EventRingBuffer} retained at one slot. It shares
 * the payloads with the buffer, and is written and read one event at a time.
 *
 * <pre>
 * offset  bytes
 *      0     12  index and ordinal of the last dropped event
 *     12         the events in order, each:
 *      0     12    index and ordinal
 *     12      8    consensus time
 *     20      4    length of the payload
 *     24           payload
 * </pre>
 *
 * <p>An event with the highest possible ordinal marks a {@linkplain EventRingBuffer#markGap gap}.
 */
public final class EventSnapshot {
  private static final int HEADER_BYTES = 12;
  private static final int EVENT_HEADER_BYTES = 24;

  private final Origin droppedThrough;
  private final RetainedEvent[] events;
  private final long payloadBytes;

  EventSnapshot(Origin droppedThrough, RetainedEvent[] events, long payloadBytes) {
    this.droppedThrough = droppedThrough;
    this.events = events;
    this.payloadBytes = payloadBytes;
  }

  /** Returns true if the group is known to have never published an event. */
  public boolean isInitial() {
    return events.length == 0 && droppedThrough.equals(EventRingBuffer.NONE);
  }

  /** Returns true if a restore or forced recovery follows any of the events. */
  public boolean hasGap() {
    return Arrays.stream(events).anyMatch(RetainedEvent::isGap);
  }

  /** Returns the bytes that add a gap when they are appended to the output of {@link #writeTo}. */
  public static byte[] encodeGap(long lastIndex) {
    return encodeHeader(RetainedEvent.gap(lastIndex), new byte[EVENT_HEADER_BYTES]);
  }

  /** Returns the number of bytes that {@link #writeTo} writes. */
  public int sizeBytes() {
    return Math.toIntExact(HEADER_BYTES + (long) EVENT_HEADER_BYTES * events.length + payloadBytes);
  }

  /** Writes the events to the given stream. */
  public void writeTo(OutputStream out) throws IOException {
    out.write(
        new ByteWriter()
            .putLong(droppedThrough.index())
            .putInt(droppedThrough.ordinal())
            .toBytes());
    byte[] header = new byte[EVENT_HEADER_BYTES];
    for (RetainedEvent event : events) {
      out.write(encodeHeader(event, header));
      out.write(event.payload());
    }
  }

  private static byte[] encodeHeader(RetainedEvent event, byte[] header) {
    Bytes.putLong(header, 0, event.index());
    Bytes.putInt(header, 8, event.ordinal());
    Bytes.putLong(header, 12, event.timeNanos());
    Bytes.putInt(header, 20, event.payload().length);
    return header;
  }

  /**
   * Reads the output of {@link #writeTo} into a buffer, which applies its own retention limits.
   *
   * @throws CorruptSnapshot if the input is malformed
   */
  public static void read(InputStream in, int sizeBytes, EventRingBuffer into) throws IOException {
    Origin previous = readPosition(readFully(in, HEADER_BYTES, sizeBytes));
    into.clear(previous);
    int remaining = sizeBytes - HEADER_BYTES;
    while (remaining > 0) {
      byte[] header = readFully(in, EVENT_HEADER_BYTES, remaining);
      remaining -= header.length;
      byte[] payload = readFully(in, Bytes.getInt(header, 20), remaining);
      remaining -= payload.length;
      Origin position = readPosition(header);
      if (position.compareTo(previous) <= 0) {
        throw new CorruptSnapshot(
            "the events in the snapshot are out of order: " + position + " follows " + previous);
      }
      long timeNanos = Bytes.getLong(header, 12);
      into.add(new RetainedEvent(position.index(), position.ordinal(), timeNanos, payload));
      previous = position;
    }
  }

  private static Origin readPosition(byte[] header) {
    return new Origin(Bytes.getLong(header, 0), Bytes.getInt(header, 8));
  }

  private static byte[] readFully(InputStream in, int length, int remaining) throws IOException {
    if (length >= 0 && length <= remaining) {
      byte[] bytes = in.readNBytes(length);
      if (bytes.length == length) {
        return bytes;
      }
    }
    throw new CorruptSnapshot("the events in the snapshot are truncated");
  }
}
