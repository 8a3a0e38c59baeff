// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk.segments;

import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.disk.files.ErrorHints;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Scans all segments in order, rebuilds the index and determines where the log ends.
 *
 * <p>A write group is written only after its predecessor was synced, so finding any part of a group
 * proves that all earlier groups were synced. Bad data in an earlier group is corruption rather
 * than a torn write, and log verification handles it using the header copies. Only the last group
 * can be torn. It is kept if it is intact or the marker records it as synced. Otherwise it is
 * treated as never acknowledged.
 *
 * <p>If both metadata blocks of a group are unreadable and later groups follow in the same segment,
 * the group's contents are unknown, which is a storage fault. However, if another segment follows,
 * recovery continues with that segment, since each segment begins with all metadata records. Log
 * verification then detects any missing entry.
 */
final class SegmentRecovery {
  private static final int CRC_STEP_BYTES = 128 << 10;

  private final SegmentIndex index;
  private final long markerSequence;
  private long number;
  private long highestSeen;
  private long lostAfter = -1;
  private @Nullable Segment lostIn;
  private @Nullable WriteGroupHeader last;
  private @Nullable Segment active;
  private long tornDataEnd;
  private long lastBegin;
  private long end;

  private SegmentRecovery(SegmentIndex index, long markerSequence) {
    this.index = index;
    this.markerSequence = markerSequence;
  }

  /**
   * Populates an index from the segments.
   *
   * @param markerSequence the number of the last group known to be synced, or 0 if none
   */
  static SegmentRecovery recover(List<Segment> segments, SegmentIndex index, long markerSequence)
      throws IOException {
    SegmentRecovery scan = new SegmentRecovery(index, markerSequence);
    for (Segment segment : segments) {
      index.add(segment);
      scan.scan(segment);
    }
    scan.recoverLastGroup();
    return scan;
  }

  private void scan(Segment segment) throws IOException {
    BufferedSegmentReader reader = new BufferedSegmentReader(segment);
    long position = 0;
    while (position < segment.size()) {
      @Nullable WriteGroupHeader block =
          WriteGroupHeader.readAt(reader, position, segment.incarnation());
      if (block == null || block.offset != position || !follows(block)) {
        block = findOnNextPage(reader, segment, position);
      }
      if (block == null) {
        block = search(reader, segment, position);
      }
      if (block == null) {
        return;
      }
      accept(block, segment);
      position = block.end();
    }
  }

  /** Returns the next write group if it starts at the next page boundary, or null otherwise. */
  private @Nullable WriteGroupHeader findOnNextPage(
      BufferedSegmentReader reader, Segment segment, long position) throws IOException {
    long page = WriteGroupHeader.nextPage(position);
    @Nullable WriteGroupHeader block = WriteGroupHeader.readAt(reader, page, segment.incarnation());
    boolean next =
        block != null && last != null && block.offset == page && block.number == last.number + 1;
    return next ? block : null;
  }

  private boolean follows(WriteGroupHeader block) {
    return last == null || block.number > last.number;
  }

  /**
   * Searches forward from {@code from} for the leading or trailing metadata block of a later write
   * group. Returns null if there is none.
   */
  private @Nullable WriteGroupHeader search(
      BufferedSegmentReader reader, Segment segment, long from) throws IOException {
    for (long at = from; at < segment.size(); at += WriteGroupHeader.ALIGNMENT) {
      @Nullable WriteGroupHeader block = WriteGroupHeader.readAt(reader, at, segment.incarnation());
      if (block != null && block.offset >= from && follows(block)) {
        return block;
      }
      if (block != null && segment == active) {
        tornDataEnd = Math.max(tornDataEnd, block.end());
      }
    }
    return null;
  }

  private void accept(WriteGroupHeader block, Segment segment) {
    applyPending();
    boolean continues = last == null ? block.offset == 0 : block.number == last.number + 1;
    if (!continues) {
      lostAfter = lostAfter < 0 ? number : lostAfter;
      lostIn = segment;
    }
    if (lostAfter >= 0 && block.offset == 0) {
      index.clear();
      lostAfter = -1;
    }
    last = block;
    active = segment;
    tornDataEnd = 0;
    highestSeen = block.number;
  }

  /**
   * Adds the last scanned write group to the index. Call this only once the group is known to have
   * been written completely.
   */
  private void applyPending() {
    WriteGroupHeader group = last;
    Segment segment = active;
    if (group != null && segment != null) {
      index.apply(group, segment);
      number = group.number;
    }
  }

  private void recoverLastGroup() throws IOException {
    WriteGroupHeader group = last;
    Segment segment = active;
    if (group == null || segment == null) {
      return;
    }
    lastBegin = group.offset;
    if (group.number <= markerSequence || isIntact(group, segment)) {
      applyPending();
      end = group.end();
    } else {
      tornDataEnd = Math.max(tornDataEnd, group.end());
      end = group.offset;
    }
  }

  private static boolean isIntact(WriteGroupHeader group, Segment segment) throws IOException {
    BufferedSegmentReader reader = new BufferedSegmentReader(segment);
    @Nullable WriteGroupHeader before =
        WriteGroupHeader.readAt(reader, group.offset, segment.incarnation());
    @Nullable WriteGroupHeader behind =
        WriteGroupHeader.readAt(reader, group.trailerOffset(), segment.incarnation());
    if (before == null || behind == null) {
      return false;
    }
    CRC32C crc = new CRC32C();
    long at = group.bodyOffset();
    long left = group.bodyBytes();
    while (left > 0) {
      byte[] piece = reader.readBytes(at, (int) Math.min(left, CRC_STEP_BYTES));
      crc.update(piece);
      at += piece.length;
      left -= piece.length;
    }
    return (int) crc.getValue() == group.bodyCrc;
  }

  /**
   * Returns the number of the last recovered write group. If a group is missing from the middle of
   * the log, returns the number of the group just before it.
   */
  long lastGroupNumber() {
    return lostAfter >= 0 ? lostAfter : number;
  }

  /**
   * Returns the number of the last write group that is known to have been synced, based on the
   * contents of the segments.
   */
  long lastSyncedGroupNumber() {
    return Math.max(highestSeen - 1, lastGroupNumber());
  }

  /** Returns the segment in which the log ends, or null if there is none. */
  @Nullable Segment active() {
    return active;
  }

  /** Returns the offset at which writing resumes. */
  long end() {
    return end;
  }

  /** Throws if a write group is missing from the middle of the log. */
  void failIfGap(Path path) {
    if (lostAfter >= 0) {
      throw new StorageFault(
          ("the log in %s is damaged in %s: data after write group %s is lost, although the log was"
                  + " synced up to write group %s; %s")
              .formatted(path, lostIn, lostAfter, highestSeen - 1, ErrorHints.REPLACE));
    }
  }

  /**
   * Makes the recovered log durable. First zeroes the remains of a torn group, so that they cannot
   * be mistaken for part of a group written there later.
   *
   * <p>Recovered data may exist only in the page cache: a killed process leaves dirty pages, and a
   * failed sync leaves unwritten pages marked clean. The last group is therefore rewritten. Earlier
   * groups were synced before it was started, unless syncing was disabled.
   */
  void makeDurable(List<Segment> segments, boolean sync) throws IOException {
    Segment segment = active;
    if (segment == null) {
      return;
    }
    if (tornDataEnd > end) {
      segment.write(ByteBuffer.allocate(Math.toIntExact(tornDataEnd - end)), end);
    }
    if (sync) {
      segment.rewrite(lastBegin, end);
      for (Segment each : segments) {
        each.force();
      }
    }
  }
}
