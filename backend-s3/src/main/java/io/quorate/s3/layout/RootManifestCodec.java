// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.layout;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.log.ByteReader;
import io.quorate.core.log.ByteWriter;
import io.quorate.core.log.ChainHash;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes the root manifest. Any change to the fields requires a new format version in
 * the object header.
 */
final class RootManifestCodec {
  private static final int SEGMENT_BYTES = 3 * Long.BYTES + ChainHash.BYTES;
  private static final int FENCED_EPOCH_BYTES = 2 * Long.BYTES + ChainHash.BYTES;

  private RootManifestCodec() {}

  static byte[] encode(RootManifest root) {
    ByteWriter fields = new ByteWriter();
    fields.putText(root.name().value()).putUuid(root.nonce()).putText(root.leader().node().value());
    fields.putInt(root.segments().size());
    for (EpochSlotRange segment : root.segments()) {
      fields.putLong(segment.epoch()).putLong(segment.start()).putLong(segment.end());
      fields.putHash(segment.parent());
    }
    snapshotLocation(fields, root.snapshot());
    snapshotLocation(fields, root.previousSnapshot());
    fields.putLong(root.truncateSlot());
    fields.putInt(root.history().size());
    for (FencedEpoch fenced : root.history()) {
      fields.putLong(fenced.epoch()).putLong(fenced.end()).putHash(fenced.hash());
    }
    fields.putLong(root.leaseMillis()).putLong(root.timeFloorNanos());
    fields.putInt(root.state().number());
    return new ObjectHeader(
            ObjectHeader.ObjectType.ROOT,
            root.group(),
            root.epoch(),
            root.version(),
            0,
            root.leader().runId())
        .wrap(fields.toBytes());
  }

  static RootManifest decode(String key, GroupId name, byte[] object)
      throws CorruptObjectException {
    ObjectHeader header = ObjectHeader.decode(key, object);
    if (header.kind() != ObjectHeader.ObjectType.ROOT) {
      throw new CorruptObjectException(key, "expected a root manifest, found " + header.kind());
    }
    var fields = ObjectHeader.bodyReader(key, object);
    try {
      GroupId found = GroupId.of(fields.getText());
      if (!found.equals(name)) {
        throw new CorruptObjectException(
            key, "the root manifest belongs to group " + found + ", expected " + name);
      }
      return decodeBody(key, found, header, fields);
    } catch (IllegalArgumentException e) {
      throw new CorruptObjectException(key, String.valueOf(e.getMessage()), e);
    }
  }

  private static RootManifest decodeBody(
      String key, GroupId name, ObjectHeader header, ByteReader<CorruptObjectException> fields)
      throws CorruptObjectException {
    UUID nonce = fields.getUuid();
    LeaderId leader = new LeaderId(NodeId.of(fields.getText()), header.writer());
    List<EpochSlotRange> segments = new ArrayList<>();
    for (int left = fields.getCount(SEGMENT_BYTES); left > 0; left--) {
      segments.add(
          new EpochSlotRange(
              fields.getLong(), fields.getLong(), fields.getLong(), fields.getHash()));
    }
    SnapshotLocation snapshot = snapshotLocation(fields);
    SnapshotLocation previous = snapshotLocation(fields);
    long truncateSlot = fields.getLong();
    List<FencedEpoch> history = new ArrayList<>();
    for (int left = fields.getCount(FENCED_EPOCH_BYTES); left > 0; left--) {
      history.add(new FencedEpoch(fields.getLong(), fields.getLong(), fields.getHash()));
    }
    long leaseMillis = fields.getLong();
    long timeFloorNanos = fields.getLong();
    int number = fields.getInt();
    fields.end();
    RootManifest.GroupState state = RootManifest.GroupState.ofNumber(number);
    if (state == null) {
      throw new CorruptObjectException(key, "unknown group state " + number);
    }
    return new RootManifest(
        name,
        header.group(),
        nonce,
        header.slot(),
        header.epoch(),
        leader,
        segments,
        snapshot,
        previous,
        truncateSlot,
        history,
        leaseMillis,
        timeFloorNanos,
        state);
  }

  private static void snapshotLocation(ByteWriter fields, @Nullable SnapshotLocation location) {
    if (location == null) {
      fields.putInt(0);
      return;
    }
    fields.putInt(1).putLong(location.slot()).putLong(location.epoch()).putLong(location.nonce());
    fields.putHash(location.hash()).putLong(location.lastIndex()).putLong(location.sizeBytes());
  }

  private static @Nullable SnapshotLocation snapshotLocation(
      ByteReader<CorruptObjectException> fields) throws CorruptObjectException {
    if (!fields.getFlag()) {
      return null;
    }
    return new SnapshotLocation(
        fields.getLong(),
        fields.getLong(),
        fields.getLong(),
        fields.getHash(),
        fields.getLong(),
        fields.getLong());
  }
}
