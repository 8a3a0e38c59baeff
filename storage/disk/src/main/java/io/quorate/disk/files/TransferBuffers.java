// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk.files;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;

/**
 * The 2 MiB of direct memory through which all logs of the process are read and written. A channel
 * would otherwise copy each array into a direct buffer of the same size, and keep one per thread.
 */
final class TransferBuffers {
  static final int PAGE_BYTES = 4096;
  private static final int DIRECT_BYTES = 128 << 10;
  private static final int DIRECT_BUFFERS = 16;
  private static final int HEAP_BYTES = 16 << 10;

  /** A stack, so that the next buffer is likely to be in the processor's cache. */
  private static final Deque<ByteBuffer> FREE = new ArrayDeque<>();

  static {
    // A later allocation would happen under load, when it is most likely to fail.
    ByteBuffer all = DirectIo.allocate(DIRECT_BUFFERS * DIRECT_BYTES);
    for (int i = 0; i < DIRECT_BUFFERS; i++) {
      FREE.push(all.slice(i * DIRECT_BYTES, DIRECT_BYTES));
    }
  }

  private TransferBuffers() {}

  /**
   * Returns an empty buffer whose capacity is a multiple of the page size. If all are in use, it
   * returns a small heap buffer instead of waiting, because their disk may hang.
   */
  static synchronized ByteBuffer take() {
    return FREE.isEmpty() ? ByteBuffer.allocate(HEAP_BYTES) : FREE.pop().clear();
  }

  /**
   * Returns enough empty direct buffers for the given bytes, or none if that would take more than
   * half of all buffers, or too few are free.
   */
  static synchronized ByteBuffer[] takeDirect(long bytes) {
    long count = Math.ceilDiv(bytes, DIRECT_BYTES);
    var taken = new ByteBuffer[count > Math.min(FREE.size(), DIRECT_BUFFERS / 2) ? 0 : (int) count];
    Arrays.setAll(taken, _ -> FREE.pop().clear());
    return taken;
  }

  static synchronized void release(ByteBuffer buffer) {
    if (buffer.isDirect()) {
      FREE.push(buffer);
    }
  }
}
