// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.events;

import io.quorate.api.watch.Event;
import io.quorate.core.outbox.Origin;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The response to a request for events.
 *
 * @param gone whether some requested events are no longer retained
 * @param next the position to request next; if {@code gone} is true, this is the next position that
 *     is available
 * @param events the events in order; empty if none arrived in time
 */
public record EventPage(boolean gone, Origin next, List<Event> events) {
  /** The page size in bytes at which no further events are added. */
  static final int BYTES_MAX = 256 << 10;

  private static final int POSITION_BYTES = Long.BYTES + Integer.BYTES;
  private static final int EVENT_HEADER_BYTES = POSITION_BYTES + Integer.BYTES;

  /**
   * A request for events.
   *
   * @param from the position of the first event
   * @param waitNanos the maximum time to wait for an event; the replica may wait less
   */
  public record Query(Origin from, long waitNanos) {
    /** Encodes this request. */
    public byte[] encode() {
      ByteBuffer out = ByteBuffer.allocate(POSITION_BYTES + Long.BYTES);
      writePosition(from, out);
      return out.putLong(waitNanos).array();
    }

    /**
     * Decodes the result of {@link #encode}.
     *
     * @throws IllegalArgumentException if the input is malformed
     */
    public static Query decode(byte[] bytes) {
      if (bytes.length != POSITION_BYTES + Long.BYTES) {
        throw new IllegalArgumentException(
            "watch request has an invalid length: " + bytes.length + " bytes");
      }
      ByteBuffer in = ByteBuffer.wrap(bytes);
      return new Query(readPosition(in), in.getLong());
    }
  }

  static int sizeOf(Event event) {
    return EVENT_HEADER_BYTES + event.payload().length;
  }

  /** Encodes this page. */
  public byte[] encode() {
    int size = 1 + POSITION_BYTES;
    for (Event event : events) {
      size += sizeOf(event);
    }
    ByteBuffer out = ByteBuffer.allocate(size).put((byte) (gone ? 1 : 0));
    writePosition(next, out);
    for (Event event : events) {
      writePosition(new Origin(event.index(), event.ordinal()), out);
      out.putInt(event.payload().length).put(event.payload());
    }
    return out.array();
  }

  /**
   * Decodes the result of {@link #encode}.
   *
   * @throws IllegalArgumentException if the input is malformed
   */
  public static EventPage decode(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    try {
      boolean gone = in.get() != 0;
      Origin next = readPosition(in);
      List<Event> events = new ArrayList<>();
      while (in.hasRemaining()) {
        Origin origin = readPosition(in);
        int length = in.getInt();
        if (length < 0 || length > in.remaining()) {
          throw new IllegalArgumentException(
              "watch response has an invalid event length: " + length);
        }
        byte[] payload = new byte[length];
        in.get(payload);
        events.add(new Event(origin.index(), origin.ordinal(), payload));
      }
      return new EventPage(gone, next, events);
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("watch response is truncated", e);
    }
  }

  private static void writePosition(Origin position, ByteBuffer out) {
    out.putLong(position.index()).putInt(position.ordinal());
  }

  private static Origin readPosition(ByteBuffer in) {
    return new Origin(in.getLong(), in.getInt());
  }
}
