// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.recovery;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.locks.LockSupport;

/**
 * Assigns each recovery a distinct timestamp in seconds, as {@link
 * io.quorate.core.log.RecoveryStartPosition} requires. A recovery uses the next whole second, and
 * does not finish before that second has begun.
 */
public final class RecoveryTimestampGenerator {
  private static final Duration WAIT_MAX = Duration.ofSeconds(1);

  private RecoveryTimestampGenerator() {}

  /** Returns the next whole second, in seconds since 1970. */
  public static long nextSecond() {
    return Instant.now().getEpochSecond() + 1;
  }

  /**
   * Waits until the given time, as returned by {@link #nextSecond}. Returns immediately if that
   * time is more than one second in the future.
   */
  public static void await(long second) {
    Duration left = Duration.between(Instant.now(), Instant.ofEpochSecond(second));
    if (left.isPositive() && left.compareTo(WAIT_MAX) <= 0) {
      long end = System.nanoTime() + left.toNanos();
      for (long now = System.nanoTime(); now - end < 0; now = System.nanoTime()) {
        LockSupport.parkNanos(end - now);
      }
    }
  }
}
