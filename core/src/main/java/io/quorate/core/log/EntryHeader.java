// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.log;

/**
 * The header of an {@link Entry}. A log store keeps a separate copy of each header, so that it can
 * identify a damaged entry. Every instance has a verified checksum and cryptographic hash.
 */
public final class EntryHeader {
  private final byte[] bytes;
  private final EntryKind kind;

  private EntryHeader(byte[] bytes, EntryKind kind) {
    this.bytes = bytes;
    this.kind = kind;
  }

  /** Returns a copy of an entry's header bytes. */
  public static byte[] copyOf(Entry entry) {
    byte[] copy = new byte[Entry.HEADER_BYTES];
    System.arraycopy(entry.frame(), 0, copy, 0, copy.length);
    return copy;
  }

  /**
   * Decodes and verifies a stored header.
   *
   * @param bytes exactly {@link Entry#HEADER_BYTES} bytes; the header takes ownership
   * @throws CorruptEntry if the header is damaged
   */
  public static EntryHeader decode(byte[] bytes) throws CorruptEntry {
    if (bytes.length != Entry.HEADER_BYTES) {
      throw new CorruptEntry(
          "the stored copy of an entry header has an invalid length: " + bytes.length + " bytes");
    }
    EntryKind kind = Entry.checkedKind(bytes);
    if (!ChainHash.of(bytes, 0, Entry.HASH_AT).equals(ChainHash.read(bytes, Entry.HASH_AT))) {
      throw new CorruptEntry("hash mismatch in the stored copy of an entry header");
    }
    return new EntryHeader(bytes, kind);
  }

  /** Returns the position in the log, starting at 1. */
  public long slot() {
    return Bytes.getLong(bytes, Entry.SLOT_AT);
  }

  /** Returns the epoch of the leader that proposed the entry. */
  public long epoch() {
    return Bytes.getLong(bytes, Entry.EPOCH_AT);
  }

  /** Returns the index of the next entry's first command. */
  public long nextIndex() {
    return Bytes.getLong(bytes, Entry.FIRST_INDEX_AT) + count();
  }

  /** Returns the minimum consensus time that the next entry may have. */
  public long timeFloorNanos() {
    return Bytes.getLong(bytes, Entry.TIME_AT) + Math.max(1, count());
  }

  /** Returns the chain hash of the previous entry. */
  public ChainHash parentHash() {
    return ChainHash.read(bytes, Entry.PARENT_AT);
  }

  /** Returns the chain hash, which identifies the entry and all earlier ones. */
  public ChainHash hash() {
    return ChainHash.read(bytes, Entry.HASH_AT);
  }

  /** Returns the size of the encoded entry. */
  public int sizeBytes() {
    return Entry.HEADER_BYTES + Bytes.getInt(bytes, Entry.BODY_LENGTH_AT);
  }

  /** Returns a {@code FaultySlot} that identifies this entry, for use when its body is damaged. */
  public FaultySlot asFaulty() {
    return new FaultySlot(slot(), epoch(), hash(), kind == EntryKind.CONFIGURATION);
  }

  @Override
  public String toString() {
    return "header(slot " + slot() + ", epoch " + epoch() + ")";
  }

  private int count() {
    return Bytes.getInt(bytes, Entry.COUNT_AT);
  }
}
