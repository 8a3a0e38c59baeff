// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group;

import io.quorate.core.log.ByteWriter;
import io.quorate.core.log.Bytes;
import java.util.Arrays;

/**
 * The members of a group as one replica knows them, committed.
 *
 * @param slot of their last change; 0: they are those who founded the group
 */
public record GroupView(long slot, Configuration configuration) {
  /** As bytes, for callers elsewhere. */
  public byte[] encode() {
    return new ByteWriter().putLong(slot).putRaw(configuration.encode()).toBytes();
  }

  /** Reads what {@link #encode} wrote. */
  public static GroupView decode(byte[] bytes) {
    return new GroupView(
        Bytes.getLong(bytes, 0), Configuration.decode(Arrays.copyOfRange(bytes, 8, bytes.length)));
  }
}
