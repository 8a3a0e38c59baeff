// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.core.log.Bytes;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * Decides whether the bytes that a restore left unread are only a trailer, such as a final newline
 * or an end marker. The restored state is written to this stream. If it produces those bytes again,
 * they held no data.
 */
final class TrailerCheck extends OutputStream {
  /** More unread bytes are never a trailer. */
  static final int BYTES_MAX = 1 << 20;

  /** The size of the last block and the checksum with which a compressed stream ends. */
  private static final int COMPRESSED_BYTES_MAX = 16;

  /** The JDK's decompressing and buffering streams read multiples of this size. */
  private static final int BUFFER_BYTES = 512;

  // A ZIP file ends with a record that has the size of its directory. It is little-endian.
  private static final int ZIP_END_BYTES = 22;
  private static final int ZIP_END_SIGNATURE = 0x06054b50;
  private static final int ZIP_DIRECTORY_SIZE_AT = 12;

  /** The size of the checksum and the lengths that follow each file in a ZIP stream. */
  private static final int ZIP_DESCRIPTOR_BYTES = 16;

  private final StateInputStream original;
  private final byte[] unread;

  /** A ring buffer of the latest bytes written. */
  private final byte[] tail;

  /** The checksum of as many bytes as the restore has read. */
  private final CRC32C head = new CRC32C();

  private long written;

  TrailerCheck(StateInputStream original) throws IOException {
    this.original = original;
    this.unread = original.readRest();
    this.tail = new byte[Math.max(unread.length, ZIP_END_BYTES)];
  }

  @Override
  public void write(int value) {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    head.update(bytes, offset, (int) Math.max(0, Math.min(length, original.position() - written)));
    for (int i = Math.max(0, length - tail.length); i < length; i++) {
      tail[(int) ((written + i) % tail.length)] = bytes[offset + i];
    }
    written += length;
  }

  /**
   * Returns true if the restored state lacks nothing.
   *
   * @param sameFormat false if the state was written in a newer format, which may be smaller
   */
  boolean isTrailer(boolean sameFormat) {
    boolean shrank = sameFormat && written < original.position() + unread.length;
    return (!shrank && Arrays.equals(lastBytes(unread.length), unread))
        || isEndOfReorderedCompression()
        || isZipDirectory();
  }

  /** Returns the end of the output, or nothing if the output is shorter. */
  private byte[] lastBytes(int count) {
    byte[] last = new byte[written < count ? 0 : count];
    for (int i = 0; i < last.length; i++) {
      last[i] = tail[(int) ((written - count + i) % tail.length)];
    }
    return last;
  }

  /**
   * A {@code ZipInputStream} stops before the directory. That holds the time of writing, so only
   * its size can be compared.
   */
  private boolean isZipDirectory() {
    byte[] end = lastBytes(ZIP_END_BYTES);
    int framing = COMPRESSED_BYTES_MAX + ZIP_DESCRIPTOR_BYTES + ZIP_END_BYTES;
    return end.length > 0
        && Bytes.getInt(end, 0) == ZIP_END_SIGNATURE
        && unread.length - framing <= Bytes.getInt(end, ZIP_DIRECTORY_SIZE_AT)
        && original.position() > 0;
  }

  /**
   * A compressed stream has another size and checksum if the state is written in another order, so
   * the comparison proves nothing. Its reader leaves that checksum unread whenever the data ends
   * with a full buffer.
   */
  private boolean isEndOfReorderedCompression() {
    return unread.length <= COMPRESSED_BYTES_MAX
        && original.lastReadBytes() > 0
        && original.lastReadBytes() % BUFFER_BYTES == 0
        && written > original.position() / 2
        && head.getValue() != original.checksum();
  }
}
