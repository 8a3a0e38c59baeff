// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.layout;

import java.util.UUID;

/**
 * Encodes and decodes snapshot parts. A snapshot is split into parts, each of which is stored as
 * one object.
 */
public final class SnapshotPartCodec {
  private SnapshotPartCodec() {}

  /** Encodes a part as an object. Parts are numbered from 0. */
  public static byte[] encode(
      UUID group, UUID writer, SnapshotLocation location, int part, byte[] content) {
    return new ObjectHeader(
            ObjectHeader.ObjectType.PART, group, location.epoch(), location.slot(), part, writer)
        .wrap(content);
  }

  /**
   * Returns the snapshot bytes in an object.
   *
   * @throws CorruptObjectException if it is corrupt or belongs to another group, snapshot or part
   */
  public static byte[] decode(
      String key, UUID group, SnapshotLocation location, int part, byte[] object)
      throws CorruptObjectException {
    ObjectHeader header = ObjectHeader.decode(key, object);
    header.verifyMatches(key, group, location.epoch(), location.slot(), part);
    if (header.kind() != ObjectHeader.ObjectType.PART) {
      throw new CorruptObjectException(key, "expected a snapshot part, found " + header.kind());
    }
    return ObjectHeader.body(object);
  }
}
