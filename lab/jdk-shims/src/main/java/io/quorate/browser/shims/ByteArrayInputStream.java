// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.shims;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;

/**
 * An input stream over a byte array. It replaces TeaVM's version, which does not advance its
 * position in {@code readAllBytes} and {@code readNBytes}.
 */
public class ByteArrayInputStream extends InputStream {
  private final byte[] bytes;
  private final int end;
  private int at;
  private int mark;

  /** Creates a stream over the whole array. */
  public ByteArrayInputStream(byte[] bytes) {
    this(bytes, 0, bytes.length);
  }

  /** Creates a stream over a range of the array. */
  public ByteArrayInputStream(byte[] bytes, int offset, int length) {
    this.bytes = bytes;
    this.at = offset;
    this.mark = offset;
    this.end = Math.min(offset + length, bytes.length);
  }

  @Override
  public int read() {
    return at < end ? bytes[at++] & 0xff : -1;
  }

  @Override
  public int read(byte[] into, int offset, int length) {
    if (length == 0) {
      return 0;
    }
    if (at >= end) {
      return -1;
    }
    int taken = Math.min(length, end - at);
    System.arraycopy(bytes, at, into, offset, taken);
    at += taken;
    return taken;
  }

  @Override
  public int readNBytes(byte[] into, int offset, int length) {
    return Math.max(0, read(into, offset, length));
  }

  @Override
  public byte[] readNBytes(int length) {
    int taken = Math.min(length, end - at);
    byte[] read = Arrays.copyOfRange(bytes, at, at + taken);
    at += taken;
    return read;
  }

  @Override
  public byte[] readAllBytes() {
    return readNBytes(end - at);
  }

  @Override
  public long transferTo(OutputStream out) throws IOException {
    int length = end - at;
    out.write(bytes, at, length);
    at = end;
    return length;
  }

  @Override
  public long skip(long count) {
    long skipped = Math.max(0, Math.min(count, end - at));
    at += (int) skipped;
    return skipped;
  }

  @Override
  public int available() {
    return end - at;
  }

  @Override
  public boolean markSupported() {
    return true;
  }

  @Override
  public void mark(int limit) {
    mark = at;
  }

  @Override
  public void reset() {
    at = mark;
  }
}
