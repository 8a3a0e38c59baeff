// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.session;

import io.quorate.core.log.ByteWriter;
import io.quorate.core.log.Bytes;
import io.quorate.core.session.ResultCache.EntryState;
import java.util.Arrays;

/**
 * Stores extra data in a snapshot's session table without making the snapshot unreadable for
 * earlier releases. The data is attached to the {@linkplain GroupIdRecords row that holds the group
 * id}, where it is encoded as the only cached command outcome. That outcome has index 0, which no
 * real command uses. See {@link SessionCodec} for the layout.
 *
 * <p>The data is limited to 2 GiB. It does not get rows of its own, because earlier releases would
 * count them towards the session limit and reject a session that other replicas accept.
 */
final class SessionTableExtension {
  /** The number of bytes in the row that precede the attached data. */
  static final int PREFIX_BYTES = SessionCodec.HEADER_BYTES + SessionCodec.ENTRY_BYTES;

  private static final int NONCE_AT = 16;
  private static final int HIGHEST_SEQUENCE_AT = 56;
  private static final int OUTCOME_COUNT_AT = 68;
  private static final int OUTCOME_INDEX_AT = SessionCodec.HEADER_BYTES + 8;

  private SessionTableExtension() {}

  /** Returns true if the row holds a group id and has never been used as a session. */
  static boolean canAttachTo(Session row) {
    return GroupIdRecords.isReserved(row.nonce)
        && row.window.acknowledgedBelow() == 1
        && row.window.highest() == 0;
  }

  /**
   * Returns the bytes to write in place of an encoded session row when {@code attachedBytes} bytes
   * of attached data will follow.
   */
  static byte[] prefix(byte[] row, int attachedBytes) {
    ByteWriter out = new ByteWriter(PREFIX_BYTES).putRaw(header(row, 1));
    // Encode the attachment as a cached outcome with sequence number 1, index 0 and epoch 0.
    out.putLong(1).putLong(0).putLong(0);
    return out.putInt(EntryState.RESULT_DROPPED.number()).putInt(attachedBytes).toBytes();
  }

  /** Returns true if the first bytes of a row indicate that an attachment follows. */
  static boolean isPrefix(byte[] bytes) {
    return bytes.length == PREFIX_BYTES
        && GroupIdRecords.isReserved(new Nonce(Bytes.getLong(bytes, NONCE_AT), 0))
        && Bytes.getInt(bytes, OUTCOME_COUNT_AT) == 1
        && Bytes.getLong(bytes, OUTCOME_INDEX_AT) == 0;
  }

  /** Returns the encoded row from which a {@link #prefix} was created. */
  static byte[] originalRow(byte[] prefix) {
    return header(prefix, 0);
  }

  private static byte[] header(byte[] row, int outcomes) {
    byte[] header = Arrays.copyOf(row, SessionCodec.HEADER_BYTES);
    Bytes.putLong(header, HIGHEST_SEQUENCE_AT, outcomes);
    Bytes.putInt(header, OUTCOME_COUNT_AT, outcomes);
    return header;
  }
}
