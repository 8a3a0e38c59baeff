// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.rocksdb;

import io.quorate.core.log.Bytes;
import io.quorate.core.log.Checksums;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Scans RocksDB's write-ahead logs to determine how much data must have been synced.
 *
 * <p>A write group is written only after its predecessor was synced. A valid start of a record
 * therefore proves that all earlier records were synced, including those that RocksDB can no longer
 * read and silently drops. This detects corruption in the middle of the log even if a power loss
 * rolled back the sync marker. A torn tail is not flagged, because no record starts after it.
 *
 * <p>Only a small part of the format is parsed. A file consists of 32 KiB blocks of fragments. Each
 * fragment has a masked CRC32C, a length, a type and, in recycled files, a log number that
 * identifies stale data. A batch starts with its sequence number. Data in an unknown layout is
 * ignored, so it cannot cause a false report of corruption.
 */
final class WalScanner {
  private static final int BLOCK_BYTES = 32 * 1024;
  private static final int HEADER_BYTES = 7;
  private static final int RECYCLABLE_HEADER_BYTES = 11;
  private static final int FULL = 1;
  private static final int FIRST = 2;
  private static final int RECYCLABLE_FULL = 5;
  private static final int RECYCLABLE_FIRST = 6;
  private static final int RECYCLABLE_LAST = 8;
  private static final int BATCH_HEADER_BYTES = 12;
  private static final int CRC_MASK = 0xa282ead8;

  private final long logNumber;
  private final byte[] block = new byte[BLOCK_BYTES];
  private long lastBatchSequence;

  private WalScanner(long logNumber) {
    this.logNumber = logNumber;
  }

  /**
   * Returns the highest starting sequence number of any batch in the logs of a closed database, or
   * 0 if there is none. All lower sequence numbers were synced.
   */
  static long lastBatchSequence(Path database) throws IOException {
    if (!Files.isDirectory(database)) {
      return 0;
    }
    long last = 0;
    List<Path> logs;
    try (Stream<Path> files = Files.list(database)) {
      logs = files.filter(file -> numberOf(file) >= 0).toList();
    }
    for (Path log : logs) {
      WalScanner evidence = new WalScanner(numberOf(log));
      evidence.scan(log);
      last = Math.max(last, evidence.lastBatchSequence);
    }
    return last;
  }

  private static long numberOf(Path file) {
    String name = String.valueOf(file.getFileName());
    if (!name.matches("[0-9]{1,18}\\.log")) {
      return -1;
    }
    return Long.parseLong(name.substring(0, name.length() - ".log".length()));
  }

  private void scan(Path log) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "r")) {
      int filled;
      while ((filled = fill(file)) > 0) {
        scanBlock(filled);
      }
    }
  }

  private int fill(RandomAccessFile file) throws IOException {
    int filled = 0;
    int read;
    while (filled < BLOCK_BYTES && (read = file.read(block, filled, BLOCK_BYTES - filled)) > 0) {
      filled += read;
    }
    return filled;
  }

  /**
   * Scans the record fragments in one block of the write-ahead log. The scan continues after a
   * corrupt fragment, because its length field may still be correct.
   */
  private void scanBlock(int filled) {
    int at = 0;
    while (at + HEADER_BYTES <= filled) {
      int length = (block[at + 4] & 0xff) | (block[at + 5] & 0xff) << 8;
      int type = block[at + 6];
      boolean recyclable = type >= RECYCLABLE_FULL && type <= RECYCLABLE_LAST;
      int header = recyclable ? RECYCLABLE_HEADER_BYTES : HEADER_BYTES;
      if (type == 0 || at + header + length > filled) {
        return;
      }
      if (isValid(at, header, length, recyclable) && startsRecord(type)) {
        recordBatchSequence(at + header, length);
      }
      at += header + length;
    }
  }

  private static boolean startsRecord(int type) {
    return type == FULL || type == FIRST || type == RECYCLABLE_FULL || type == RECYCLABLE_FIRST;
  }

  private void recordBatchSequence(int at, int length) {
    if (length >= BATCH_HEADER_BYTES) {
      lastBatchSequence = Math.max(lastBatchSequence, Bytes.getLong(block, at));
    }
  }

  private boolean isValid(int at, int header, int length, boolean recyclable) {
    if (recyclable && Bytes.getInt(block, at + HEADER_BYTES) != (int) logNumber) {
      return false;
    }
    int value = Checksums.crc32c(block, at + 6, header - 6 + length);
    return Bytes.getInt(block, at) == (value >>> 15 | value << 17) + CRC_MASK;
  }
}
