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
 * The persistent term and vote (Figure 2), and whether the replica has lost acknowledged entries or
 * votes.
 *
 * <p>The fields are encoded in this order:
 *
 * <pre>
 * format           1 byte: 1 if no data was lost, otherwise 2
 * term             8 bytes
 * vote             1-byte length, then the node ID in UTF-8
 * data loss state  1 byte, only in format 2: 1 for END_LOST, 2 for PROMISES_LOST
 * checksum         4 bytes, CRC32C
 * </pre>
 *
 * <p>Format 1 is written whenever possible. A release that supports only format 1 can then read the
 * state of a healthy replica, but cannot mistake a recovering replica for a healthy one.
 *
 * @param votedFor the candidate that this replica voted for in {@code term}, or null
 */
public record HardState(long term, @Nullable NodeId votedFor, Memory dataLossState) {
  private static final String RECOVERY_HINT =
      "keep this replica stopped and see 'Lost or damaged files' in docs/operating/recovery.md";
  private static final byte FORMAT_HEALTHY = 1;
  private static final byte FORMAT_RECOVERING = 2;
  private static final byte END_LOST = 1;
  private static final byte PROMISES_LOST = 2;
  private static final int NODE_ID_OFFSET = 10;

  /** The state of a replica before its first write. */
  public static final HardState NONE = new HardState(0, null);

  /** The state of a replica that has lost its disk and must recover. */
  public static final HardState LOST = new HardState(0, null, Memory.PROMISES_LOST);

  /** Creates the state of a replica that has lost no data. */
  public HardState(long term, @Nullable NodeId votedFor) {
    this(term, votedFor, Memory.WHOLE);
  }

  /** Serializes this record. */
  public byte[] encode() {
    ByteWriter out =
        new ByteWriter().putByte(dataLossState.isWhole() ? FORMAT_HEALTHY : FORMAT_RECOVERING);
    out.putLong(term).putName(votedFor == null ? "" : votedFor.value());
    if (!dataLossState.isWhole()) {
      out.putByte(dataLossState == Memory.END_LOST ? END_LOST : PROMISES_LOST);
    }
    return out.putCrc32c().toBytes();
  }

  /** Parses the output of {@link #encode}. A damaged record halts the replica. */
  public static HardState decode(byte[] bytes) {
    Check.that(
        bytes.length >= NODE_ID_OFFSET + Integer.BYTES
            && (bytes[0] == FORMAT_HEALTHY || bytes[0] == FORMAT_RECOVERING),
        "the stored term and vote have an unknown format; " + RECOVERY_HINT);
    int length = bytes[NODE_ID_OFFSET - 1];
    int end = NODE_ID_OFFSET + length + (bytes[0] == FORMAT_HEALTHY ? 0 : 1);
    Check.that(
        bytes.length == end + Integer.BYTES && Checksums.endsWithCrc32c(bytes),
        "the stored term and vote are damaged; " + RECOVERY_HINT);
    NodeId vote =
        length == 0
            ? null
            : NodeId.of(new String(bytes, NODE_ID_OFFSET, length, StandardCharsets.UTF_8));
    Memory dataLossState =
        bytes[0] == FORMAT_HEALTHY
            ? Memory.WHOLE
            : bytes[end - 1] == END_LOST ? Memory.END_LOST : Memory.PROMISES_LOST;
    return new HardState(Bytes.getLong(bytes, 1), vote, dataLossState);
  }
}
