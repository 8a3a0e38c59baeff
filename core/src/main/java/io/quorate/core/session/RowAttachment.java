// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.session;

import io.quorate.core.log.ByteWriter;
import io.quorate.core.log.Bytes;
import io.quorate.core.session.ResultCache.EntryState;
import java.util.Arrays;

/**
 * Attaches data to the encoded {@linkplain GroupIdRecords group id row} of a snapshot in a way that
 * earlier releases accept. The data is encoded as the row's only cached outcome, with index 0,
 * which no command has. See {@link SessionCodec} for the layout, and {@code
 * docs/adr/0018-events-in-snapshots.md} for the rationale.
 */
public final class RowAttachment {
  /** The number of bytes in the row that precede the attached data. */
  public static final int PREFIX_BYTES = SessionCodec.HEADER_BYTES + SessionCodec.ENTRY_BYTES;

  private static final int NONCE_AT = 16;
  private static final int HIGHEST_SEQUENCE_AT = 56;
  private static final int OUTCOME_COUNT_AT = 68;
  private static final int OUTCOME_INDEX_AT = SessionCodec.HEADER_BYTES + 8;

  private RowAttachment() {}

  /** Returns true if the row holds a group id and has never been used as a session. */
  static boolean canAttachTo(Session row) {
    return GroupIdRecords.isReserved(row.nonce)
        && row.window.acknowledgedBelow() == 1
        && row.window.highest() == 0;
  }

  /** Converts an encoded row into the prefix of a row with an attachment of the given size. */
  public static byte[] prefix(byte[] row, int attachedBytes) {
    ByteWriter out = new ByteWriter(PREFIX_BYTES).putRaw(header(row, 1));
    // Write the outcome's sequence number (1), index (0) and epoch (0).
    out.putLong(1).putLong(0).putLong(0);
    return out.putInt(EntryState.RESULT_DROPPED.number()).putInt(attachedBytes).toBytes();
  }

  /** Returns true if the first bytes of a row indicate that an attachment follows. */
  public static boolean isPrefix(byte[] bytes) {
    return bytes.length == PREFIX_BYTES
        && GroupIdRecords.isReserved(new Nonce(Bytes.getLong(bytes, NONCE_AT), 0))
        && Bytes.getInt(bytes, OUTCOME_COUNT_AT) == 1
        && Bytes.getLong(bytes, OUTCOME_INDEX_AT) == 0;
  }

  /** Returns the encoded row from which a {@link #prefix} was created. */
  public static byte[] originalRow(byte[] prefix) {
    return header(prefix, 0);
  }

  private static byte[] header(byte[] row, int outcomes) {
    byte[] header = Arrays.copyOf(row, SessionCodec.HEADER_BYTES);
    Bytes.putLong(header, HIGHEST_SEQUENCE_AT, outcomes);
    Bytes.putInt(header, OUTCOME_COUNT_AT, outcomes);
    return header;
  }
}
