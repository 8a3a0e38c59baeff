// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk.segments;

import io.quorate.disk.files.LogRecord;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory index of entry locations (16 bytes per slot) that also holds the metadata records.
 * Write groups are applied atomically. This class is thread-safe. A lookup pins its segments until
 * the caller releases the result.
 */
final class SegmentIndex {
  private static final int CAPACITY_MIN = 64;

  /** A byte range in a segment. */
  record Place(Segment segment, long offset, int length) {}

  /**
   * A consistent view of the locations of a slot range, with null for missing slots.
   *
   * @param moment a version that changes when the tail of the log is truncated
   */
  record Places(long first, List<@Nullable Place> places, long moment) {}

  private static final class Mended {
    private @Nullable Place frame;
    private @Nullable Place header;
  }

  private final EnumMap<LogRecord, byte[]> records = new EnumMap<>(LogRecord.class);
  private final TreeMap<Long, Mended> mended = new TreeMap<>();
  private final List<Segment> segments = new ArrayList<>();
  private @Nullable Segment[] segmentOf = new @Nullable Segment[CAPACITY_MIN];
  private int[] offsetOf = new int[CAPACITY_MIN];
  private int[] lengthOf = new int[CAPACITY_MIN];
  private int[] copyOf = new int[CAPACITY_MIN];
  private int copyBytes;
  private long first = 1;
  private long last;
  private long beginsBehind;
  private long truncations;

  synchronized void add(Segment segment) {
    segments.add(segment);
  }

  /** Resets the index after a gap in the write groups, but keeps the list of segments. */
  synchronized void clear() {
    records.clear();
    mended.clear();
    beginsBehind = 0;
    clearEntries(1);
    for (Segment segment : segments) {
      segment.highestSlot = 0;
    }
  }

  private void clearEntries(long next) {
    Arrays.fill(segmentOf, null);
    first = next;
    last = next - 1;
  }

  /** Applies a stored write group to the index. */
  synchronized void apply(GroupBlock group, Segment segment) {
    if (group.truncateFrom > 0) {
      truncate(group.truncateFrom);
    }
    if (group.beginsBehind > 0) {
      beginBehind(group.beginsBehind);
    }
    records.putAll(group.records);
    long at = group.bodiesAt();
    long copyAt = at + group.bodyBytes() - (long) group.copyBytes * group.frameBytes.length;
    if (group.frameBytes.length > 0) {
      copyBytes = group.copyBytes;
    }
    for (int i = 0; i < group.frameBytes.length; i++) {
      put(group.firstSlot + i, segment, at, group.frameBytes[i], copyAt);
      at += group.frameBytes[i];
      copyAt += group.copyBytes;
    }
    for (GroupBlock.Mended each : group.mended) {
      Mended of = mended.computeIfAbsent(each.slot(), slot -> new Mended());
      Place place = new Place(segment, at, each.bytes());
      if (each.header()) {
        of.header = place;
      } else {
        of.frame = place;
      }
      segment.highestSlot = Math.max(segment.highestSlot, each.slot());
      at += each.bytes();
    }
  }

  private void truncate(long from) {
    truncations++;
    mended.tailMap(from, true).clear();
    while (last >= from && last >= first) {
      segmentOf[at(last)] = null;
      last--;
    }
    for (Segment segment : segments) {
      segment.highestSlot = Math.min(segment.highestSlot, from - 1);
    }
  }

  private void beginBehind(long slot) {
    beginsBehind = Math.max(beginsBehind, slot);
    mended.headMap(slot, true).clear();
    while (first <= slot && first <= last) {
      segmentOf[at(first)] = null;
      first++;
    }
    if (first <= slot) {
      clearEntries(slot + 1);
    }
  }

  private void put(long slot, Segment segment, long offset, int length, long copyOffset) {
    if (slot != last + 1) {
      if (slot <= last && slot >= first) {
        truncate(slot);
      } else {
        // The base moved past the end of the log, which discarded all earlier entries.
        clearEntries(slot);
      }
    }
    if (last - first + 1 == segmentOf.length) {
      grow();
    }
    last = slot;
    int at = at(slot);
    segmentOf[at] = segment;
    offsetOf[at] = (int) offset;
    lengthOf[at] = length;
    copyOf[at] = (int) copyOffset;
    segment.highestSlot = Math.max(segment.highestSlot, slot);
  }

