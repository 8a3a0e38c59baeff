// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.session;

import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Checksums;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Comparator;

/**
 * The content of a {@link SessionTable} at one slot. One thread at a time may read it while the
 * table continues to change.
 */
public final class SessionTableSnapshot {
  private final byte[] header;
  private final Session[] rows;
  private boolean sorted;

  SessionTableSnapshot(byte[] header, Session[] rows) {
    this.header = header;
    this.rows = rows;
  }

  /**
   * Returns the encoded header of the table.
   *
   * <pre>
   * offset  bytes
   *      0      8  consensus time of the last leader's takeover
   *      8      4  number of sessions
   *     12     16  the limits of {@link SessionLimits}, 4 bytes each
   *     28      4  zero; a snapshot stores the format of its events here
   * </pre>
   */
  public byte[] header() {
    return header;
  }

  /** Returns the number of sessions. */
  public int count() {
    return rows.length;
  }

  /** Encodes the session at the given position in id order. */
  public byte[] encodeSession(int ordinal) {
    return SessionCodec.encode(row(ordinal), true);
  }

  /** Returns the position of the first row that can hold the retained events, or -1. */
  public int attachmentRow() {
    for (int i = 0; i < rows.length; i++) {
      if (SessionTableExtension.canAttachTo(row(i))) {
        return i;
      }
    }
    return -1;
  }

  /** See {@link SessionTable#digest}. */
  public ChainHash digest() {
    MessageDigest sha256 = Checksums.sha256();
    sha256.update(header);
    for (int i = 0; i < rows.length; i++) {
      sha256.update(SessionCodec.encode(row(i), false));
    }
    return ChainHash.read(sha256.digest(), 0);
  }

  private Session row(int ordinal) {
    if (!sorted) {
      // Sort lazily, so that the work is done by the snapshot writer instead of the apply loop.
      Arrays.sort(rows, Comparator.comparingLong(row -> row.id));
      sorted = true;
    }
    return rows[ordinal];
  }
}
