// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.PooledByteBufAllocator;
import io.grpc.netty.shaded.io.netty.util.internal.PlatformDependent;

/**
 * Keeps gRPC's messages in the heap if the JVM has little direct memory. gRPC holds whole messages
 * and flow control windows in Netty's buffers, so their size cannot be limited.
 *
 * <p>This needs NIO and the JDK's TLS, because epoll and OpenSSL read only into direct buffers.
 */
final class HeapAllocator extends PooledByteBufAllocator {
  private static final int PAGE_BYTES = 8 << 10;
  private static final int CHUNK_ORDER = 5; // A chunk has 32 pages.
  private static final long POOL_BYTES_MAX = 2 << 20;

  static final HeapAllocator INSTANCE = new HeapAllocator();

  private HeapAllocator() {
    super(
        /* preferDirect= */ false,
        /* nHeapArena= */ 0,
        /* nDirectArena= */ 1,
        PAGE_BYTES,
        CHUNK_ORDER,
        /* smallCacheSize= */ 0,
        /* normalCacheSize= */ 0,
        /* useCacheForAllThreads= */ false);
  }

  /** Returns true if direct memory is below what the budgets, which follow the heap, may use. */
  static boolean isNeeded() {
    return PlatformDependent.maxDirectMemory() < Runtime.getRuntime().maxMemory() / 2;
  }

  /** Returns the buffer into which a socket is read. */
  @Override
  public ByteBuf ioBuffer(int initialCapacity) {
    return heapBuffer(initialCapacity);
  }

  /**
   * Decides whether Netty copies outgoing frames into the pool. A connection that is not being read
   * keeps about 64 KiB of them, so the JDK has to do the copying once the pool is full.
   */
  @Override
  public boolean isDirectBufferPooled() {
    return pinnedDirectMemory() < POOL_BYTES_MAX;
  }
}