  private void grow() {
    int larger = 2 * segmentOf.length;
    @Nullable Segment[] newSegmentOf = new @Nullable Segment[larger];
    int[] newOffsetOf = new int[larger];
    int[] newLengthOf = new int[larger];
    int[] newCopyOf = new int[larger];
    for (long slot = first; slot <= last; slot++) {
      int from = at(slot);
      int to = (int) (slot & (larger - 1));
      newSegmentOf[to] = segmentOf[from];
      newOffsetOf[to] = offsetOf[from];
      newLengthOf[to] = lengthOf[from];
      newCopyOf[to] = copyOf[from];
    }
    segmentOf = newSegmentOf;
    offsetOf = newOffsetOf;
    lengthOf = newLengthOf;
    copyOf = newCopyOf;
  }

  private int at(long slot) {
    return (int) (slot & (segmentOf.length - 1));
  }

  /** Returns the slot after which the log starts. */
  synchronized long beginsBehind() {
    return beginsBehind;
  }

  synchronized long first() {
    return first;
  }

  synchronized long last() {
    return last;
  }

  synchronized byte @Nullable [] record(LogRecord record) {
    return records.get(record);
  }

  /** Returns a copy of the current records. */
  synchronized Map<LogRecord, byte[]> records() {
    return new EnumMap<>(records);
  }

  synchronized boolean isMended(long slot) {
    return mended.containsKey(slot);
  }

  /** Returns the location of a repaired frame or header copy, or null if there is none. */
  synchronized @Nullable Place mended(long slot, boolean header) {
    @Nullable Mended of = mended.get(slot);
    return of == null ? null : held(header ? of.header : of.frame);
  }

  /** Returns the location of an entry or its header copy, or null if there is none. */
  synchronized @Nullable Place place(long slot, boolean copy) {
    return held(placeOf(slot, copy));
  }

  /** Returns the locations for a prefix of the range, covering at least one slot. */
  synchronized Places places(long from, long through, boolean copies, int slots, long bytesMax) {
    List<@Nullable Place> found = new ArrayList<>();
    long bytes = 0;
    for (long slot = from; slot <= through && found.size() < slots && bytes < bytesMax; slot++) {
      @Nullable Place place = held(placeOf(slot, copies));
      found.add(place);
      bytes += place == null ? 0 : place.length;
    }
    return new Places(from, found, truncations);
  }

  private @Nullable Place placeOf(long slot, boolean copy) {
    if (slot < first || slot > last) {
      return null;
    }
    int at = at(slot);
    @Nullable Segment segment = segmentOf[at];
    if (segment == null) {
      return null;
    }
    return copy
        ? new Place(segment, copyOf[at], copyBytes)
        : new Place(segment, offsetOf[at], lengthOf[at]);
  }

  private static @Nullable Place held(@Nullable Place place) {
    if (place != null) {
      place.segment.readers++;
    }
    return place;
  }

  /** Unpins a location's segment after it has been read. */
  synchronized void release(@Nullable Place place) {
    if (place != null) {
      place.segment.readers--;
    }
  }

  /** Unpins the segments of all given locations. */
  synchronized void release(Places places) {
    places.places.forEach(this::release);
  }

  /**
   * Removes and returns the oldest segments that hold no live data above {@code slot}. Stops at the
   * first segment that is pinned or {@code active}.
   */
  synchronized List<Segment> retire(long slot, @Nullable Segment active) {
    List<Segment> retired = new ArrayList<>();
    while (!segments.isEmpty()) {
      Segment oldest = segments.getFirst();
      if (oldest == active || oldest.highestSlot > slot || oldest.readers > 0) {
        break;
      }
      retired.add(segments.removeFirst());
    }
    return retired;
  }

  synchronized List<Segment> segments() {
    return List.copyOf(segments);
  }
}
