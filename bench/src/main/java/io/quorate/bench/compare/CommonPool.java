// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import java.util.concurrent.ForkJoinPool;

/**
 * Adds threads to the JDK's common pool while a fault is measured.
 *
 * <p>A Ratis client can block a thread of that pool for 3 s when it reconnects. On two cores the
 * pool has one thread, so a failover can outlast the 60 s for which Ratis deduplicates retries. The
 * limit is restored afterwards, because Ratis reads more slowly with a larger pool.
 */
final class CommonPool {
  private static final int EXTRA_THREADS = 64;

  private CommonPool() {}

  static void grow() {
    resize(EXTRA_THREADS);
  }

  static void shrink() {
    resize(-EXTRA_THREADS);
  }

  private static synchronized void resize(int change) {
    // The JDK refuses to change a size that the user has chosen.
    if (System.getProperty("java.util.concurrent.ForkJoinPool.common.parallelism") == null) {
      ForkJoinPool.commonPool().setParallelism(ForkJoinPool.getCommonPoolParallelism() + change);
    }
  }
}
