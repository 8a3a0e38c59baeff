// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.pacing;

/**
 * The linger time: how long a batch collects commands while another batch is in flight. It doubles
 * when the store throttles requests and then decreases gradually.
 */
public final class AdaptiveLinger {
  /**
   * The minimum amount by which the linger time changes. It allows a linger time of zero to grow,
   * which doubling alone would not.
   */
  private static final long STEP_MIN_NANOS = 1_000_000L;

  private final long baseNanos;
  private final long maxNanos;
  private long nanos;

  /** Creates a linger time that starts at {@code baseNanos}. */
  public AdaptiveLinger(long baseNanos, long maxNanos) {
    this.baseNanos = baseNanos;
    this.maxNanos = maxNanos;
    this.nanos = baseNanos;
  }

  /** Returns the current linger time. */
  public long nanos() {
    return nanos;
  }

  /** Doubles the linger time, up to the maximum, after the store has throttled a request. */
  public void grow() {
    nanos = Math.min(maxNanos, Math.max(STEP_MIN_NANOS, 2 * nanos));
  }

  /**
   * Reduces the linger time after a successful write, by 1/16 of its excess over the base value or
   * by 1 ms, whichever is larger.
   */
  public void shrink() {
    long excess = nanos - baseNanos;
    nanos -= excess < STEP_MIN_NANOS ? excess : Math.max(STEP_MIN_NANOS, excess / 16);
  }
}
