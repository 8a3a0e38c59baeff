// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk.segments;

import io.quorate.core.log.Bytes;
import io.quorate.core.log.Checksums;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.disk.files.MetadataRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The metadata block of a write group: the locations of its entries, and metadata records such as
 * the hard state. The block is stored at both ends of the group, so that the group can still be
 * found if one copy is corrupt. A group has this layout:
 *
 * <pre>
 * block      this block, padded to 8 bytes
 * frames     the entries' frames, each with its own checksums
 * repairs    repaired frames, then repaired header copies
 * copies     the entries' header copies, each with its own checksum
 * block      this block again, with a different magic number, aligned to 8 bytes
 * </pre>
 *
 * <p>A block has this layout, in little-endian order:
 *
 * <pre>
 * offset  bytes
 *      0      8  "QRTGRP1h" in the leading block, "QRTGRP1t" in the trailing block
 *      8      4  format
 *     12      4  length of the block with its checksum, without padding
 *     16      8  incarnation of the segment; changes when the file is recycled
 *     24      8  group number; groups are numbered consecutively
 *     32      4  offset of the group in the segment
 *     36      4  length of the group, with both blocks
 *     40      8  first slot to truncate, applied before the other changes; 0 if none
 *     48      8  the log starts after this slot; 0 if unchanged
 *     56      8  slot of the first entry
 *     64      4  number of entries
 *     68      4  length of each header copy
 *     72      4  number of repairs
 *     76      4  number of records
 *     80      4  CRC32C of frames, repairs and copies
 *     84      4  0
 *     88         lengths of the frames, 4 bytes each
 *                repairs: slot (8), 0 for a frame or 1 for a header (4), length (4)
 *                records: number (4), length (4), bytes
 *                CRC32C of the block, 4 bytes
 * </pre>
 *
 * <p>The first group of a segment repeats all records and the start of the log, so earlier segments
 * are not needed to recover them.
 */
final class WriteGroupHeader {
  static final int FORMAT = 1;

  /** The alignment of write groups and their metadata blocks, in bytes. */
  static final int ALIGNMENT = 8;

  /** The smallest unit that the operating system writes. */
  static final int PAGE_BYTES = 4096;

  static final long MAGIC_LEADING = 0x6831_5052_4754_5251L;
  static final long MAGIC_TRAILING = 0x7431_5052_4754_5251L;

  private static final int TABLE_AT = 88;
  private static final int CRC_BYTES = 4;

  /** Describes a repaired entry or header copy that is stored in a write group. */
  record RepairRecord(long slot, boolean header, int bytes) {}

  final long incarnation;
  final long number;
  final int offset;
  final int groupBytes;
  final int blockBytes;
  final long truncateFrom;
  final long baseSlot;
  final long firstSlot;
  final int[] frameBytes;
  final int copyBytes;
  final List<RepairRecord> repaired;
  final Map<MetadataRecord, byte[]> records;
  final int bodyCrc;

  WriteGroupHeader(
      long incarnation,
      long number,
      int offset,
      SegmentWriteBatch group,
      Map<MetadataRecord, byte[]> records) {
    this.incarnation = incarnation;
    this.number = number;
    this.offset = offset;
    this.truncateFrom = group.truncateFrom();
    this.baseSlot = group.baseSlot();
    this.firstSlot = group.firstSlot();
    this.frameBytes = group.frameBytes();
    this.copyBytes = group.copyBytes();
    this.repaired = group.repairs();
    this.records = records;
    this.bodyCrc = group.bodyCrc();
    this.blockBytes = blockBytes(frameBytes.length, repaired.size(), records);
    this.groupBytes = groupBytes(blockBytes, group.bodyBytes());
  }

  private WriteGroupHeader(byte[] block) {
    this.blockBytes = block.length;
    this.incarnation = Bytes.getLong(block, 16);
    this.number = Bytes.getLong(block, 24);
    this.offset = Bytes.getInt(block, 32);
    this.groupBytes = Bytes.getInt(block, 36);
    this.truncateFrom = Bytes.getLong(block, 40);
    this.baseSlot = Bytes.getLong(block, 48);
    this.firstSlot = Bytes.getLong(block, 56);
    this.frameBytes = new int[Bytes.getInt(block, 64)];
    this.copyBytes = Bytes.getInt(block, 68);
    int repairedCount = Bytes.getInt(block, 72);
    int recordCount = Bytes.getInt(block, 76);
    this.bodyCrc = Bytes.getInt(block, 80);
    int at = TABLE_AT;
    for (int i = 0; i < frameBytes.length; i++, at += 4) {
      frameBytes[i] = Bytes.getInt(block, at);
    }
    this.repaired = new ArrayList<>();
    for (int i = 0; i < repairedCount; i++, at += 16) {
      boolean header = Bytes.getInt(block, at + 8) == 1;
      repaired.add(
          new RepairRecord(Bytes.getLong(block, at), header, Bytes.getInt(block, at + 12)));
    }
    this.records = new EnumMap<>(MetadataRecord.class);
    for (int i = 0; i < recordCount; i++) {
      @Nullable MetadataRecord record = MetadataRecord.ofNumber(Bytes.getInt(block, at));
      byte[] value = new byte[Bytes.getInt(block, at + 4)];
      System.arraycopy(block, at + 8, value, 0, value.length);
      at += 8 + value.length;
      if (record != null) {
        records.put(record, value);
      }
    }
  }

