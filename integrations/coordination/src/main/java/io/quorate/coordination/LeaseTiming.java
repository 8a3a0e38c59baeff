// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import java.time.Duration;

/**
 * The intervals that follow from a lease. A holder gives up one lease after it <em>sent</em> its
 * last confirmed renewal. The group's countdown starts later and is 20% longer, which covers
 * different clock rates and leaves the holder time to stop.
 */
final class LeaseTiming {
  /** The state machine also uses this value, so a change needs a new state machine version. */
  static final Duration DEFAULT = Duration.ofSeconds(10);

  /** The state machine waits for a lease of this length after a recovery. */
  static final Duration MAX = Duration.ofMinutes(5);

  /** How often a parked waiter renews. The state machine drops one that misses two renewals. */
  static final Duration PARKED_RENEWAL = Duration.ofHours(1);

  /** The longest wait for a single response. */
  static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);

  static final Duration RETRY_DELAY = Duration.ofMillis(100);

  private LeaseTiming() {}

  static void check(Duration lease) {
    if (lease.compareTo(Duration.ofSeconds(1)) < 0 || lease.compareTo(MAX) > 0) {
      throw new IllegalArgumentException(
          "a lease must be between 1 second and 5 minutes. Renewals extend it, so it"
              + " can be shorter than the work");
    }
  }

  static long renewalNanos(Duration lease) {
    return lease.toNanos() / 4;
  }

  /** Returns how long a holder waits for a response before it sends another renewal. */
  static long resendNanos(Duration lease) {
    return lease.toNanos() / 8;
  }

  /** Returns the time without a renewal after which the group starts its countdown. */
  static long overdueNanos(Duration lease) {
    return lease.toNanos() * 3 / 10;
  }

  static long countdownNanos(Duration lease) {
    return lease.toNanos() * 12 / 10;
  }
}
