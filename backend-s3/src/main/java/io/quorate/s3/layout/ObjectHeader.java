// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.layout;

import io.quorate.core.check.Check;
import io.quorate.core.log.ByteReader;
import io.quorate.core.log.ByteWriter;
import io.quorate.core.log.Bytes;
import io.quorate.core.log.Checksums;
import java.util.Arrays;
import java.util.Locale;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The header of every object, which records its kind, writer and position.
 *
 * <pre>
 * offset  bytes
 *      0      4  "Qs3o"
 *      4      1  format version: 2 for the root, otherwise 1
 *      5      1  kind
 *      6      1  of an entry: its commit distance, or zero if unknown; otherwise zero
 *      7      1  zero
 *      8     16  group
 *     24      8  epoch
 *     32      8  slot; of the root: its version
 *     40     16  run ID of the writer
 *     56      4  part of a snapshot, from 0; otherwise zero
 *     60      4  length of the body
 *     64      4  CRC32C of the body
 *     68      4  CRC32C of bytes 0..67
 *     72         body
 * </pre>
 *
 * @param group the random ID generated when the group was created
 * @param writer the run ID of the replica that wrote the object
 */
public record ObjectHeader(
    ObjectType kind, UUID group, long epoch, long slot, int part, UUID writer) {
  /** The size of the header in bytes. */
  public static final int BYTES = 72;

  private static final int MAGIC = 'Q' | 's' << 8 | '3' << 16 | 'o' << 24;
  private static final int FORMAT_OFFSET = 4;
  private static final int KIND_OFFSET = 5;
  private static final int COMMIT_DISTANCE_OFFSET = 6;
  private static final int GROUP_OFFSET = 8;
  private static final int BODY_LENGTH_OFFSET = 60;
  private static final int BODY_CRC_OFFSET = 64;
  private static final int HEADER_CRC_OFFSET = 68;

  /** The type of an object. The numeric values are persisted and must not change. */
  public enum ObjectType {
    /** The group's root manifest. */
    ROOT(1),
    /** An entry of the log. */
    DATA(2),
    /** A marker that occupies the slot after an epoch's last entry. */
    FENCE_MARKER(3),
    /** A snapshot manifest. */
    MANIFEST(4),
    /** A part of a snapshot. */
    PART(5),
    /** A replica's registration. */
    NODE(6);

    private final int number;

    ObjectType(int number) {
      this.number = number;
    }

    /**
     * Returns the format that this release writes. Every replica reads the root before it acts on
     * any other object, so the format of the root alone keeps replicas of other releases from
     * sharing a log. Its formats 1 and 2 have the same fields.
     */
    private int format() {
      return this == ROOT ? 2 : 1;
    }

    private static @Nullable ObjectType ofNumber(int number) {
      for (ObjectType kind : values()) {
        if (kind.number == number) {
          return kind;
        }
      }
      return null;
    }
  }

  /** Returns the encoded object: this header followed by the body. */
  public byte[] wrap(byte[] body) {
    return wrap(body, 0);
  }

  byte[] wrap(byte[] body, int commitDistance) {
    Check.that(slot >= 0 && epoch >= 0, "negative slot or epoch: slot %s, epoch %s", slot, epoch);
    ByteWriter out = new ByteWriter(BYTES + body.length);
    out.putInt(MAGIC).putByte(kind.format()).putByte(kind.number);
    out.putByte(commitDistance).putByte(0);
    out.putUuid(group).putLong(epoch).putLong(slot).putUuid(writer).putInt(part);
    out.putInt(body.length).putInt(Checksums.crc32c(body)).putCrc32c();
    return out.putRaw(body).toBytes();
  }

  /**
   * Decodes the header of a complete object and verifies both checksums.
   *
   * @throws CorruptObjectException if the object is corrupt or was not written by Quorate
   */
  public static ObjectHeader decode(String key, byte[] object) throws CorruptObjectException {
    if (object.length < BYTES) {
      throw new CorruptObjectException(
          key, "only " + object.length + " bytes, too short for an object header");
    }
    if (Bytes.getInt(object, 0) != MAGIC) {
      throw new CorruptObjectException(key, "not a Quorate object (wrong magic number)");
    }
    if (Bytes.getInt(object, HEADER_CRC_OFFSET) != Checksums.crc32c(object, 0, HEADER_CRC_OFFSET)) {
      throw new CorruptObjectException(key, "header checksum mismatch");
    }
    ObjectType kind = ObjectType.ofNumber(object[KIND_OFFSET]);
    if (kind == null) {
      throw new CorruptObjectException(key, "unknown object type " + object[KIND_OFFSET]);
    }
    int format = Byte.toUnsignedInt(object[FORMAT_OFFSET]);
    if (format > kind.format()) {
      throw new NewerFormatException(key, format, kind.format());
    }
    int body = object.length - BYTES;
    if (Bytes.getInt(object, BODY_LENGTH_OFFSET) != body) {
      throw new CorruptObjectException(
          key,
          "the body has "
              + body
              + " bytes, but the header specifies "
              + Bytes.getInt(object, BODY_LENGTH_OFFSET));
    }
    if (Bytes.getInt(object, BODY_CRC_OFFSET) != Checksums.crc32c(object, BYTES, body)) {
      throw new CorruptObjectException(key, "body checksum mismatch");
    }
    var in = reader(key, object, GROUP_OFFSET);
    UUID group = in.getUuid();
    long epoch = in.getLong();
    long slot = in.getLong();
    UUID writer = in.getUuid();
    return new ObjectHeader(kind, group, epoch, slot, in.getInt(), writer);
  }

  static int commitDistance(byte[] object) {
    return object[COMMIT_DISTANCE_OFFSET] & 0xff;
  }

  /** Returns a copy of the bytes after the header. */
  static byte[] body(byte[] object) {
    return Arrays.copyOfRange(object, BYTES, object.length);
  }

  /**
   * Verifies that the object belongs to the given group and position.
   *
   * @throws CorruptObjectException if it does not; the message describes the mismatch
   */
  void verifyMatches(String key, UUID group, long epoch, long slot, int part)
      throws CorruptObjectException {
    if (!this.group.equals(group)) {
      throw new CorruptObjectException(
          key, "it belongs to group " + this.group + ", expected " + group);
    }
    if (this.epoch != epoch || this.slot != slot || this.part != part) {
      throw new CorruptObjectException(
          key,
          String.format(
              Locale.ROOT,
              "its header (epoch %d, slot %d, part %d) does not match its key",
              this.epoch,
              this.slot,
              this.part));
    }
  }

  /** Returns a reader for the body of an object. */
  static ByteReader<CorruptObjectException> bodyReader(String key, byte[] object)
      throws CorruptObjectException {
    return reader(key, object, BYTES);
  }

  private static ByteReader<CorruptObjectException> reader(String key, byte[] object, int offset)
      throws CorruptObjectException {
    var errors =
        new ByteReader.Errors<>(
            reason -> new CorruptObjectException(key, reason),
            "the body is truncated in the middle of a field",
            count -> count + " unexpected trailing bytes");
    var in = new ByteReader<>(object, errors);
    in.skip(offset);
    return in;
  }
}
