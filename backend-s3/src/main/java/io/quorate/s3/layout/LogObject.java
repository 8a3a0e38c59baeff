// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.layout;

import io.quorate.core.log.ByteWriter;
import io.quorate.core.log.CorruptEntry;
import io.quorate.core.log.Entry;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The object stored in a log slot: either a log entry, or a fence marker that ends an epoch. */
public sealed interface LogObject {

  /** Returns the epoch in this object's key. */
  long epoch();

  /** Returns the slot in this object's key. */
  long slot();

  /**
   * Encodes this object deterministically.
   *
   * @param group the random ID generated when the group was created
   */
  byte[] encode(UUID group);

  /**
   * A stored log entry. The root manifest determines whether the entry is part of the log.
   *
   * @param writer the run ID of the leader that wrote it
   * @param commitDistance the entry's slot minus the leader's commit slot when it sent the entry,
   *     or 0 if an earlier release wrote it
   */
  record Data(Entry entry, UUID writer, int commitDistance) implements LogObject {
    /** The highest value of {@code puts-in-flight} in the releases that record no distance. */
    private static final int DISTANCE_MAX = 16;

    /** Creates an object without a commit distance. */
    public Data(Entry entry, UUID writer) {
      this(entry, writer, 0);
    }

    /** Returns a slot that was committed before this entry was written. */
    public long committedSlot() {
      return Math.max(0, slot() - (commitDistance == 0 ? DISTANCE_MAX : commitDistance));
    }

    @Override
    public long epoch() {
      return entry.epoch();
    }

    @Override
    public long slot() {
      return entry.slot();
    }

    @Override
    public byte[] encode(UUID group) {
      return new ObjectHeader(ObjectHeader.ObjectType.DATA, group, epoch(), slot(), 0, writer)
          .wrap(entry.frame(), commitDistance);
    }
  }

  /**
   * A marker object that prevents the epoch's leader from writing this slot, and therefore from
   * acknowledging it or any later slot. A fence marker alone does not determine what is in the log;
   * the root manifest does.
   *
   * @param writer the run ID of the replica that wrote it
   * @param rootVersion the version of the root known to the writer
   * @param timeNanos the writer's wall-clock time, for diagnostics only
   */
  record FenceMarker(
      long epoch, long slot, UUID writer, long rootVersion, FenceReason reason, long timeNanos)
      implements LogObject {
    /** The size of an encoded fence marker in bytes. Every encoded entry is larger. */
    public static final int BYTES = ObjectHeader.BYTES + Long.BYTES + Integer.BYTES + Long.BYTES;

    /**
     * Returns a slot that was committed before this fence marker was written. A candidate fences
     * {@code puts-in-flight} + 1 slots at once.
     */
    public long committedSlot() {
      return Math.max(0, slot - 1 - (reason == FenceReason.HANDOVER ? 0 : Data.DISTANCE_MAX));
    }

    @Override
    public byte[] encode(UUID group) {
      ByteWriter fields = new ByteWriter();
      fields.putLong(rootVersion).putInt(reason.number()).putLong(timeNanos);
      return new ObjectHeader(ObjectHeader.ObjectType.FENCE_MARKER, group, epoch, slot, 0, writer)
          .wrap(fields.toBytes());
    }
  }

  /**
   * The reason why a fence marker was written. The numeric values are persisted and must not
   * change.
   */
  enum FenceReason {
    /** A replica is taking over from a leader that is presumed to have failed. */
    TAKEOVER(1),
    /** The leader ended its own epoch in order to transfer leadership. */
    HANDOVER(2);

    private final int number;

    FenceReason(int number) {
      this.number = number;
    }

    int number() {
      return number;
    }

    private static @Nullable FenceReason ofNumber(int number) {
      for (FenceReason reason : values()) {
        if (reason.number == number) {
          return reason;
        }
      }
      return null;
    }
  }

  /**
   * Decodes and validates the object stored in a slot.
   *
   * @param object the complete object, which must not be modified afterwards
   * @throws CorruptObjectException if it is corrupt or belongs to another group or key
   */
  static LogObject decode(String key, UUID group, long epoch, long slot, byte[] object)
      throws CorruptObjectException {
    ObjectHeader header = ObjectHeader.decode(key, object);
    header.verifyMatches(key, group, epoch, slot, 0);
    return switch (header.kind()) {
      case DATA -> decodeData(key, header, object);
      case FENCE_MARKER -> decodeFenceMarker(key, header, object);
      case ROOT, MANIFEST, PART, NODE ->
          throw new CorruptObjectException(
              key, "expected a log entry or a fence marker, found " + header.kind());
    };
  }

  private static Data decodeData(String key, ObjectHeader header, byte[] object)
      throws CorruptObjectException {
    try {
      Entry entry = Entry.decode(ObjectHeader.body(object));
      entry.verifyBody();
      entry.verifyHashes();
      if (entry.epoch() != header.epoch() || entry.slot() != header.slot()) {
        throw new CorruptObjectException(
            key, entry + " does not match the epoch and slot in the object header");
      }
      return new Data(entry, header.writer(), ObjectHeader.commitDistance(object));
    } catch (CorruptEntry e) {
      throw new CorruptObjectException(key, String.valueOf(e.getMessage()), e);
    }
  }

  private static FenceMarker decodeFenceMarker(String key, ObjectHeader header, byte[] object)
      throws CorruptObjectException {
    var fields = ObjectHeader.bodyReader(key, object);
    long rootVersion = fields.getLong();
    int number = fields.getInt();
    long timeNanos = fields.getLong();
    fields.end();
    FenceReason reason = FenceReason.ofNumber(number);
    if (reason == null) {
      throw new CorruptObjectException(key, "unknown fence reason " + number);
    }
    return new FenceMarker(
        header.epoch(), header.slot(), header.writer(), rootVersion, reason, timeNanos);
  }
}
