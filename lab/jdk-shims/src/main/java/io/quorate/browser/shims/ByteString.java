// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.shims;

/** A minimal replacement for protobuf's immutable {@code ByteString}. */
public final class ByteString {
  /** The empty byte string. */
  public static final ByteString EMPTY = new ByteString(new byte[0]);

  private final byte[] bytes;

  ByteString(byte[] bytes) {
    this.bytes = bytes;
  }

  /** Copies the array into a new byte string. */
  public static ByteString copyFrom(byte[] bytes) {
    return new ByteString(bytes.clone());
  }

  /** Returns a copy of the bytes. */
  public byte[] toByteArray() {
    return bytes.clone();
  }

  /** Returns the number of bytes. */
  public int size() {
    return bytes.length;
  }

  /** Returns true if the size is zero. */
  public boolean isEmpty() {
    return bytes.length == 0;
  }
}
