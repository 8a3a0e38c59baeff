// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import io.quorate.core.log.ByteWriter;
import io.quorate.core.log.Bytes;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Checksums;
import io.quorate.core.log.CorruptEntry;
import io.quorate.core.log.LogBase;
import java.util.Arrays;

/** Encodes the log's metadata records for all engines. Each record ends with its own CRC32C. */
final class LogMetadataCodec {
  private LogMetadataCodec() {}

  /**
   * The head record, which holds the number of the last write group and the log's last slot and
   * chain hash after that group.
   */
  record Head(long group, long slot, ChainHash hash) {
    static final Head NONE = new Head(0, 0, ChainHash.ROOT);
  }

  static byte[] encode(LogBase base) {
    return encode(base.slot(), base.epoch(), base.hash());
  }

  static LogBase decodeBase(byte[] checksummed) throws CorruptEntry {
    byte[] record = verifyChecksum(checksummed, "base", 32);
    return new LogBase(
        Bytes.getLong(record, 0), Bytes.getLong(record, 8), ChainHash.read(record, 16));
  }

  static byte[] encode(Head head) {
    return encode(head.group, head.slot, head.hash);
  }

  private static byte[] encode(long first, long second, ChainHash hash) {
    return new ByteWriter(36).putLong(first).putLong(second).putHash(hash).putCrc32c().toBytes();
  }

  static Head decodeHead(byte[] checksummed) throws CorruptEntry {
    byte[] record = verifyChecksum(checksummed, "head", 32);
    return new Head(Bytes.getLong(record, 0), Bytes.getLong(record, 8), ChainHash.read(record, 16));
  }

  /** Returns a copy of the record with its CRC32C appended. */
  static byte[] withChecksum(byte[] record) {
    return new ByteWriter(record.length + 4).putRaw(record).putCrc32c().toBytes();
  }

  /** Verifies and strips the checksum. */
  static byte[] verifyChecksum(byte[] checksummed, String name) throws CorruptEntry {
    if (!Checksums.endsWithCrc32c(checksummed)) {
      throw new CorruptEntry("checksum mismatch in metadata record \"" + name + "\"");
    }
    return Arrays.copyOf(checksummed, checksummed.length - 4);
  }

  private static byte[] verifyChecksum(byte[] checksummed, String name, int length)
      throws CorruptEntry {
    byte[] record = verifyChecksum(checksummed, name);
    if (record.length != length) {
      throw new CorruptEntry(
          "metadata record \"" + name + "\" has " + record.length + " bytes, expected " + length);
    }
    return record;
  }
}
