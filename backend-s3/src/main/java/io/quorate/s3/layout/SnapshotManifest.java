// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.layout;

import io.quorate.core.log.ByteWriter;
import io.quorate.core.log.SnapshotRef;
import java.util.UUID;

/**
 * The description of a snapshot, written after all of its parts.
 *
 * @param snapshot the complete reference, including the SHA-256 of the stream
 * @param partBytes the length of each part except the last
 */
public record SnapshotManifest(SnapshotRef snapshot, int partBytes) {
  private static final int SHA256_BYTES = 32;
  private static final int PARTS_IN_FLIGHT_MAX = 4;
  private static final int BYTES_IN_FLIGHT_MAX = 32 << 20;

  /** Validates the arguments. */
  public SnapshotManifest {
    if (partBytes < 1 || snapshot.sha256().length != SHA256_BYTES) {
      throw new IllegalArgumentException(
          "invalid snapshot manifest: part size "
              + partBytes
              + " bytes, checksum length "
              + snapshot.sha256().length
              + " bytes");
    }
  }

  /** Returns the number of parts. */
  public int partCount() {
    return Math.toIntExact((snapshot.sizeBytes() + partBytes - 1) / partBytes);
  }

  /** Returns how many parts a transfer may hold in memory, and so transfer in parallel. */
  public int partsInFlightMax() {
    return Math.max(1, Math.min(PARTS_IN_FLIGHT_MAX, BYTES_IN_FLIGHT_MAX / partBytes));
  }

  /** Returns the byte offset at which the given part starts in the snapshot. */
  public long offset(int part) {
    return (long) part * partBytes;
  }

  /** Returns the location of this snapshot for an upload with the given nonce. */
  public SnapshotLocation location(long nonce) {
    return new SnapshotLocation(
        snapshot.slot(),
        snapshot.epoch(),
        nonce,
        snapshot.hash(),
        snapshot.lastIndex(),
        snapshot.sizeBytes());
  }

  /** Encodes this manifest as an object. */
  public byte[] encode(UUID group, UUID writer) {
    ByteWriter fields = new ByteWriter();
    fields.putText(snapshot.id()).putHash(snapshot.hash()).putLong(snapshot.lastIndex());
    fields.putLong(snapshot.timeFloorNanos()).putBytes(snapshot.configuration());
    fields.putLong(snapshot.sizeBytes()).putBytes(snapshot.sha256()).putInt(partBytes);
    return new ObjectHeader(
            ObjectHeader.ObjectType.MANIFEST, group, snapshot.epoch(), snapshot.slot(), 0, writer)
        .wrap(fields.toBytes());
  }

  /**
   * Decodes the manifest of the snapshot at {@code location}.
   *
   * @throws CorruptObjectException if it is corrupt or belongs to another group or snapshot
   */
  public static SnapshotManifest decode(
      String key, UUID group, SnapshotLocation location, byte[] object)
      throws CorruptObjectException {
    SnapshotManifest manifest = decode(key, group, location.epoch(), location.slot(), object);
    var hash = manifest.snapshot.hash();
    long sizeBytes = manifest.snapshot.sizeBytes();
    if (!hash.equals(location.hash()) || sizeBytes != location.sizeBytes()) {
      throw new CorruptObjectException(
          key,
          "the snapshot manifest has size "
              + sizeBytes
              + " and hash "
              + hash
              + ", but the root manifest expects size "
              + location.sizeBytes()
              + " and hash "
              + location.hash());
    }
    return manifest;
  }

  /** Decodes a manifest without comparing it with the root manifest. */
  public static SnapshotManifest decode(
      String key, UUID group, long epoch, long slot, byte[] object) throws CorruptObjectException {
    ObjectHeader header = ObjectHeader.decode(key, object);
    header.verifyMatches(key, group, epoch, slot, 0);
    if (header.kind() != ObjectHeader.ObjectType.MANIFEST) {
      throw new CorruptObjectException(key, "expected a snapshot manifest, found " + header.kind());
    }
    var fields = ObjectHeader.bodyReader(key, object);
    String id = fields.getText();
    var hash = fields.getHash();
    long lastIndex = fields.getLong();
    long timeFloorNanos = fields.getLong();
    byte[] configuration = fields.getBytes();
    long sizeBytes = fields.getLong();
    byte[] sha256 = fields.getBytes();
    int partBytes = fields.getInt();
    fields.end();
    try {
      return new SnapshotManifest(
          new SnapshotRef(
              id, slot, epoch, hash, lastIndex, timeFloorNanos, configuration, sizeBytes, sha256),
          partBytes);
    } catch (IllegalArgumentException e) {
      throw new CorruptObjectException(key, String.valueOf(e.getMessage()), e);
    }
  }
}
