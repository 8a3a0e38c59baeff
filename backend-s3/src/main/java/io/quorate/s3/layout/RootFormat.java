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

/** The binary encoding of the root. Changing its fields requires a new envelope format version. */
final class RootFormat {
  private static final int SEGMENT_BYTES = 3 * Long.BYTES + ChainHash.BYTES;
  private static final int SEALED_BYTES = 2 * Long.BYTES + ChainHash.BYTES;

  private RootFormat() {}

  static byte[] encode(Root root) {
    ByteWriter fields = new ByteWriter();
    fields.putText(root.name().value()).putUuid(root.nonce()).putText(root.leader().node().value());
    fields.putInt(root.segments().size());
    for (Segment segment : root.segments()) {
      fields.putLong(segment.epoch()).putLong(segment.start()).putLong(segment.end());
      fields.putHash(segment.parent());
    }
    place(fields, root.snapshot());
    place(fields, root.previousSnapshot());
    fields.putLong(root.truncateSlot());
    fields.putInt(root.history().size());
    for (Sealed sealed : root.history()) {
      fields.putLong(sealed.epoch()).putLong(sealed.end()).putHash(sealed.hash());
    }
    fields.putLong(root.leaseMillis()).putLong(root.timeFloorNanos());
    fields.putInt(root.state().number());
    return new Envelope(
            Envelope.Kind.ROOT,
            root.group(),
            root.epoch(),
            root.version(),
            0,
            root.leader().incarnation())
        .wrap(fields.toBytes());
  }

  static Root decode(String key, GroupId name, byte[] object) throws CorruptObject {
    Envelope envelope = Envelope.of(key, object);
    if (envelope.kind() != Envelope.Kind.ROOT) {
      throw new CorruptObject(key, "expected a root, found " + envelope.kind());
    }
    var fields = Envelope.fields(key, object);
    try {
      GroupId found = GroupId.of(fields.getText());
      if (!found.equals(name)) {
        throw new CorruptObject(key, "the root belongs to group " + found + ", expected " + name);
      }
      return fields(key, found, envelope, fields);
    } catch (IllegalArgumentException e) {
      throw new CorruptObject(key, String.valueOf(e.getMessage()), e);
    }
  }

  private static Root fields(
      String key, GroupId name, Envelope envelope, ByteReader<CorruptObject> fields)
      throws CorruptObject {
    UUID nonce = fields.getUuid();
    Leader leader = new Leader(NodeId.of(fields.getText()), envelope.writer());
    List<Segment> segments = new ArrayList<>();
    for (int left = fields.getCount(SEGMENT_BYTES); left > 0; left--) {
      segments.add(
          new Segment(fields.getLong(), fields.getLong(), fields.getLong(), fields.getHash()));
    }
    SnapshotPlace snapshot = place(fields);
    SnapshotPlace previous = place(fields);
    long truncateSlot = fields.getLong();
    List<Sealed> history = new ArrayList<>();
    for (int left = fields.getCount(SEALED_BYTES); left > 0; left--) {
      history.add(new Sealed(fields.getLong(), fields.getLong(), fields.getHash()));
    }
    long leaseMillis = fields.getLong();
    long timeFloorNanos = fields.getLong();
    int number = fields.getInt();
    fields.end();
    Root.State state = Root.State.ofNumber(number);
    if (state == null) {
      throw new CorruptObject(key, "unknown group state " + number);
    }
    return new Root(
        name,
        envelope.group(),
        nonce,
        envelope.slot(),
        envelope.epoch(),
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

  private static void place(ByteWriter fields, @Nullable SnapshotPlace place) {
    if (place == null) {
      fields.putInt(0);
      return;
    }
    fields.putInt(1).putLong(place.slot()).putLong(place.epoch()).putLong(place.nonce());
    fields.putHash(place.hash()).putLong(place.lastIndex()).putLong(place.sizeBytes());
  }

  private static @Nullable SnapshotPlace place(ByteReader<CorruptObject> fields)
      throws CorruptObject {
    if (!fields.getFlag()) {
      return null;
    }
    return new SnapshotPlace(
        fields.getLong(),
        fields.getLong(),
        fields.getLong(),
        fields.getHash(),
        fields.getLong(),
        fields.getLong());
  }
}
