// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.kv;

import io.quorate.core.log.Utf8;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/** Appends zigzag varints and length-prefixed UTF-8 strings to a growing array. */
final class WireWriter {
  private byte[] bytes = new byte[64];
  private int length;

  WireWriter kind(int kind) {
    ensureCapacity(1);
    bytes[length++] = (byte) kind;
    return this;
  }

  WireWriter flag(boolean flag) {
    return kind(flag ? 1 : 0);
  }

  WireWriter number(long value) {
    ensureCapacity(10);
    long rest = (value << 1) ^ (value >> 63);
    while ((rest & ~0x7FL) != 0) {
      bytes[length++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    bytes[length++] = (byte) rest;
    return this;
  }

  WireWriter text(String text) {
    if (!Utf8.canEncode(text)) {
      throw new IllegalArgumentException(
          "a key or value contains an unpaired surrogate. Cut text only between code points");
    }
    byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
    number(utf8.length);
    ensureCapacity(utf8.length);
    System.arraycopy(utf8, 0, bytes, length, utf8.length);
    length += utf8.length;
    return this;
  }

  WireWriter optionalText(Optional<String> text) {
    flag(text.isPresent());
    return text.isPresent() ? text(text.get()) : this;
  }

  byte[] toBytes() {
    return Arrays.copyOf(bytes, length);
  }

  private void ensureCapacity(int needed) {
    if (length + needed > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(length + needed, bytes.length * 2));
    }
  }
}