  /** Returns the size of a metadata block with the given contents. */
  static int blockBytes(int entries, int repaired, Map<MetadataRecord, byte[]> records) {
    long bytes = TABLE_AT + 4L * entries + 16L * repaired + CRC_BYTES;
    for (byte[] value : records.values()) {
      bytes += 8 + value.length;
    }
    return Math.toIntExact(bytes);
  }

  /** Returns the size of a write group with the given block and body sizes. */
  static int groupBytes(int blockBytes, long bodyBytes) {
    return Math.toIntExact(2L * align(blockBytes) + align(bodyBytes));
  }

  /**
   * Returns the offset at which to write a write group, given that the previous one ends at {@code
   * position}. The offset is rounded up to a page boundary if the group then spans fewer pages,
   * because a sync writes every dirty page in full.
   */
  static long startOffset(long position, int groupBytes) {
    long pages = (position % PAGE_BYTES + groupBytes + PAGE_BYTES - 1) / PAGE_BYTES;
    long fewest = ((long) groupBytes + PAGE_BYTES - 1) / PAGE_BYTES;
    return pages > fewest ? nextPage(position) : position;
  }

  /** Rounds a position up to a page boundary. */
  static long nextPage(long position) {
    return (position + PAGE_BYTES - 1) / PAGE_BYTES * PAGE_BYTES;
  }

  static long align(long bytes) {
    return (bytes + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT;
  }

  /**
   * Encodes this metadata block for the start or the end of its write group. Both copies carry the
   * same metadata.
   */
  byte[] encode(boolean leading) {
    byte[] block = new byte[blockBytes];
    Bytes.putLong(block, 0, leading ? MAGIC_LEADING : MAGIC_TRAILING);
    Bytes.putInt(block, 8, FORMAT);
    Bytes.putInt(block, 12, blockBytes);
    Bytes.putLong(block, 16, incarnation);
    Bytes.putLong(block, 24, number);
    Bytes.putInt(block, 32, offset);
    Bytes.putInt(block, 36, groupBytes);
    Bytes.putLong(block, 40, truncateFrom);
    Bytes.putLong(block, 48, baseSlot);
    Bytes.putLong(block, 56, firstSlot);
    Bytes.putInt(block, 64, frameBytes.length);
    Bytes.putInt(block, 68, copyBytes);
    Bytes.putInt(block, 72, repaired.size());
    Bytes.putInt(block, 76, records.size());
    Bytes.putInt(block, 80, bodyCrc);
    int at = TABLE_AT;
    for (int bytes : frameBytes) {
      Bytes.putInt(block, at, bytes);
      at += 4;
    }
    for (RepairRecord each : repaired) {
      Bytes.putLong(block, at, each.slot);
      Bytes.putInt(block, at + 8, each.header ? 1 : 0);
      Bytes.putInt(block, at + 12, each.bytes);
      at += 16;
    }
    for (Map.Entry<MetadataRecord, byte[]> record : records.entrySet()) {
      byte[] value = record.getValue();
      Bytes.putInt(block, at, record.getKey().number());
      Bytes.putInt(block, at + 4, value.length);
      System.arraycopy(value, 0, block, at + 8, value.length);
      at += 8 + value.length;
    }
    Bytes.putInt(block, at, Checksums.crc32c(block, 0, at));
    return block;
  }

  /**
   * Reads the metadata block at the given position. Returns null if it is corrupt, is left over
   * from before the file was recycled, or records a different position.
   */
  static @Nullable WriteGroupHeader readAt(
      BufferedSegmentReader reader, long position, long incarnation) throws IOException {
    long size = reader.size();
    if (position + TABLE_AT + CRC_BYTES > size) {
      return null;
    }
    long magic = reader.getLong(position);
    if ((magic != MAGIC_LEADING && magic != MAGIC_TRAILING)
        || reader.getLong(position + 16) != incarnation) {
      return null;
    }
    int length = reader.getInt(position + 12);
    if (length < TABLE_AT + CRC_BYTES || position + length > size) {
      return null;
    }
    byte[] bytes = reader.readBytes(position, length);
    int end = length - CRC_BYTES;
    if (Bytes.getInt(bytes, end) != Checksums.crc32c(bytes, 0, end)) {
      return null;
    }
    if (Bytes.getInt(bytes, 8) != FORMAT) {
      throw new StorageFault(
          ("%s has segment format %s, but this release reads format %s; use the "
                  + "release that wrote it")
              .formatted(reader.path(), Bytes.getInt(bytes, 8), FORMAT));
    }
    WriteGroupHeader block = new WriteGroupHeader(bytes);
    long belongs = magic == MAGIC_LEADING ? block.offset : block.trailerOffset();
    return belongs == position && block.end() <= size ? block : null;
  }

  /** Returns the offset of the write group's body in the segment. */
  long bodyOffset() {
    return offset + align(blockBytes);
  }

  long bodyBytes() {
    long bytes = (long) copyBytes * frameBytes.length;
    for (int each : frameBytes) {
      bytes += each;
    }
    for (RepairRecord each : repaired) {
      bytes += each.bytes;
    }
    return bytes;
  }

  /** Returns the offset of the metadata block at the end of the write group. */
  long trailerOffset() {
    return end() - align(blockBytes);
  }

  /** Returns the offset just past this write group. */
  long end() {
    return (long) offset + groupBytes;
  }
}
