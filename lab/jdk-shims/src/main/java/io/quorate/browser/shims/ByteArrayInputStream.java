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
  private int position;
  private int mark;

  /** Creates a stream over the whole array. */
  public ByteArrayInputStream(byte[] bytes) {
    this(bytes, 0, bytes.length);
  }

  /** Creates a stream over a range of the array. */
  public ByteArrayInputStream(byte[] bytes, int offset, int length) {
    this.bytes = bytes;
    this.position = offset;
    this.mark = offset;
    this.end = Math.min(offset + length, bytes.length);
  }

  @Override
  public int read() {
    return position < end ? bytes[position++] & 0xff : -1;
  }

  @Override
  public int read(byte[] into, int offset, int length) {
    if (length == 0) {
      return 0;
    }
    if (position >= end) {
      return -1;
    }
    int taken = Math.min(length, end - position);
    System.arraycopy(bytes, position, into, offset, taken);
    position += taken;
    return taken;
  }

  @Override
  public int readNBytes(byte[] into, int offset, int length) {
    return Math.max(0, read(into, offset, length));
  }

  @Override
  public byte[] readNBytes(int length) {
    int taken = Math.min(length, end - position);
    byte[] read = Arrays.copyOfRange(bytes, position, position + taken);
    position += taken;
    return read;
  }

  @Override
  public byte[] readAllBytes() {
    return readNBytes(end - position);
  }

  @Override
  public long transferTo(OutputStream out) throws IOException {
    int length = end - position;
    out.write(bytes, position, length);
    position = end;
    return length;
  }

  @Override
  public long skip(long count) {
    long skipped = Math.max(0, Math.min(count, end - position));
    position += (int) skipped;
    return skipped;
  }

  @Override
  public int available() {
    return end - position;
  }

  @Override
  public boolean markSupported() {
    return true;
  }

  @Override
  public void mark(int limit) {
    mark = position;
  }

  @Override
  public void reset() {
    position = mark;
  }
}
