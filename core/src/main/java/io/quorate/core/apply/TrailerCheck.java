// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import java.io.IOException;
import java.io.OutputStream;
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
    this.tail = new byte[unread.length];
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
    return (!shrank && endsWithUnreadBytes()) || isEndOfReorderedCompression();
  }

  private boolean endsWithUnreadBytes() {
    for (int i = 0; i < unread.length; i++) {
      if (tail[(int) ((written + i) % tail.length)] != unread[i]) {
        return false;
      }
    }
    return written >= unread.length;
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
