// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.outbox;

import io.quorate.core.log.ByteWriter;
import io.quorate.core.log.Bytes;

/**
 * The payload of the command with which the leader fires a timer. The command has no effect if the
 * timer has been cancelled or is not yet due when the command is applied.
 *
 * <pre>
 * offset  bytes
 *      0      8  when it is due
 *      8      8  index of its origin
 *     16      4  ordinal of its origin
 * </pre>
 */
public record Firing(long dueNanos, Origin origin) {
  private static final int BYTES = 20;

  /** Encodes the payload. */
  public byte[] encode() {
    return origin.writeTo(new ByteWriter(BYTES).putLong(dueNanos)).toBytes();
  }

  /**
   * Decodes the result of {@link #encode}.
   *
   * @throws IllegalArgumentException if the input is malformed
   */
  public static Firing decode(byte[] bytes) {
    if (bytes.length != BYTES) {
      throw new IllegalArgumentException(
          "timer command has an invalid length: " + bytes.length + " bytes");
    }
    return new Firing(
        Bytes.getLong(bytes, 0), new Origin(Bytes.getLong(bytes, 8), Bytes.getInt(bytes, 16)));
  }
}
