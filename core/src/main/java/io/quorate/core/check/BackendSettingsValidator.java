// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.check;

import java.time.Duration;

/**
 * Validates a backend's settings. A failed check throws an {@link IllegalArgumentException} that
 * names the key in the configuration file.
 *
 * @param section the prefix of the keys, such as {@code quorate.raft}
 */
public record BackendSettingsValidator(String section) {
  /** Checks a condition. The error message is the key followed by {@code problem}. */
  public void require(boolean condition, String key, String problem) {
    if (!condition) {
      throw new IllegalArgumentException(section + "." + key + " " + problem);
    }
  }

  /** Checks that a duration is positive. */
  public void requirePositive(Duration value, String key) {
    require(!value.isNegative() && !value.isZero(), key, "must be positive, was " + value);
  }

  /** Checks that a value is at least {@code min}. */
  public void requireAtLeast(long value, long min, String key) {
    require(value >= min, key, "must be at least " + min + ", was " + value);
  }

  /** Checks that a value is between {@code min} and {@code max}, inclusive. */
  public void requireBetween(long value, long min, long max, String key) {
    require(
        value >= min && value <= max,
        key,
        "must be between " + min + " and " + max + ", was " + value);
  }

  /**
   * Checks that a duration is between zero and {@code max}, which must be a whole number of
   * seconds.
   */
  public void requireAtMost(Duration value, Duration max, String key) {
    require(
        !value.isNegative() && value.compareTo(max) <= 0,
        key,
        "must be between 0 and " + max.toSeconds() + " s, was " + value);
  }

  /**
   * Checks that the maximum clock drift is between 0 and 50%. Leader leases are shortened by this
   * fraction.
   */
  public void checkClockDrift(double fraction) {
    require(
        fraction >= 0 && fraction <= 0.5,
        "clock-drift-max-permille",
        "must be between 0 and 500, was " + Math.round(fraction * 1000));
  }

  /** Checks that the maximum of an adaptive timeout is not less than its initial value. */
  public void checkAdaptiveLimit(
      Duration limit, String limitKey, Duration timeout, String timeoutName) {
    require(
        limit.compareTo(timeout) >= 0,
        limitKey,
        "must be at least the "
            + timeoutName
            + " ("
            + formatMillis(timeout)
            + "), was "
            + formatMillis(limit));
  }

  /**
   * Checks a randomized election timeout against its adaptive limit and the heartbeat interval.
   *
   * @param candidatesName the protocol's word for replicas that try to become the leader
   */
  public void checkElectionTimeout(
      Duration min, Duration max, Duration limit, Duration heartbeat, String candidatesName) {
    String range = formatMillis(min) + " .. " + formatMillis(max);
    require(
        max.compareTo(min) > 0,
        "election-timeout",
        "must be a range, so that "
            + candidatesName
            + " do not repeatedly time out together; was "
            + range);
    checkAdaptiveLimit(limit, "election-timeout-max", max, "maximum election-timeout");
    require(
        heartbeat.multipliedBy(3).compareTo(min) <= 0,
        "heartbeat-interval",
        "must be at most a third of the minimum election-timeout ("
            + formatMillis(min)
            + "), was "
            + formatMillis(heartbeat));
  }

  private static String formatMillis(Duration duration) {
    return duration.toMillis() + " ms";
  }
}
