// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import io.quorate.core.log.Bytes;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.CorruptEntry;
import io.quorate.core.log.LogBase;
import java.util.zip.CRC32C;

/** The few records beside the entries, each followed by its own CRC32C, in whatever files. */
final class LogFormat {
  private LogFormat() {}

  /** The state of the log after a group of writes. */
  record Head(long group, long slot, ChainHash hash) {
    static final Head NONE = new Head(0, 0, ChainHash.ROOT);
  }

  static byte[] encode(LogBase base) {
    byte[] record = new byte[32];
    Bytes.putLong(record, 0, base.slot());
    Bytes.putLong(record, 8, base.epoch());
    base.hash().write(record, 16);
    return sealed(record);
  }

  static LogBase decodeBase(byte[] sealed) throws CorruptEntry {
    byte[] record = opened(sealed, "base", 32);
    return new LogBase(
        Bytes.getLong(record, 0), Bytes.getLong(record, 8), ChainHash.read(record, 16));
  }

  static byte[] encode(Head head) {
    byte[] record = new byte[32];
    Bytes.putLong(record, 0, head.group);
    Bytes.putLong(record, 8, head.slot);
    head.hash.write(record, 16);
    return sealed(record);
  }

  static Head decodeHead(byte[] sealed) throws CorruptEntry {
    byte[] record = opened(sealed, "head", 32);
    return new Head(Bytes.getLong(record, 0), Bytes.getLong(record, 8), ChainHash.read(record, 16));
  }

  /** Appends the checksum. */
  static byte[] sealed(byte[] record) {
    byte[] sealed = new byte[record.length + 4];
    System.arraycopy(record, 0, sealed, 0, record.length);
    Bytes.putInt(sealed, record.length, crc(record, record.length));
    return sealed;
  }

  /** Checks the checksum and takes it off. */
  static byte[] opened(byte[] sealed, String name) throws CorruptEntry {
    int length = sealed.length - 4;
    if (length < 0 || Bytes.getInt(sealed, length) != crc(sealed, length)) {
      throw new CorruptEntry("checksum of the record \"" + name + "\" does not match");
    }
    byte[] record = new byte[length];
    System.arraycopy(sealed, 0, record, 0, length);
    return record;
  }

  private static byte[] opened(byte[] sealed, String name, int length) throws CorruptEntry {
    byte[] record = opened(sealed, name);
    if (record.length != length) {
      throw new CorruptEntry(
          "record \"" + name + "\" has " + record.length + " bytes, not " + length);
    }
    return record;
  }

  private static int crc(byte[] bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, length);
    return (int) crc.getValue();
  }
}
