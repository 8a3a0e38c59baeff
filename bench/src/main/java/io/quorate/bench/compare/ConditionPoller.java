// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Polls a system under test until a condition holds, and throws {@link RunFailedException} on
 * timeout.
 *
 * @param contender the contender's name
 * @param check a callback that aborts the wait by throwing an exception
 * @param nanos the clock
 */
record ConditionPoller(String contender, Runnable check, LongSupplier nanos) {

  void await(String timeoutMessage, long nanosMax, BooleanSupplier condition) {
    long begin = nanos.getAsLong();
    while (!condition.getAsBoolean()) {
      check.run();
      if (nanos.getAsLong() - begin > nanosMax) {
        long seconds = TimeUnit.NANOSECONDS.toSeconds(nanosMax);
        throw new RunFailedException(
            contender + ": " + timeoutMessage + " within " + seconds + " s");
      }
      try {
        TimeUnit.MILLISECONDS.sleep(5);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("interrupted while waiting", e);
      }
    }
  }

  /**
   * Waits for a replica to catch up, as long as it makes progress. With large commands on a busy
   * machine, a replica can lag by minutes.
   *
   * @param stallNanosMax the maximum time without progress
   */
  void awaitApplied(String replica, LongSupplier applied, long target, long stallNanosMax) {
    for (long at = applied.getAsLong(); at < target; at = applied.getAsLong()) {
      long reached = at;
      await(
          replica + " applied " + at + " of " + target + " entries and made no progress",
          stallNanosMax,
          () -> applied.getAsLong() > reached);
    }
  }
}
