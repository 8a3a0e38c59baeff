// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk.segments;

import io.quorate.disk.files.MetadataRecord;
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
  record Location(Segment segment, long offset, int length) {}

  /**
   * A consistent view of the locations of a slot range, with null for missing slots.
   *
   * @param version a version that changes when the tail of the log is truncated
   */
  record LocationRange(long first, List<@Nullable Location> locations, long version) {}

  private static final class RepairLocations {
    private @Nullable Location frame;
    private @Nullable Location header;
  }

  private final EnumMap<MetadataRecord, byte[]> records = new EnumMap<>(MetadataRecord.class);
  private final TreeMap<Long, RepairLocations> repaired = new TreeMap<>();
  private final List<Segment> segments = new ArrayList<>();
  private @Nullable Segment[] segmentOf = new @Nullable Segment[CAPACITY_MIN];
  private int[] offsetOf = new int[CAPACITY_MIN];
  private int[] lengthOf = new int[CAPACITY_MIN];
  private int[] copyOf = new int[CAPACITY_MIN];
  private int copyBytes;
  private long first = 1;
  private long last;
  private long baseSlot;
  private long truncations;

  synchronized void add(Segment segment) {
    segments.add(segment);
  }

  /**
   * Clears all indexed entries and metadata records, but keeps the list of segments. Called during
   * recovery when a write group is missing and indexing restarts at the next segment.
   */
  synchronized void clear() {
    records.clear();
    repaired.clear();
    baseSlot = 0;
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
  synchronized void apply(WriteGroupHeader group, Segment segment) {
    if (group.truncateFrom > 0) {
      truncate(group.truncateFrom);
    }
    if (group.baseSlot > 0) {
      advanceBase(group.baseSlot);
    }
    records.putAll(group.records);
    long at = group.bodyOffset();
    long copyAt = at + group.bodyBytes() - (long) group.copyBytes * group.frameBytes.length;
    if (group.frameBytes.length > 0) {
      copyBytes = group.copyBytes;
    }
    for (int i = 0; i < group.frameBytes.length; i++) {
      put(group.firstSlot + i, segment, at, group.frameBytes[i], copyAt);
      at += group.frameBytes[i];
      copyAt += group.copyBytes;
    }
    for (WriteGroupHeader.RepairRecord each : group.repaired) {
      RepairLocations of = repaired.computeIfAbsent(each.slot(), slot -> new RepairLocations());
      Location location = new Location(segment, at, each.bytes());
      if (each.header()) {
        of.header = location;
      } else {
        of.frame = location;
      }
      segment.highestSlot = Math.max(segment.highestSlot, each.slot());
      at += each.bytes();
    }
  }

  private void truncate(long from) {
    truncations++;
    repaired.tailMap(from, true).clear();
    while (last >= from && last >= first) {
      segmentOf[at(last)] = null;
      last--;
    }
    for (Segment segment : segments) {
      segment.highestSlot = Math.min(segment.highestSlot, from - 1);
    }
  }

  private void advanceBase(long slot) {
    baseSlot = Math.max(baseSlot, slot);
    repaired.headMap(slot, true).clear();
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
        // The log was compacted past its last entry, for example by installing a snapshot, so all
        // earlier entries are obsolete.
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
  synchronized long baseSlot() {
    return baseSlot;
  }

  synchronized long first() {
    return first;
  }

  synchronized long last() {
    return last;
  }

  synchronized byte @Nullable [] record(MetadataRecord record) {
    return records.get(record);
  }

  /** Returns a copy of the current metadata records. */
  synchronized Map<MetadataRecord, byte[]> records() {
    return new EnumMap<>(records);
  }

  synchronized boolean isRepaired(long slot) {
    return repaired.containsKey(slot);
  }

  /** Returns the location of a repaired entry or header copy, or null if there is none. */
  synchronized @Nullable Location repaired(long slot, boolean header) {
    @Nullable RepairLocations of = repaired.get(slot);
    return of == null ? null : pin(header ? of.header : of.frame);
  }

  /** Returns the location of an entry or its header copy, or null if there is none. */
  synchronized @Nullable Location location(long slot, boolean copy) {
    return pin(locationOf(slot, copy));
  }

  /**
   * Returns the file locations of the slots from {@code from} to {@code through}, stopping early at
   * the slot or byte limit. At least one slot is returned.
   */
  synchronized LocationRange locations(
      long from, long through, boolean copies, int slots, long bytesMax) {
    List<@Nullable Location> found = new ArrayList<>();
    long bytes = 0;
    for (long slot = from; slot <= through && found.size() < slots && bytes < bytesMax; slot++) {
      @Nullable Location location = pin(locationOf(slot, copies));
      found.add(location);
      bytes += location == null ? 0 : location.length;
    }
    return new LocationRange(from, found, truncations);
  }

  private @Nullable Location locationOf(long slot, boolean copy) {
    if (slot < first || slot > last) {
      return null;
    }
    int at = at(slot);
    @Nullable Segment segment = segmentOf[at];
    if (segment == null) {
      return null;
    }
    return copy
        ? new Location(segment, copyOf[at], copyBytes)
        : new Location(segment, offsetOf[at], lengthOf[at]);
  }

  private static @Nullable Location pin(@Nullable Location location) {
    if (location != null) {
      location.segment.readers++;
    }
    return location;
  }

  /** Unpins a location's segment after it has been read. */
  synchronized void release(@Nullable Location location) {
    if (location != null) {
      location.segment.readers--;
    }
  }

  /** Unpins the segments of all given locations. */
  synchronized void release(LocationRange locations) {
    locations.locations.forEach(this::release);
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
