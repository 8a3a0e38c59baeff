// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Waits for a contender, and ends with a {@link ContenderFailure} if that takes too long.
 *
 * @param contender its name
 * @param check throws if there is no use in waiting on
 * @param nanos the clock
 */
record Waiting(String contender, Runnable check, LongSupplier nanos) {

  void until(String otherwise, long nanosMax, BooleanSupplier condition) {
    long begin = nanos.getAsLong();
    while (!condition.getAsBoolean()) {
      check.run();
      if (nanos.getAsLong() - begin > nanosMax) {
        long seconds = TimeUnit.NANOSECONDS.toSeconds(nanosMax);
        throw new ContenderFailure(contender + ": " + otherwise + " within " + seconds + " s");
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
   * For as long as a replica gets on: large commands on busy cores can leave it minutes behind.
   *
   * @param standstillNanosMax how long it may apply nothing
   */
  void untilApplied(String replica, LongSupplier applied, long goal, long standstillNanosMax) {
    for (long at = applied.getAsLong(); at < goal; at = applied.getAsLong()) {
      long reached = at;
      until(
          replica + " did not catch up: it has applied " + at + " of " + goal + ", and no more",
          standstillNanosMax,
          () -> applied.getAsLong() > reached);
    }
  }
}
