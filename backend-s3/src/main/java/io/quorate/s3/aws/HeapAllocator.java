// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.aws;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;

/**
 * Keeps the S3 connections out of direct memory, of which the JVM may have little. The SDK copies
 * every body from or to the heap anyway. Without arenas, nothing is pooled.
 */
final class HeapAllocator extends PooledByteBufAllocator {
  HeapAllocator() {
    super(
        /* preferDirect= */ false,
        /* nHeapArena= */ 0,
        /* nDirectArena= */ 0,
        defaultPageSize(),
        defaultMaxOrder(),
        /* smallCacheSize= */ 0,
        /* normalCacheSize= */ 0,
        /* useCacheForAllThreads= */ false);
  }

  /** Returns the buffer into which a socket is read. */
  @Override
  public ByteBuf ioBuffer(int initialCapacity) {
    return heapBuffer(initialCapacity);
  }
}
