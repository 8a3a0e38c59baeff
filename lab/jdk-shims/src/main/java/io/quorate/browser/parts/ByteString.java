// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.parts;

/** Bytes in a message. */
public final class ByteString {
  /** None. */
  public static final ByteString EMPTY = new ByteString(new byte[0]);

  private final byte[] bytes;

  ByteString(byte[] bytes) {
    this.bytes = bytes;
  }

  /** A copy of these. */
  public static ByteString copyFrom(byte[] bytes) {
    return new ByteString(bytes.clone());
  }

  /** A copy of these. */
  public byte[] toByteArray() {
    return bytes.clone();
  }

  /** How many there are. */
  public int size() {
    return bytes.length;
  }

  /** Whether there are none. */
  public boolean isEmpty() {
    return bytes.length == 0;
  }
}
