// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.log;

import io.quorate.core.check.Check;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The concatenated command records of one entry. Commands are encoded once at admission, and are
 * not decoded until they are applied.
 *
 * <pre>
 * offset  bytes  of each record
 *      0      1  kind
 *      1      1  1: the leader checked that the state machine can decode the payload. Earlier
 *                releases write 0 and ignore it
 *      2      1  the definition of RocksState.digest(); see core.apply.RocksDigest. Earlier
 *                releases write 0 and ignore it
 *      3      1  1: the command is atomic; see {@link Cursor#isAtomic}. Earlier releases write 0
 *      4      4  length of the payload
 *      8      8  session, 0 if none
 *     16      8  sequence number within the session, from 1; 0 if none
 *     24      8  acknowledged below: results of lower sequence numbers are no longer needed
 *     32         payload
 * </pre>
 *
 * <p>Slabs are heap arrays. Pooled buffers would need reference counts in every queue and cache,
 * and gRPC and RocksDB copy the bytes anyway.
 */
public final class Slab {
  /** The size of the header that precedes each payload. */
  public static final int RECORD_HEADER_BYTES = 32;

  private static final int VALIDATED_AT = 1;
  private static final int ROCKS_DIGEST_AT = 2;
  private static final int ATOMIC_AT = 3;

  private Slab() {}

  /**
   * Encodes commands into a buffer, leaving space for the entry header at the start. Not
   * thread-safe.
   */
  public static final class Writer {
    private byte[] bytes;
    private int length = Entry.HEADER_BYTES;
    private int count;
    private byte rocksDigest;

    /** Creates a writer with an initial capacity of {@code expectedBytes}. */
    public Writer(int expectedBytes) {
      bytes = new byte[Entry.HEADER_BYTES + expectedBytes];
    }

    /** Sets the definition of {@code RocksState.digest()} for the following records. */
    public void setRocksDigest(int number) {
      rocksDigest = (byte) number;
    }

    /** Appends one record; copies the payload. */
    public void append(
        CommandKind kind,
        long session,
        long sequence,
        long acknowledgedBelow,
        byte[] payload,
        int offset,
        int payloadBytes) {
      int needed = length + RECORD_HEADER_BYTES + payloadBytes;
      ensureCapacity(needed);
      bytes[length] = (byte) kind.number();
      bytes[length + VALIDATED_AT] = (byte) (kind.isUserCommand() ? 1 : 0);
      bytes[length + ROCKS_DIGEST_AT] = rocksDigest;
      bytes[length + ATOMIC_AT] = 1;
      Bytes.putInt(bytes, length + 4, payloadBytes);
      Bytes.putLong(bytes, length + 8, session);
      Bytes.putLong(bytes, length + 16, sequence);
      Bytes.putLong(bytes, length + 24, acknowledgedBelow);
      System.arraycopy(payload, offset, bytes, length + RECORD_HEADER_BYTES, payloadBytes);
      length = needed;
      count++;
    }

    /** Appends a stored record unchanged, so that it keeps the rules under which it was logged. */
    public void copy(Cursor record) {
      int size = record.next - record.at;
      ensureCapacity(length + size);
      System.arraycopy(record.bytes, record.at, bytes, length, size);
      length += size;
      count++;
    }

    private void ensureCapacity(int needed) {
      if (needed > bytes.length) {
        bytes = Arrays.copyOf(bytes, Math.max(needed, bytes.length * 2));
      }
    }

    /** Returns the number of records. */
    public int count() {
      return count;
    }

    /** Returns the total size of the records. */
    public int sizeBytes() {
      return length - Entry.HEADER_BYTES;
    }

    /**
     * Returns the encoded commands, preceded by space for the entry header. The writer must not be
     * used afterwards.
     */
    public byte[] frame() {
      return length == bytes.length ? bytes : Arrays.copyOf(bytes, length);
    }
  }

  /** Iterates over the records of an entry without allocating. */
  public static final class Cursor {
    private byte[] bytes = {};
    private int next;
    private int at;

    /**
     * Positions the cursor before the first command of an entry. The entry's checksum must already
     * have been verified.
     */
    public Cursor reset(Entry entry) {
      Check.that(
          entry.kind() == EntryKind.COMMANDS,
          "entry at slot %s is not a command batch",
          entry.slot());
      bytes = entry.frame();
      next = Entry.HEADER_BYTES;
      return this;
    }

    /** Moves to the next record, or returns false if there is none. */
    public boolean advance() {
      if (next == bytes.length) {
        return false;
      }
      at = next;
      Check.that(
          at + RECORD_HEADER_BYTES <= bytes.length,
          "command header extends beyond the end of the entry");
      int remaining = bytes.length - at - RECORD_HEADER_BYTES;
      int length = payloadBytes();
      // Compare with the remaining bytes, because offset + length could overflow.
      Check.that(
          length >= 0 && length <= remaining,
          "command of %s bytes extends beyond the end of the entry",
          length);
      next = at + RECORD_HEADER_BYTES + length;
      return true;
    }

    /** Returns the type of the record. */
    public CommandKind kind() {
      return CommandKind.ofNumber(bytes[at]);
    }

    /** Returns true if the leader that logged this command could decode it. */
    public boolean wasValidated() {
      return bytes[at + VALIDATED_AT] == 1;
    }

    /**
     * Returns true if an exception discards the command's timers, effects, events and {@code
     * RocksState} writes. The commands of releases up to b337d15d9 keep them.
     */
    public boolean isAtomic() {
      return bytes[at + ATOMIC_AT] == 1;
    }

    /** Returns the recorded definition of {@code RocksState.digest()}, or 0 if there is none. */
    public int rocksDigest() {
      return bytes[at + ROCKS_DIGEST_AT];
    }

    /** Returns the session id, or 0 if there is none. */
    public long session() {
      return Bytes.getLong(bytes, at + 8);
    }

    /** Returns the sequence number within the session, or 0 if there is none. */
    public long sequence() {
      return Bytes.getLong(bytes, at + 16);
    }

    /** Returns the sequence number below which the client no longer needs results. */
    public long acknowledgedBelow() {
      return Bytes.getLong(bytes, at + 24);
    }

    /** Returns the size of the payload. */
    public int payloadBytes() {
      return Bytes.getInt(bytes, at + 4);
    }

    /** Returns a copy of the payload. */
    public byte[] payload() {
      int from = at + RECORD_HEADER_BYTES;
      return Arrays.copyOfRange(bytes, from, from + payloadBytes());
    }
  }

  /** Returns the payloads of an entry's commands of one kind. */
  public static List<byte[]> payloads(Entry entry, CommandKind kind) {
    List<byte[]> found = new ArrayList<>();
    if (entry.kind() == EntryKind.COMMANDS) {
      for (Cursor cursor = new Cursor().reset(entry); cursor.advance(); ) {
        if (cursor.kind() == kind) {
          found.add(cursor.payload());
        }
      }
    }
    return found;
  }
}
