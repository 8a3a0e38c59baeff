// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.api.NodeId;
import io.quorate.core.log.ByteReader;
import io.quorate.core.log.ByteWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * The payload of {@link io.quorate.core.log.CommandKind#CONTROL}. The command has no effect if the
 * membership or the {@link ControlState} has changed since the leader created it.
 *
 * <pre>
 * bytes
 *     8  base slot
 *   4+n  base configuration
 *        the records, each:
 *     4    type
 *          type 1: the feature level (4)
 *          type 2: the member's name (1+n), the directory's id (8) and an unused number (8)
 * </pre>
 *
 * <p>A replica that skipped a record would diverge, so a new type requires a new feature level.
 *
 * @param baseSlot the applied slot on which the leader based the records
 * @param baseConfiguration the {@link Applier#configuration} at that slot
 */
public record ControlCommand(long baseSlot, byte[] baseConfiguration, List<ControlRecord> records) {
  private static final int ACTIVATE_LEVEL = 1;
  private static final int ASSIGN_DIRECTORY = 2;

  /** Encodes the payload. */
  public byte[] encode() {
    ByteWriter out = new ByteWriter().putLong(baseSlot).putBytes(baseConfiguration);
    for (ControlRecord record : records) {
      switch (record) {
        case ControlRecord.ActivateLevel activate ->
            out.putInt(ACTIVATE_LEVEL).putInt(activate.level());
        case ControlRecord.AssignDirectory assign -> {
          out.putInt(ASSIGN_DIRECTORY).putName(assign.member().value());
          out.putLong(assign.id()).putLong(0);
        }
      }
    }
    return out.toBytes();
  }

  /** Decodes a payload; throws {@link IllegalArgumentException} if this release cannot apply it. */
  static ControlCommand decode(byte[] payload) {
    var in = ByteReader.of(payload, "the control command");
    long baseSlot = in.getLong();
    byte[] baseConfiguration = in.getBytes();
    List<ControlRecord> records = new ArrayList<>();
    while (in.remaining() > 0) {
      records.add(readRecord(in));
    }
    return new ControlCommand(baseSlot, baseConfiguration, records);
  }

  private static ControlRecord readRecord(ByteReader<IllegalArgumentException> in) {
    int type = in.getInt();
    return switch (type) {
      case ACTIVATE_LEVEL -> {
        int level = in.getInt();
        if (level > ControlState.LEVEL_MAX) {
          throw new IllegalArgumentException(ControlState.unsupportedLevelMessage(level));
        }
        yield new ControlRecord.ActivateLevel(level);
      }
      case ASSIGN_DIRECTORY -> {
        var assign = new ControlRecord.AssignDirectory(NodeId.of(in.getName()), in.getLong());
        in.skip(Long.BYTES);
        yield assign;
      }
      default -> throw new IllegalArgumentException("unknown control record type " + type);
    };
  }
}
