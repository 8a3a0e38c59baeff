// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.protocol.log;

import io.quorate.api.NodeId;
import io.quorate.core.check.Check;
import io.quorate.core.log.ByteWriter;
import io.quorate.core.log.Bytes;
import io.quorate.core.log.Checksums;
import io.quorate.core.log.Memory;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Term and vote (Figure 2), and whether the replica has forgotten any of what it told the others.
 *
 * <pre>
 * encoded: 1 byte format, 8 bytes term, 1 byte length and UTF-8 of the vote, 4 bytes CRC32C
 * format 1: nothing is forgotten
 * format 2: before the checksum 1 byte: 1 for {@link Memory#END_LOST}, 2 for {@link
 * Memory#PROMISES_LOST}
 * </pre>
 *
 * <p>Format 1 stands whenever it can: a release that knows no other must not take a replica for
 * whole that is not, and can go on with all others.
 *
 * @param votedFor who got this replica's vote in {@code term}; null if nobody did
 */
public record HardState(long term, @Nullable NodeId votedFor, Memory memory) {
  private static final String STOPPED =
      "keep this replica stopped, and see 'A replica whose files are lost or damaged' in"
          + " docs/operating.md";
  private static final byte WHOLE = 1;
  private static final byte FORGETFUL = 2;
  private static final byte END_LOST = 1;
  private static final byte PROMISES_LOST = 2;
  private static final int NAME_AT = 10;

  /** What a replica has before its first write. */
  public static final HardState NONE = new HardState(0, null);

  /** What a replica has whose disk was lost, and that must recover. */
  public static final HardState LOST = new HardState(0, null, Memory.PROMISES_LOST);

  /** Of a replica that has forgotten nothing. */
  public HardState(long term, @Nullable NodeId votedFor) {
    this(term, votedFor, Memory.WHOLE);
  }

  /** The bytes of this record. */
  public byte[] encode() {
    ByteWriter out = new ByteWriter().putByte(memory.isWhole() ? WHOLE : FORGETFUL);
    out.putLong(term).putName(votedFor == null ? "" : votedFor.value());
    if (!memory.isWhole()) {
      out.putByte(memory == Memory.END_LOST ? END_LOST : PROMISES_LOST);
    }
    return out.putCrc32c().toBytes();
  }

  /** Reads what {@link #encode} wrote; a record that is not whole halts the replica. */
  public static HardState decode(byte[] bytes) {
    Check.that(
        bytes.length >= NAME_AT + Integer.BYTES && (bytes[0] == WHOLE || bytes[0] == FORGETFUL),
        "term and vote are of an unknown format: " + STOPPED);
    int length = bytes[NAME_AT - 1];
    int end = NAME_AT + length + (bytes[0] == WHOLE ? 0 : 1);
    Check.that(
        bytes.length == end + Integer.BYTES && Checksums.endsWithCrc32c(bytes),
        "term and vote are damaged: " + STOPPED);
    NodeId vote =
        length == 0 ? null : NodeId.of(new String(bytes, NAME_AT, length, StandardCharsets.UTF_8));
    Memory memory =
        bytes[0] == WHOLE
            ? Memory.WHOLE
            : bytes[end - 1] == END_LOST ? Memory.END_LOST : Memory.PROMISES_LOST;
    return new HardState(Bytes.getLong(bytes, 1), vote, memory);
  }
}
