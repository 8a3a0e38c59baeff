// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.locks.LockSupport;

/**
 * Gives each recovery a second of its own, as {@link io.quorate.core.log.RecoveryNumbering}
 * requires: a recovery takes the next whole second, and does not finish before that second has
 * begun.
 */
final class RecoveryClock {
  private static final Duration WAIT_MAX = Duration.ofSeconds(1);

  private RecoveryClock() {}

  /** Returns the next whole second since 1970. */
  static long nextSecond() {
    return Instant.now().getEpochSecond() + 1;
  }

  /** Waits for a second that {@link #nextSecond} returned; not for one that is further away. */
  static void await(long second) {
    Duration left = Duration.between(Instant.now(), Instant.ofEpochSecond(second));
    if (left.isPositive() && left.compareTo(WAIT_MAX) <= 0) {
      long end = System.nanoTime() + left.toNanos();
      for (long now = System.nanoTime(); now - end < 0; now = System.nanoTime()) {
        LockSupport.parkNanos(end - now);
      }
    }
  }
}
