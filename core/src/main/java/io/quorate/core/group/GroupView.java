// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group;

import io.quorate.core.log.ByteWriter;
import io.quorate.core.log.Bytes;
import java.util.Arrays;

/**
 * The committed membership as known to one replica.
 *
 * @param slot the slot of the last change, or 0 for the initial members
 */
public record GroupView(long slot, Configuration configuration) {
  /** Encodes this view for remote callers. */
  public byte[] encode() {
    return new ByteWriter().putLong(slot).putRaw(configuration.encode()).toBytes();
  }

  /** Decodes the result of {@link #encode}. */
  public static GroupView decode(byte[] bytes) {
    return new GroupView(
        Bytes.getLong(bytes, 0), Configuration.decode(Arrays.copyOfRange(bytes, 8, bytes.length)));
  }
}
