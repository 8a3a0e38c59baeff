// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.layout;

import java.util.UUID;

/** Encodes and decodes the objects that hold a snapshot's content. */
public final class SnapshotPart {
  private SnapshotPart() {}

  /** Encodes a part as an object. Parts are numbered from 0. */
  public static byte[] bytes(
      UUID group, UUID writer, SnapshotPlace place, int part, byte[] content) {
    return new Envelope(Envelope.Kind.PART, group, place.epoch(), place.slot(), part, writer)
        .wrap(content);
  }

  /**
   * Returns the snapshot bytes in an object.
   *
   * @throws CorruptObject if it is corrupt or belongs to another group, snapshot or part
   */
  public static byte[] decode(String key, UUID group, SnapshotPlace place, int part, byte[] object)
      throws CorruptObject {
    Envelope envelope = Envelope.of(key, object);
    envelope.expect(key, group, place.epoch(), place.slot(), part);
    if (envelope.kind() != Envelope.Kind.PART) {
      throw new CorruptObject(key, "expected a snapshot part, found " + envelope.kind());
    }
    return Envelope.body(object);
  }
}
