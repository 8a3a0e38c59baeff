// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.rocksdb;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/**
 * The snapshot format of a state. It is independent of RocksDB's file formats.
 *
 * <pre>
 *  8  "QSTATE01"
 * 32  digest of the sequence of changes
 *     entries, ascending by key: 4 bytes length of the key, 4 of the value, key, value
 *  4  0: the end
 * </pre>
 */
final class StateSnapshotFormat {
  private static final long MAGIC = 0x5153544154453031L;
  private static final int DIGEST_BYTES = 32;
  private static final int BUFFER_BYTES = 1 << 16;

  private StateSnapshotFormat() {}

  /**
   * Iterates over all entries of a state, possibly including the empty key that {@link RocksState}
   * uses internally.
   */
  interface EntrySource {
    void visit(RocksState.Visitor visitor);
  }

  static void write(OutputStream out, byte[] digest, EntrySource entries) throws IOException {
    out.write(ByteBuffer.allocate(Long.BYTES).putLong(MAGIC).array());
    out.write(digest);
    ByteBuffer lengths = ByteBuffer.allocate(2 * Integer.BYTES);
    try {
      entries.visit((key, value) -> {
        if (key.length > 0) {
          lengths.clear().putInt(key.length).putInt(value.length);
          try {
            out.write(lengths.array());
            out.write(key);
            out.write(value);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        }
        return true;
      });
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    out.write(new byte[Integer.BYTES]);
  }

  /** Parses a snapshot. The underlying stream verifies the checksums. */
  static final class Reader {
    private final DataInputStream in;
    private final byte[] digest;
    private byte[] key = {};
    private byte[] value = {};

    Reader(InputStream from) throws IOException {
      in = new DataInputStream(new BufferedInputStream(from, BUFFER_BYTES));
      if (in.readLong() != MAGIC) {
        throw new IOException(
            "the snapshot was not written by a RocksState; restore it with the state "
                + "machine that wrote it, or increase version() and read the old format in "
                + "restore()");
      }
      digest = readExactly(DIGEST_BYTES);
    }

    byte[] digest() {
      return digest;
    }

    /** Advances to the next entry. Returns false at the end. */
    boolean next() throws IOException {
      int keyBytes = in.readInt();
      if (keyBytes == 0) {
        return false;
      }
      int valueBytes = in.readInt();
      key = readExactly(keyBytes);
      value = readExactly(valueBytes);
      return true;
    }

    /** Skips the entries, which shows the replica that they are not left unread by mistake. */
    void skipRest() throws IOException {
      while (in.available() > 0 && in.skip(Integer.MAX_VALUE) > 0) {
        // A single call may skip only the buffered bytes.
      }
    }

    byte[] key() {
      return key;
    }

    byte[] value() {
      return value;
    }

    private byte[] readExactly(int length) throws IOException {
      byte[] bytes = in.readNBytes(Math.max(0, length));
      if (bytes.length != length) {
        throw new EOFException("the snapshot is truncated");
      }
      return bytes;
    }
  }
}
