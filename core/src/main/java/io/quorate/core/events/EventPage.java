// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.events;

import io.quorate.api.watch.Event;
import io.quorate.core.log.ByteReader;
import io.quorate.core.log.ByteWriter;
import io.quorate.core.outbox.Origin;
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
  /** The maximum size of a page with more than one event. */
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
      return from.writeTo(new ByteWriter()).putLong(waitNanos).toBytes();
    }

    /**
     * Decodes the result of {@link #encode}.
     *
     * @throws IllegalArgumentException if the input is malformed
     */
    public static Query decode(byte[] bytes) {
      var in = ByteReader.of(bytes, "the watch request");
      Query query = new Query(Origin.read(in), in.getLong());
      in.end();
      return query;
    }
  }

  static int sizeOf(Event event) {
    return EVENT_HEADER_BYTES + event.payload().length;
  }

  /** Encodes this page. */
  public byte[] encode() {
    ByteWriter out =
        new ByteWriter(1 + POSITION_BYTES + events.stream().mapToInt(EventPage::sizeOf).sum());
    next.writeTo(out.putByte(gone ? 1 : 0));
    for (Event event : events) {
      new Origin(event.index(), event.ordinal()).writeTo(out).putBytes(event.payload());
    }
    return out.toBytes();
  }

  /**
   * Decodes the result of {@link #encode}.
   *
   * @throws IllegalArgumentException if the input is malformed
   */
  public static EventPage decode(byte[] bytes) {
    var in = ByteReader.of(bytes, "the watch response");
    boolean gone = in.getByte() != 0;
    Origin next = Origin.read(in);
    List<Event> events = new ArrayList<>();
    while (in.remaining() > 0) {
      Origin origin = Origin.read(in);
      events.add(new Event(origin.index(), origin.ordinal(), in.getBytes()));
    }
    return new EventPage(gone, next, events);
  }
}
