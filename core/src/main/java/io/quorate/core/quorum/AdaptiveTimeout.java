// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.quorum;

import io.quorate.core.protocol.Now;
import java.time.Duration;
import java.util.Map;

/**
 * An election timeout that adapts to observed heartbeat delays. Followers use it to detect a failed
 * leader, and the leader uses it to detect a lost quorum.
 *
 * <p>While heartbeats are on time, the configured timeout applies. If load, network latency or
 * garbage collection delays them, it grows to the heartbeat interval plus three times the longest
 * recent delay, up to a limit. Operators therefore need not know in advance how slow the machines
 * are. The recorded delay decays with a half-life of about 20 s.
 *
 * <p>The timeout is never shorter than configured, because leader leases and the voting rules
 * assume that minimum.
 */
public final class AdaptiveTimeout {
  /** The status detail with the current lower bound of the timeout. */
  public static final String MIN_DETAIL = "election_timeout_min_ms";

  /** The status detail with the current upper bound of the timeout. */
  public static final String MAX_DETAIL = "election_timeout_max_ms";

  /** The status detail with the heartbeat delay that has increased the timeout, or 0. */
  public static final String DELAY_DETAIL = "heartbeat_delay_ms";

  private static final long DELAY_MULTIPLIER = 3;
  private static final long SECOND = 1_000_000_000;

  /** The number of seconds after which a recorded delay has fully decayed. */
  private static final long DECAY_SECONDS = 900;

  /**
   * The length of the warm-up period that starts with the first heartbeat. Heartbeat delays in this
   * period are mostly caused by class loading, so they are discarded after twice this time.
   */
  private static final long WARMUP_NANOS = 3 * SECOND;

  private final long minNanos;
  private final long limitNanos;
  private final double spread;
  private final long intervalNanos;
  private long lateNanos;
  private long lastDecayNanos;
  private boolean started;
  private long startNanos;
  private long longestSinceStartNanos;

  /**
   * Creates a timeout with no recorded delays.
   *
   * @param minNanos the lower bound of the randomized timeout
   * @param maxNanos its upper bound while heartbeats are on time
   * @param limitNanos the limit to which the upper bound may grow
   * @param intervalNanos the expected heartbeat interval
   */
  public AdaptiveTimeout(long minNanos, long maxNanos, long limitNanos, long intervalNanos) {
    this.minNanos = minNanos;
    this.spread = (double) maxNanos / minNanos;
    this.limitNanos = limitNanos;
    this.intervalNanos = intervalNanos;
  }

  /** Returns the default limit of the timeout: 3 seconds, or the given timeout if it is longer. */
  public static Duration defaultLimit(Duration timeout) {
    Duration limit = Duration.ofSeconds(3);
    return timeout.compareTo(limit) > 0 ? timeout : limit;
  }

  /**
   * Records the time between two heartbeats. The first heartbeat is always treated as late, which
   * lengthens the timeout while the JVM is warming up.
   */
  public void recordHeartbeat(long gapNanos, Now now) {
    long late = gapNanos - intervalNanos;
    if (!started) {
      started = true;
      startNanos = now.monotonicNanos();
      late = Math.max(late, (2 * minNanos - intervalNanos) / DELAY_MULTIPLIER);
    } else if (now.monotonicNanos() - startNanos >= WARMUP_NANOS) {
      longestSinceStartNanos = Math.max(longestSinceStartNanos, late);
    }
    if (late > lateNanos) {
      lateNanos = late;
      lastDecayNanos = now.monotonicNanos();
    }
  }

  /**
   * Returns true if the timer that was due at {@code dueNanos} fired so late that this process was
   * probably paused. The timeout then does not indicate a peer failure, because the expected
   * messages may have arrived and still be unread.
   */
  public boolean isTimerLate(long dueNanos, Now now) {
    return now.monotonicNanos() - dueNanos > intervalNanos / 2;
  }

  /** Returns the current lower bound of the timeout. */
  public long minNanos(Now now) {
    decay(now.monotonicNanos());
    long wanted = intervalNanos + DELAY_MULTIPLIER * lateNanos;
    return Math.max(minNanos, Math.min((long) (limitNanos / spread), wanted));
  }

  /** Returns the current upper bound of the timeout. */
  public long maxNanos(Now now) {
    return (long) (minNanos(now) * spread);
  }

  /**
   * Doubles a timeout from the current range after failed elections. The range ends at twice the
   * limit, unless the configured timeout would grow further. Otherwise late heartbeats would
   * multiply the longest backoff.
   */
  public long backOff(long timeoutNanos, int doublings, Now now) {
    double capNanos = Math.max((double) (minNanos << doublings), 2.0 * limitNanos / spread);
    return Math.min(timeoutNanos << doublings, (long) (timeoutNanos * (capNanos / minNanos(now))));
  }

  /** Returns the maximum value to which the election timeout can grow. */
  public long limitNanos() {
    return limitNanos;
  }

  /** Adds the current timeout to the details of a status report. */
  public void addDetails(Map<String, String> details, Now now) {
    long min = minNanos(now);
    details.put("patience", describe(now));
    details.put(MIN_DETAIL, Long.toString(min / 1_000_000));
    details.put(MAX_DETAIL, Long.toString(maxNanos(now) / 1_000_000));
    details.put(DELAY_DETAIL, Long.toString(min == minNanos ? 0 : lateNanos / 1_000_000));
  }

  /** Describes the current timeout and the reason for any increase. */
  public String describe(Now now) {
    long min = minNanos(now);
    String range =
        "election timeout " + min / 1_000_000 + " to " + maxNanos(now) / 1_000_000 + " ms";
    return min == minNanos
        ? range
        : range + " (heartbeats were up to " + lateNanos / 1_000_000 + " ms late)";
  }

  private void decay(long nowNanos) {
    long seconds = (nowNanos - lastDecayNanos) / SECOND;
    if (seconds >= DECAY_SECONDS) {
      lateNanos = 0;
      lastDecayNanos = nowNanos;
    } else if (seconds > 0) {
      for (long i = 0; i < seconds; i++) {
        lateNanos -= lateNanos >> 5;
      }
      lastDecayNanos += seconds * SECOND;
    }
    if (nowNanos - startNanos >= 2 * WARMUP_NANOS) {
      lateNanos = Math.min(lateNanos, longestSinceStartNanos);
    }
  }
}
