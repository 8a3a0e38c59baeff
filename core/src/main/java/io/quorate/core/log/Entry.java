// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.log;

import io.quorate.core.check.Check;

/**
 * An entry of the replicated log, which is the unit of consensus. The proposing leader encodes it
 * once, and the same bytes are replicated, stored and applied.
 *
 * <pre>
 * offset  bytes
 *      0      1  format version (1)
 *      1      1  kind
 *      4      4  length of the body
 *      8      8  slot, from 1
 *     16      8  epoch: fencing number of the proposing leader
 *     24      8  index of the first command (of the next command, if there is none)
 *     32      4  number of commands
 *     40      8  consensus time, nanoseconds since 1970
 *     48     16  H(slot − 1)
 *     64     16  hash of the body
 *     80     16  H(slot) = hash of bytes 0..79
 *     96      4  CRC32C of the body
 *    100      4  CRC32C of bytes 0..99
 *    104         body
 * </pre>
 *
 * <p>The frame must not be modified after it is sealed. Every instance has a valid header. Call
 * {@link #verifyBody()} after each read from disk or network, and before applying the entry.
 */
public final class Entry {
  /** The size of the header that precedes the body. */
  public static final int HEADER_BYTES = 104;

  private static final int VERSION = 1;
  private static final int KIND_AT = 1;
  static final int BODY_LENGTH_AT = 4;
  static final int SLOT_AT = 8;
  static final int EPOCH_AT = 16;
  static final int FIRST_INDEX_AT = 24;
  static final int COUNT_AT = 32;
  static final int TIME_AT = 40;
  static final int PARENT_AT = 48;
  private static final int BODY_HASH_AT = 64;
  static final int HASH_AT = 80;
  private static final int BODY_CRC_AT = 96;
  private static final int HEADER_CRC_AT = 100;

  private final byte[] frame;
  private final EntryKind kind;
  private final long slot;
  private final long epoch;

  private Entry(byte[] frame, EntryKind kind, long slot, long epoch) {
    this.frame = frame;
    this.kind = kind;
    this.slot = slot;
    this.epoch = epoch;
  }

  /**
   * Creates an entry by writing its header in front of its body.
   *
   * @param frame {@link #HEADER_BYTES} reserved bytes followed by the body; the entry takes
   *     ownership
   * @param timeNanos the consensus time, which must be at least the parent's {@link
   *     #timeFloorNanos()}
   */
  public static Entry seal(
      byte[] frame,
      EntryKind kind,
      long slot,
      long epoch,
      long firstIndex,
      int count,
      long timeNanos,
      ChainHash parent) {
    Check.that(
        frame.length >= HEADER_BYTES,
        "entry buffer of %s bytes is shorter than the entry header",
        frame.length);
    Check.that(
        slot >= 1 && epoch >= 0,
        "cannot create an entry: invalid slot %s or epoch %s",
        slot,
        epoch);
    Check.that(
        firstIndex >= 1 && count >= 0,
        "cannot create an entry: invalid first index %s or command count %s",
        firstIndex,
        count);
    frame[0] = VERSION;
    frame[KIND_AT] = (byte) kind.number();
    Bytes.putInt(frame, BODY_LENGTH_AT, frame.length - HEADER_BYTES);
    Bytes.putLong(frame, SLOT_AT, slot);
    Bytes.putLong(frame, EPOCH_AT, epoch);
    Bytes.putLong(frame, FIRST_INDEX_AT, firstIndex);
    Bytes.putInt(frame, COUNT_AT, count);
    Bytes.putLong(frame, TIME_AT, timeNanos);
    parent.write(frame, PARENT_AT);
    bodyHash(frame).write(frame, BODY_HASH_AT);
    ChainHash.of(frame, 0, HASH_AT).write(frame, HASH_AT);
    Bytes.putInt(
        frame, BODY_CRC_AT, Checksums.crc32c(frame, HEADER_BYTES, frame.length - HEADER_BYTES));
    Bytes.putInt(frame, HEADER_CRC_AT, Checksums.crc32c(frame, 0, HEADER_CRC_AT));
    return new Entry(frame, kind, slot, epoch);
  }

  /** Creates a control entry, such as a configuration change, which contains no commands. */
  public static Entry control(
      EntryKind kind,
      long slot,
      long epoch,
      long nextIndex,
      long timeNanos,
      ChainHash parent,
      byte[] body) {
    byte[] frame = new byte[HEADER_BYTES + body.length];
    System.arraycopy(body, 0, frame, HEADER_BYTES, body.length);
    return seal(frame, kind, slot, epoch, nextIndex, 0, timeNanos, parent);
  }

