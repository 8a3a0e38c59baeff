// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.probe;

import java.time.Duration;

/**
 * The concurrency and time limits of a {@link StoreProbe}.
 *
 * @param writers the number of writers that race for one key
 * @param rounds the maximum number of rounds in each race
 * @param raceTime the time limit of each race; a minimum number of rounds always runs
 * @param attemptTimeout the timeout of one request
 * @param timeMax the total time that the probe may spend without getting definite results; after
 *     that, the remaining checks are reported as unknown
 */
public record ProbeOptions(
    int writers, int rounds, Duration raceTime, Duration attemptTimeout, Duration timeMax) {

  /**
   * Options for a quick test of the store, which takes a few seconds. A node runs this test before
   * it creates a group.
   */
  public static final ProbeOptions QUICK =
      new ProbeOptions(
          16, 60, Duration.ofMillis(600), Duration.ofSeconds(5), Duration.ofSeconds(30));

  /**
   * Options for a more thorough test, which an operator can run before using a store in production.
   */
  public static final ProbeOptions THOROUGH =
      new ProbeOptions(
          32, 200, Duration.ofSeconds(20), Duration.ofSeconds(10), Duration.ofMinutes(2));

  /**
   * Returns a copy with longer timeouts, for retrying after the given number of inconclusive
   * probes.
   */
  ProbeOptions withLongerTimeouts(int times) {
    int factor = 1 << Math.min(times, 4);
    return new ProbeOptions(
        writers,
        rounds,
        raceTime,
        attemptTimeout.multipliedBy(factor),
        timeMax.multipliedBy(factor));
  }

  /** Validates that there are at least two writers and at least one round. */
  public ProbeOptions {
    if (writers < 2 || rounds < 1) {
      throw new IllegalArgumentException(
          "writers must be at least 2 and rounds at least 1, but got "
              + writers
              + " and "
              + rounds);
    }
  }
}
