// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.replay;

import java.io.OutputStream;
import java.util.Arrays;
import java.util.zip.CRC32C;

/** Summarizes a stream, so that large states can be compared without storing them. */
final class Fingerprint extends OutputStream {
  private final CRC32C checksum = new CRC32C();
  private final long[] byteCounts = new long[256];

  @Override
  public void write(int value) {
    checksum.update(value);
    byteCounts[value & 0xff]++;
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    checksum.update(bytes, offset, length);
    for (int i = offset; i < offset + length; i++) {
      byteCounts[bytes[i] & 0xff]++;
    }
  }

  boolean matches(Fingerprint other) {
    return matchesInAnyOrder(other) && checksum.getValue() == other.checksum.getValue();
  }

  boolean matchesInAnyOrder(Fingerprint other) {
    return Arrays.equals(byteCounts, other.byteCounts);
  }
}
