// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk.files;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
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

  private static final ByteBuffer SCRATCH_PAGE;

  static {
    // A later allocation would happen under load, when it is most likely to fail.
    ByteBuffer all =
        ByteBuffer.allocateDirect(DIRECT_BUFFERS * DIRECT_BYTES + 2 * PAGE_BYTES)
            .alignedSlice(PAGE_BYTES); // Direct I/O requires the alignment.
    for (int i = 0; i < DIRECT_BUFFERS; i++) {
      FREE.push(all.slice(i * DIRECT_BYTES, DIRECT_BYTES));
    }
    SCRATCH_PAGE = all.slice(DIRECT_BUFFERS * DIRECT_BYTES, PAGE_BYTES);
  }

  private TransferBuffers() {}

  /**
   * Returns an empty buffer whose capacity is a multiple of the page size. If all are in use, it
   * returns a small heap buffer instead of waiting, because their disk may hang.
   */
  static synchronized ByteBuffer take() {
    return FREE.isEmpty() ? ByteBuffer.allocate(HEAP_BYTES) : FREE.pop().clear();
  }

  /** Returns an aligned page for reads whose result is ignored. All callers share its memory. */
  static ByteBuffer scratchPage() {
    return SCRATCH_PAGE.duplicate();
  }

  static synchronized void release(ByteBuffer buffer) {
    if (buffer.isDirect()) {
      FREE.push(buffer);
    }
  }
}