  /**
   * Decodes an entry and verifies its header, but not its body.
   *
   * @param frame the encoded entry; the result takes ownership
   * @throws CorruptEntry if the header is damaged or the length does not match
   */
  public static Entry decode(byte[] frame) throws CorruptEntry {
    if (frame.length < HEADER_BYTES) {
      throw new CorruptEntry("entry of " + frame.length + " bytes is shorter than its header");
    }
    EntryKind kind = checkedKind(frame);
    int bodyLength = Bytes.getInt(frame, BODY_LENGTH_AT);
    if (bodyLength != frame.length - HEADER_BYTES) {
      throw new CorruptEntry(
          "entry body has "
              + (frame.length - HEADER_BYTES)
              + " bytes, but its header specifies "
              + bodyLength);
    }
    long slot = Bytes.getLong(frame, SLOT_AT);
    long epoch = Bytes.getLong(frame, EPOCH_AT);
    return new Entry(frame, kind, slot, epoch);
  }

  /** Verifies a header's checksum, format version and kind, and returns the kind. */
  static EntryKind checkedKind(byte[] frame) throws CorruptEntry {
    if (Bytes.getInt(frame, HEADER_CRC_AT) != Checksums.crc32c(frame, 0, HEADER_CRC_AT)) {
      throw new CorruptEntry("checksum mismatch in the entry header");
    }
    if (frame[0] != VERSION) {
      throw new CorruptEntry(
          "entry format " + frame[0] + " is unknown; this release reads format 1");
    }
    EntryKind kind = EntryKind.ofNumber(frame[KIND_AT]);
    if (kind == null) {
      throw new CorruptEntry("entry kind " + frame[KIND_AT] + " is unknown");
    }
    return kind;
  }

  /** Checks the body against the header's checksum. */
  public void verifyBody() throws CorruptEntry {
    int found = Checksums.crc32c(frame, HEADER_BYTES, frame.length - HEADER_BYTES);
    if (Bytes.getInt(frame, BODY_CRC_AT) != found) {
      throw new CorruptEntry("checksum mismatch in the entry body at slot " + slot);
    }
  }

  /** Verifies the cryptographic hashes of the body and the header. */
  public void verifyHashes() throws CorruptEntry {
    if (!bodyHash(frame).equals(ChainHash.read(frame, BODY_HASH_AT))) {
      throw new CorruptEntry("hash mismatch in the entry body at slot " + slot);
    }
    if (!ChainHash.of(frame, 0, HASH_AT).equals(hash())) {
      throw new CorruptEntry("hash mismatch in the entry header at slot " + slot);
    }
  }

  /** Returns the encoded entry, which must not be modified. */
  public byte[] frame() {
    return frame;
  }

  /** Returns the type of this entry. */
  public EntryKind kind() {
    return kind;
  }

  /** Returns the position in the log, starting at 1. */
  public long slot() {
    return slot;
  }

  /**
   * Returns the epoch of the leader that proposed the entry, such as the Raft term or the original
   * VR view.
   */
  public long epoch() {
    return epoch;
  }

  /**
   * Returns the index of the first command, or of the log's next command if this entry has none.
   */
  public long firstIndex() {
    return Bytes.getLong(frame, FIRST_INDEX_AT);
  }

  /** Returns the number of commands. */
  public int count() {
    return Bytes.getInt(frame, COUNT_AT);
  }

  /** Returns the index of the last command in the log up to and including this entry. */
  public long lastIndex() {
    return firstIndex() + count() - 1;
  }

  /** Returns the consensus time of the first command. Each further command adds one nanosecond. */
  public long timeNanos() {
    return Bytes.getLong(frame, TIME_AT);
  }

  /** Returns the minimum consensus time that the next entry may have. */
  public long timeFloorNanos() {
    return timeNanos() + Math.max(1, count());
  }

  /** Returns the chain hash of the previous entry. */
  public ChainHash parentHash() {
    return ChainHash.read(frame, PARENT_AT);
  }

  /** Returns the chain hash, which identifies this entry and all earlier ones. */
  public ChainHash hash() {
    return ChainHash.read(frame, HASH_AT);
  }

  /** Returns the size of the body. */
  public int bodyBytes() {
    return frame.length - HEADER_BYTES;
  }

  /** Returns the size of the encoded entry. */
  public int sizeBytes() {
    return frame.length;
  }

  /** Returns a copy of the body. */
  public byte[] body() {
    byte[] body = new byte[bodyBytes()];
    System.arraycopy(frame, HEADER_BYTES, body, 0, body.length);
    return body;
  }

  @Override
  public String toString() {
    return kind + "(slot " + slot + ", epoch " + epoch + ", " + count() + " commands)";
  }

  private static ChainHash bodyHash(byte[] frame) {
    return ChainHash.of(frame, HEADER_BYTES, frame.length - HEADER_BYTES);
  }
}
