// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.workload;

import io.quorate.api.watch.Event;
import io.quorate.core.log.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the events published by committed commands, so that the output of watches can be verified.
 */
public final class PublishedEventTracker {
  private final TreeMap<Long, List<byte[]>> publishers = new TreeMap<>();

  /** Returns how many events a command publishes. Those of a failing command are discarded. */
  static int countOf(KvCommand command) {
    return switch (command.op()) {
      case GET -> 0;
      case PUT, CAS, FAIL -> 1;
      case ADD -> 2;
    };
  }

  /** Returns the payload of an event, which identifies its command. */
  static byte[] payloadOf(KvCommand command, int ordinal) {
    byte[] payload = new byte[Long.BYTES + Integer.BYTES];
    Bytes.putLong(payload, 0, command.id());
    Bytes.putInt(payload, Long.BYTES, ordinal);
    return payload;
  }

  void onApplied(long index, KvCommand command) {
    if (command.op() == KvCommand.Op.FAIL) {
      return;
    }
    List<byte[]> payloads = new ArrayList<>();
    for (int ordinal = 0; ordinal < countOf(command); ordinal++) {
      payloads.add(payloadOf(command, ordinal));
    }
    onPublished(index, payloads);
  }

  /** Records the events of the command at an index. */
  public void onPublished(long index, List<byte[]> payloads) {
    if (!payloads.isEmpty()) {
      publishers.put(index, payloads);
    }
  }

  /** Returns the index of the last command that published events, or 0 if there is none. */
  long lastIndex() {
    return publishers.isEmpty() ? 0 : publishers.lastKey();
  }

  /** Returns the number of events at or after a position. */
  int countFrom(long index, int ordinal) {
    int count = 0;
    Event event = firstFrom(index, ordinal);
    for (; event != null; event = firstFrom(event.index(), event.ordinal() + 1)) {
      count++;
    }
    return count;
  }

  /** Returns the first event at or after a position, or null if there is none yet. */
  @Nullable Event firstFrom(long index, int ordinal) {
    List<byte[]> at = publishers.get(index);
    if (at != null && ordinal < at.size()) {
      return new Event(index, ordinal, at.get(ordinal));
    }
    Map.Entry<Long, List<byte[]>> later = publishers.higherEntry(index);
    return later == null ? null : new Event(later.getKey(), 0, later.getValue().get(0));
  }

  /**
   * Checks that {@code actual} is the first event at or after a position. Returns a description of
   * the mismatch, or null if there is none.
   */
  @Nullable String findMismatch(long index, int ordinal, Event actual) {
    Event expected = firstFrom(index, ordinal);
    String got = "received event " + actual.index() + "." + actual.ordinal();
    if (expected == null) {
      return got + ", but the log has no further event";
    }
    if (expected.index() != actual.index() || expected.ordinal() != actual.ordinal()) {
      return got
          + ", but the next event in the log is "
          + expected.index()
          + "."
          + expected.ordinal();
    }
    return Arrays.equals(expected.payload(), actual.payload())
        ? null
        : got + " with the payload of another command";
  }
}
