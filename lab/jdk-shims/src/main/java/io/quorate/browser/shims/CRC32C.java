// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.shims;

import java.util.zip.Checksum;

/** A table-driven implementation of the CRC-32C (Castagnoli) checksum. */
public final class CRC32C implements Checksum {
  private static final int[] TABLE = new int[256];

  static {
    for (int i = 0; i < 256; i++) {
      int value = i;
      for (int bit = 0; bit < 8; bit++) {
        value = (value & 1) == 0 ? value >>> 1 : value >>> 1 ^ 0x82f63b78;
      }
      TABLE[i] = value;
    }
  }

  private int crc = -1;

  @Override
  public void update(int value) {
    crc = crc >>> 8 ^ TABLE[(crc ^ value) & 0xff];
  }

  @Override
  public void update(byte[] bytes) {
    update(bytes, 0, bytes.length);
  }

  @Override
  public void update(byte[] bytes, int offset, int length) {
    int sum = crc;
    for (int i = offset; i < offset + length; i++) {
      sum = sum >>> 8 ^ TABLE[(sum ^ bytes[i]) & 0xff];
    }
    crc = sum;
  }

  @Override
  public long getValue() {
    return ~crc & 0xffffffffL;
  }

  @Override
  public void reset() {
    crc = -1;
  }
}
