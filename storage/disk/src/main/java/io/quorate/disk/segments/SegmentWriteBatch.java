// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk.segments;

import io.quorate.core.check.Check;
import io.quorate.disk.files.LogWriteBatch;
import io.quorate.disk.files.MetadataRecord;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * Collects the changes of one write group (an atomic batch of log writes). Changes that a later
 * truncation undoes are dropped, so the result consists of at most one truncation, followed by
 * repaired entries and consecutive new entries.
 */
final class SegmentWriteBatch implements LogWriteBatch {
  private final long lastStored;
  private final EnumMap<MetadataRecord, byte[]> records = new EnumMap<>(MetadataRecord.class);
  private final List<byte[]> frames = new ArrayList<>();
  private final List<byte[]> copies = new ArrayList<>();
  private final TreeMap<Long, byte[]> repairedFrames = new TreeMap<>();
  private final TreeMap<Long, byte[]> repairedHeaders = new TreeMap<>();
  private long firstSlot;
  private long truncateFrom;
  private long baseSlot;

  /** Creates an empty write group for a log whose last slot is {@code lastStored}. */
  SegmentWriteBatch(long lastStored) {
    this.lastStored = lastStored;
  }

  @Override
  public void putRecord(MetadataRecord record, byte[] value) {
    records.put(record, value);
  }

  @Override
  public void putEntry(long slot, byte[] frame) {
    if (frames.isEmpty() || slot != firstSlot + frames.size()) {
      // A gap in the slots means that the log was compacted past its last entry, so the entries
      // collected so far are obsolete.
      Check.that(
          frames.isEmpty() || slot > firstSlot + frames.size(),
          "slot %s was added to the write batch twice",
          slot);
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
      repairedHeaders.put(slot, copy);
    }
  }

  @Override
  public void putRepaired(long slot, byte[] frame) {
    repairedFrames.put(slot, frame);
  }

  @Override
  public void putRepairedHeader(long slot, byte[] copy) {
    repairedHeaders.put(slot, copy);
  }

  @Override
  public void truncate(long from, long through) {
    while (!frames.isEmpty() && firstSlot + frames.size() > from) {
      frames.removeLast();
    }
    while (copies.size() > frames.size()) {
      copies.removeLast();
    }
    repairedFrames.tailMap(from, true).clear();
    repairedHeaders.tailMap(from, true).clear();
    if (from <= lastStored && (truncateFrom == 0 || from < truncateFrom)) {
      truncateFrom = from;
    }
  }

  @Override
  public void compactThrough(long slot) {
    repairedFrames.headMap(slot, true).clear();
    repairedHeaders.headMap(slot, true).clear();
    baseSlot = Math.max(baseSlot, slot);
  }

  long truncateFrom() {
    return truncateFrom;
  }

  long baseSlot() {
    return baseSlot;
  }

  long firstSlot() {
    return firstSlot;
  }

  Map<MetadataRecord, byte[]> records() {
    return records;
  }

  int[] frameBytes() {
    return frames.stream().mapToInt(frame -> frame.length).toArray();
  }

  int copyBytes() {
    Check.that(
        copies.size() == frames.size(),
        "write batch has %s entries but %s header copies",
        frames.size(),
        copies.size());
    return copies.isEmpty() ? 0 : copies.getFirst().length;
  }

  List<WriteGroupHeader.RepairRecord> repairs() {
    List<WriteGroupHeader.RepairRecord> repaired = new ArrayList<>();
    repairedFrames.forEach((slot, bytes) ->
        repaired.add(new WriteGroupHeader.RepairRecord(slot, false, bytes.length)));
    repairedHeaders.forEach(
        (slot, bytes) -> repaired.add(new WriteGroupHeader.RepairRecord(slot, true, bytes.length)));
    return repaired;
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

  /** Returns the encoded size of this write group if it includes the given metadata records. */
  int groupBytes(Map<MetadataRecord, byte[]> metadata) {
    int repaired = repairedFrames.size() + repairedHeaders.size();
    return WriteGroupHeader.groupBytes(
        WriteGroupHeader.blockBytes(frames.size(), repaired, metadata), bodyBytes());
  }

  /**
   * Passes the entries, repaired records and header copies to the visitor, in the order in which
   * they are stored on disk.
   */
  void forEachBody(Consumer<byte[]> visitor) {
    frames.forEach(visitor);
    repairedFrames.values().forEach(visitor);
    repairedHeaders.values().forEach(visitor);
    copies.forEach(visitor);
  }
}
