// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.outbox;

import io.quorate.core.log.ByteWriter;
import io.quorate.core.log.Bytes;

/**
 * Payload of the record by which a leader fires one timer. Whether it fires is decided at apply.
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

  /** As it is logged. */
  public byte[] encode() {
    return origin.writeTo(new ByteWriter(BYTES).putLong(dueNanos)).toBytes();
  }

  /**
   * Reads what {@link #encode} wrote.
   *
   * @throws IllegalArgumentException if it is something else
   */
  public static Firing decode(byte[] bytes) {
    if (bytes.length != BYTES) {
      throw new IllegalArgumentException("the firing of a timer has " + bytes.length + " bytes");
    }
    return new Firing(
        Bytes.getLong(bytes, 0), new Origin(Bytes.getLong(bytes, 8), Bytes.getInt(bytes, 16)));
  }
}
