// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.snapshot;

import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/** A stream whose content arrives in blocks. Not thread-safe. */
public abstract class BlockInputStream extends InputStream {
  private byte[] block = {};
  private int position;

  /** Returns the next block, which may be empty, or null on every call after the last block. */
  protected abstract byte @Nullable [] nextBlock() throws IOException;

  @Override
  public final int read() throws IOException {
    return fill() ? block[position++] & 0xFF : -1;
  }

  @Override
  public final int read(byte[] bytes, int offset, int length) throws IOException {
    if (length == 0) {
      return 0;
    }
    if (!fill()) {
      return -1;
    }
    int count = Math.min(length, available());
    System.arraycopy(block, position, bytes, offset, count);
    position += count;
    return count;
  }

  @Override
  public final int available() {
    return block.length - position;
  }

  /** Fetches and discards all remaining blocks. */
  protected final void drain() throws IOException {
    while (fill()) {
      position = block.length;
    }
  }

  private boolean fill() throws IOException {
    while (position == block.length) {
      byte[] next = nextBlock();
      if (next == null) {
        return false;
      }
      block = next;
      position = 0;
    }
    return true;
  }
}
