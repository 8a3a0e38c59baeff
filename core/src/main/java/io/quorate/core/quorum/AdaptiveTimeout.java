// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.quorum;

import io.quorate.core.protocol.Now;

/**
 * For how long a silent leader, or a silent majority, counts as alive. As long as signs of life
 * come on time that is what was configured. Where they come late, because a machine is busy, a line
 * long or a collector at work, it is three times the longest delay seen of late, up to a bound; so
 * nobody has to know in advance how slow the machines will be. Half of what was seen is forgotten
 * in about 20 s.
 *
 * <p>Never shorter than configured: leases and votes rest on that.
 */
public final class AdaptiveTimeout {
  private static final long DELAYS_BORNE = 3;
  private static final long SECOND = 1_000_000_000;

  /** Seconds after which nothing is left of the longest delay. */
  private static final long FORGOTTEN_AFTER = 900;

  /**
   * For so long after the first sign of life, delays are those of processes that load their code.
   * They say nothing of the machines, and are borne only until as long again has shown those.
   */
  private static final long START_NANOS = 3 * SECOND;

  private final long minNanos;
  private final long mostNanos;
  private final double spread;
  private final long intervalNanos;
  private long lateNanos;
  private long fadedNanos;
  private boolean begun;
  private long begunNanos;
  private long longestSinceStartNanos;

  /**
   * Knows of no delays yet.
   *
   * @param minNanos shortest wait
   * @param maxNanos longest wait while signs of life come on time; waits are drawn between the two
   * @param mostNanos what the longest wait may grow to
   * @param intervalNanos how far apart signs of life should be
   */
  public AdaptiveTimeout(long minNanos, long maxNanos, long mostNanos, long intervalNanos) {
    this.minNanos = minNanos;
    this.spread = (double) maxNanos / minNanos;
    this.mostNanos = mostNanos;
    this.intervalNanos = intervalNanos;
  }

  /**
   * Two signs of life were so far apart. The first ones are those of processes that have just
   * started, and are slow: it takes a while until they are expected on time.
   */
  public void heard(long apartNanos, Now now) {
    long late = apartNanos - intervalNanos;
    if (!begun) {
      begun = true;
      begunNanos = now.monotonicNanos();
      late = Math.max(late, (2 * minNanos - intervalNanos) / DELAYS_BORNE);
    } else if (now.monotonicNanos() - begunNanos >= START_NANOS) {
      longestSinceStartNanos = Math.max(longestSinceStartNanos, late);
    }
    if (late > lateNanos) {
      lateNanos = late;
      fadedNanos = now.monotonicNanos();
    }
  }

  /**
   * Whether a timer that ended at {@code dueNanos} says nothing, because this replica itself could
   * not run in time: what it should have heard may still wait to be read.
   */
  public boolean overslept(long dueNanos, Now now) {
    return now.monotonicNanos() - dueNanos > intervalNanos / 2;
  }

  /** The shortest wait by now. */
  public long minNanos(Now now) {
    fade(now.monotonicNanos());
    long wanted = intervalNanos + DELAYS_BORNE * lateNanos;
    return Math.max(minNanos, Math.min((long) (mostNanos / spread), wanted));
  }

  /** The longest wait by now. */
  public long maxNanos(Now now) {
    return (long) (minNanos(now) * spread);
  }

  /** What the longest wait may grow to. */
  public long mostNanos() {
    return mostNanos;
  }

  /** For people: how long it waits, and why. */
  public String describe(Now now) {
    long min = minNanos(now);
    String range = min / 1_000_000 + " to " + maxNanos(now) / 1_000_000 + " ms of silence";
    return min == minNanos
        ? range
        : range + ": signs of life came up to " + lateNanos / 1_000_000 + " ms late";
  }

  private void fade(long nowNanos) {
    long seconds = (nowNanos - fadedNanos) / SECOND;
    if (seconds >= FORGOTTEN_AFTER) {
      lateNanos = 0;
      fadedNanos = nowNanos;
    } else if (seconds > 0) {
      for (long i = 0; i < seconds; i++) {
        lateNanos -= lateNanos >> 5;
      }
      fadedNanos += seconds * SECOND;
    }
    if (nowNanos - begunNanos >= 2 * START_NANOS) {
      lateNanos = Math.min(lateNanos, longestSinceStartNanos);
    }
  }
}
