// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.pacing;

/**
 * A token bucket that limits the rate of PUT requests, and therefore the storage bill. Instead of a
 * token count, it stores the time at which the bucket will be full again.
 */
public final class TokenBucket {
  private static final long NANOS_PER_SECOND = 1_000_000_000L;

  private final long intervalNanos;
  private final long burstNanos;
  private long fullAt = Long.MIN_VALUE;

  /**
   * Creates a full bucket.
   *
   * @param perSecond tokens added per second, or 0 for no limit
   * @param burst the capacity in tokens
   */
  public TokenBucket(int perSecond, int burst) {
    this.intervalNanos = perSecond == 0 ? 0 : NANOS_PER_SECOND / perSecond;
    this.burstNanos = intervalNanos * (burst - 1);
  }

  /**
   * Returns the time at which the next token becomes available. A value at or before {@code now}
   * means that one is available immediately.
   */
  public long nextTokenNanos(long now) {
    return fullAt == Long.MIN_VALUE || intervalNanos == 0 ? now : fullAt - burstNanos;
  }

  /** Returns true if more than half of the tokens are used, not counting the last one taken. */
  boolean isLow(long now) {
    return fullAt != Long.MIN_VALUE && fullAt - now > intervalNanos + burstNanos / 2;
  }

  /**
   * Consumes a token. If none is available, the balance goes negative, which delays the next token.
   */
  public void take(long now) {
    if (fullAt == Long.MIN_VALUE || fullAt - now < 0) {
      fullAt = now;
    }
    fullAt += intervalNanos;
  }
}
