// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.session;

import io.quorate.core.log.Bytes;

/**
 * The payload of {@link io.quorate.core.log.CommandKind#EXPIRE_SESSIONS}: an 8-byte cutoff in
 * consensus time. Sessions whose deadline is at or before the cutoff expire, unless they were
 * renewed earlier in the log. The result is the number of expired sessions, in 8 bytes.
 */
public final class ExpireSessionsCommand {
  private ExpireSessionsCommand() {}

  /** Encodes the payload. */
  public static byte[] encode(long cutoffNanos) {
    byte[] payload = new byte[Long.BYTES];
    Bytes.putLong(payload, 0, cutoffNanos);
    return payload;
  }

  /** Decodes a payload; throws {@link IllegalArgumentException} if the input is malformed. */
  public static long decode(byte[] payload) {
    if (payload.length != Long.BYTES) {
      throw new IllegalArgumentException(
          "session expiry command has " + payload.length + " bytes, expected " + Long.BYTES);
    }
    return Bytes.getLong(payload, 0);
  }
}
