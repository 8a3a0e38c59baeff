// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.log;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.Objects;

/**
 * Describes a complete snapshot of the state after all entries up to {@code slot}.
 *
 * @param id the name of its files, built from the slot, epoch and a nonce; unique within the group
 * @param slot the last included slot
 * @param epoch the epoch of the entry at {@code slot}
 * @param hash the chain hash up to and including {@code slot}, to which the rest of the log must
 *     link
 * @param lastIndex the index of the last included command
 * @param timeFloorNanos the earliest consensus time of the next entry
 * @param configuration the body of the last included configuration entry, or empty if there is none
 * @param sizeBytes the length of the snapshot stream
 * @param sha256 the 32-byte hash of that stream
 */
public record SnapshotRef(
    String id,
    long slot,
    long epoch,
    ChainHash hash,
    long lastIndex,
    long timeFloorNanos,
    byte[] configuration,
    long sizeBytes,
    byte[] sha256) {

  /** Returns the base of a log that continues from this snapshot. */
  public LogBase base() {
    return new LogBase(slot, epoch, hash);
  }

  /** Returns a copy of this reference with the size and SHA-256 hash of the completed snapshot. */
  public SnapshotRef completed(long sizeBytes, byte[] sha256) {
    return new SnapshotRef(
        id, slot, epoch, hash, lastIndex, timeFloorNanos, configuration, sizeBytes, sha256);
  }

  /** Appends this reference to a message. */
  public ByteWriter writeTo(ByteWriter out) {
    out.putText(id).putLong(slot).putLong(epoch).putHash(hash).putLong(lastIndex);
    return out.putLong(timeFloorNanos).putBytes(configuration).putLong(sizeBytes).putBytes(sha256);
  }

  /** Reads what {@link #writeTo} has written. */
  public static SnapshotRef readFrom(ByteReader<IllegalArgumentException> in) {
    return new SnapshotRef(
        in.getText(),
        in.getLong(),
        in.getLong(),
        in.getHash(),
        in.getLong(),
        in.getLong(),
        in.getBytes(),
        in.getLong(),
        in.getBytes());
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof SnapshotRef that
        && id.equals(that.id)
        && slot == that.slot
        && sizeBytes == that.sizeBytes
        && Arrays.equals(sha256, that.sha256);
  }

  @Override
  public int hashCode() {
    return Objects.hash(id, slot);
  }

  @Override
  public String toString() {
    return "snapshot " + id + " (slot " + slot + ", " + sizeBytes + " bytes)";
  }

  /** Returns an id that sorts by slot and epoch, and ends with a suffix that makes it unique. */
  public static String idOf(long slot, long epoch, String suffix) {
    HexFormat hex = HexFormat.of();
    return hex.toHexDigits(slot) + "-" + hex.toHexDigits(epoch) + "-" + suffix;
  }
}
