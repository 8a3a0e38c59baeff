// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk.segments;

import io.quorate.core.check.Check;
import io.quorate.disk.files.LogChanges;
import io.quorate.disk.files.LogRecord;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * A write group under construction. Changes that cancel out are dropped, which leaves at most one
 * truncation, then repairs, then consecutive entries.
 */
final class SegmentGroup implements LogChanges {
  private final long lastStored;
  private final EnumMap<LogRecord, byte[]> records = new EnumMap<>(LogRecord.class);
  private final List<byte[]> frames = new ArrayList<>();
  private final List<byte[]> copies = new ArrayList<>();
  private final TreeMap<Long, byte[]> mendedFrames = new TreeMap<>();
  private final TreeMap<Long, byte[]> mendedHeaders = new TreeMap<>();
  private long firstSlot;
  private long truncateFrom;
  private long beginsBehind;

  /** Creates an empty group for a log whose last slot is {@code lastStored}. */
  SegmentGroup(long lastStored) {
    this.lastStored = lastStored;
  }

  @Override
  public void putRecord(LogRecord record, byte[] value) {
    records.put(record, value);
  }

  @Override
  public void putEntry(long slot, byte[] frame) {
    if (frames.isEmpty() || slot != firstSlot + frames.size()) {
      // A gap means that the base moved past the end, so earlier entries are no longer in the log.
      Check.that(
          frames.isEmpty() || slot > firstSlot + frames.size(), "slot %s was added twice", slot);
      frames.clear();
      copies.clear();
      firstSlot = slot;
    }
    frames.add(frame);
  }

  @Override
  public void putHeader(long slot, byte[] copy) {
    if (slot == firstSlot + copies.size() && copies.size() < frames.size()) {
      Check.that(
          copies.isEmpty() || copy.length == copies.getFirst().length,
          "header copy has an unexpected length of %s bytes",
          copy.length);
      copies.add(copy);
    } else {
      mendedHeaders.put(slot, copy);
    }
  }

  @Override
  public void putMended(long slot, byte[] frame) {
    mendedFrames.put(slot, frame);
  }

  @Override
  public void putMendedHeader(long slot, byte[] copy) {
    mendedHeaders.put(slot, copy);
  }

  @Override
  public void truncate(long from, long through) {
    while (!frames.isEmpty() && firstSlot + frames.size() > from) {
      frames.removeLast();
    }
    while (copies.size() > frames.size()) {
      copies.removeLast();
    }
    mendedFrames.tailMap(from, true).clear();
    mendedHeaders.tailMap(from, true).clear();
    if (from <= lastStored && (truncateFrom == 0 || from < truncateFrom)) {
      truncateFrom = from;
    }
  }

  @Override
  public void forgetThrough(long slot) {
    mendedFrames.headMap(slot, true).clear();
    mendedHeaders.headMap(slot, true).clear();
    beginsBehind = Math.max(beginsBehind, slot);
  }

  long truncateFrom() {
    return truncateFrom;
  }

  long beginsBehind() {
    return beginsBehind;
  }

  long firstSlot() {
    return firstSlot;
  }

  Map<LogRecord, byte[]> records() {
    return records;
  }

  int[] frameBytes() {
    return frames.stream().mapToInt(frame -> frame.length).toArray();
  }

  int copyBytes() {
    Check.that(copies.size() == frames.size(), "an entry has no header copy");
    return copies.isEmpty() ? 0 : copies.getFirst().length;
  }

  List<GroupBlock.Mended> mended() {
    List<GroupBlock.Mended> mended = new ArrayList<>();
    mendedFrames.forEach(
        (slot, bytes) -> mended.add(new GroupBlock.Mended(slot, false, bytes.length)));
    mendedHeaders.forEach(
        (slot, bytes) -> mended.add(new GroupBlock.Mended(slot, true, bytes.length)));
    return mended;
  }

  int bodyCrc() {
    CRC32C crc = new CRC32C();
    forEachBody(crc::update);
    return (int) crc.getValue();
  }

  long bodyBytes() {
    long[] bytes = {0};
    forEachBody(body -> bytes[0] += body.length);
    return bytes[0];
  }

  /** Returns the encoded size of the group with the given records. */
  int groupBytes(Map<LogRecord, byte[]> with) {
    int mended = mendedFrames.size() + mendedHeaders.size();
    return GroupBlock.groupBytes(GroupBlock.blockBytes(frames.size(), mended, with), bodyBytes());
  }

  /** Visits the parts of the body in on-disk order. */
  void forEachBody(Consumer<byte[]> visitor) {
    frames.forEach(visitor);
    mendedFrames.values().forEach(visitor);
    mendedHeaders.values().forEach(visitor);
    copies.forEach(visitor);
  }
}
