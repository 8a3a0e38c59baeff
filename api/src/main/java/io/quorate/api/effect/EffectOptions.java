// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.effect;

import java.time.Duration;

/**
 * Concurrency, timeout and retry options for one effect type.
 *
 * @param atOnce the maximum number of concurrent attempts
 * @param timeout the time limit for each attempt
 * @param attempts the number of failed attempts after which an effect becomes a dead letter
 * @param firstPause the backoff after the first failure, which doubles with each further failure
 * @param longestPause the maximum backoff
 */
public record EffectOptions(
    int atOnce, Duration timeout, int attempts, Duration firstPause, Duration longestPause) {

  /**
   * The upper limit for the retry backoff. A longer duration could overflow when it is added to a
   * nanosecond timestamp.
   */
  private static final Duration MAX_PAUSE = Duration.ofDays(36_500);

  /**
   * The defaults: 8 concurrent attempts, a 30 s timeout, and 25 attempts with a backoff from 200 ms
   * to 5 minutes (about 70 minutes in total).
   */
  public static final EffectOptions DEFAULT =
      new EffectOptions(
          8, Duration.ofSeconds(30), 25, Duration.ofMillis(200), Duration.ofMinutes(5));

  /**
   * Checks that all counts and durations are positive. The longest pause is capped at 100 years.
   */
  public EffectOptions {
    if (atOnce < 1 || attempts < 1) {
      throw new IllegalArgumentException(
          "atOnce and attempts must both be at least 1, but got " + atOnce + " and " + attempts);
    }
    positive(timeout, "timeout");
    positive(firstPause, "firstPause");
    positive(longestPause, "longestPause");
    if (longestPause.compareTo(MAX_PAUSE) > 0) {
      longestPause = MAX_PAUSE;
    }
  }

  /** Returns a copy with the given maximum number of concurrent attempts. */
  public EffectOptions withAtOnce(int limit) {
    return new EffectOptions(limit, timeout, attempts, firstPause, longestPause);
  }

  /** Returns a copy with the given timeout per attempt. */
  public EffectOptions withTimeout(Duration time) {
    return new EffectOptions(atOnce, time, attempts, firstPause, longestPause);
  }

  /** Returns a copy with the given attempt limit, initial backoff and maximum backoff. */
  public EffectOptions withAttempts(int limit, Duration first, Duration longest) {
    return new EffectOptions(atOnce, timeout, limit, first, longest);
  }

  /** Returns the backoff after the given attempt fails. Attempts are numbered from 1. */
  public Duration pauseAfter(int attempt) {
    Duration pause = firstPause;
    for (int i = 1; i < attempt && pause.compareTo(longestPause) < 0; i++) {
      pause = pause.multipliedBy(2);
    }
    return pause.compareTo(longestPause) < 0 ? pause : longestPause;
  }

  private static void positive(Duration value, String name) {
    if (value.isNegative() || value.isZero()) {
      throw new IllegalArgumentException(name + " must be positive, was " + value);
    }
  }
}
