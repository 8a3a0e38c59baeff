// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.time;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Exponential backoff. The upper bound of the delay starts at a minimum and doubles after each
 * failure, up to a maximum. Delays are random, so that callers that failed together do not retry
 * together. All results are in nanoseconds. Not thread-safe.
 */
public final class Backoff {
  private static final int SKIPS_MAX = 8;
  private static final int ELECTION_RETRIES = 12;
  private static final int ELECTION_CEILING_FACTOR = 4;
  private static final int SLOW_GROWTH_DIVISOR = 16;
  private static final long STABLE_CONNECTION_NANOS = 1_000_000_000L;

  private final long minNanos;
  private final long maxNanos;
  private final RandomGenerator random;
  private long ceilingNanos;
  private int failures;
  private int skips;
  private boolean growsSlowly;

  /** Creates a backoff with no recorded failures. */
  public Backoff(Duration min, Duration max, RandomGenerator random) {
    this.minNanos = min.toNanos();
    this.maxNanos = max.toNanos();
    this.random = random;
    this.ceilingNanos = minNanos;
  }

  /**
   * Records a failure, and returns a random delay between the minimum and the current upper bound.
   */
  public long next() {
    return minNanos + random.nextLong(Math.max(1, countFailure() - minNanos + 1));
  }

  /**
   * Returns the next delay like {@link #next}, but keeps it short while an election may be running,
   * so that the new leader is found quickly.
   */
  public long nextDuringElection() {
    long delay = next();
    if (failures <= ELECTION_RETRIES) {
      ceilingNanos = Math.min(ceilingNanos, ELECTION_CEILING_FACTOR * minNanos);
    }
    return delay;
  }

  /**
   * Records a lost or failed connection, and returns a random delay between 50% and 100% of the
   * current upper bound.
   *
   * @param uptimeNanos how long the connection was usable; more than a second resets the backoff
   */
  public long afterDisconnect(long uptimeNanos) {
    if (uptimeNanos > STABLE_CONNECTION_NANOS) {
      reset();
    }
    return jittered(countFailure());
  }

  /**
   * Returns a random delay for the given attempt, starting at 1. Use this if the caller counts
   * attempts itself.
   */
  public long afterAttempt(int attempt) {
    int doublings = Math.min(Math.max(0, attempt - 1), Long.numberOfLeadingZeros(minNanos) - 2);
    return 1 + Math.floorMod(random.nextLong(), Math.min(maxNanos, minNanos << doublings));
  }

  /** Returns a random delay between {@code nanos / 2} and {@code nanos}. */
  public long jittered(long nanos) {
    return nanos - random.nextLong(nanos / 2 + 1);
  }

  /**
   * Makes the upper bound grow by a sixteenth instead of doubling, until the next reset. This suits
   * a planned pause, because the last delay is then only a small fraction of the pause.
   */
  public void growSlowly() {
    growsSlowly = true;
  }

  /**
   * Returns true if a redirect may be followed without a delay. Only the first few after a reset
   * may, because two replicas name each other during a leadership transfer.
   */
  public boolean trySkip() {
    return skips++ < SKIPS_MAX;
  }

  /** Resets the backoff to its minimum. */
  public void reset() {
    failures = 0;
    skips = 0;
    growsSlowly = false;
    ceilingNanos = minNanos;
  }

  /** Raises the upper bound of the delay, and returns its previous value. */
  private long countFailure() {
    long ceiling = ceilingNanos;
    failures++;
    boolean slow = growsSlowly && failures > ELECTION_RETRIES;
    ceilingNanos = Math.min(maxNanos, ceiling + (slow ? ceiling / SLOW_GROWTH_DIVISOR : ceiling));
    return ceiling;
  }
}
