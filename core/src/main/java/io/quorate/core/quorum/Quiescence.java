// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.quorum;

import io.quorate.core.protocol.Now;
import java.time.Duration;

/**
 * Lets a group rest that has nothing to tell. After a while without news its leader announces, with
 * each sign of life, a pause before the next one, and nobody's silence counts within a pause. So a
 * process can hold a thousand groups of which most are idle. Any news ends the pause.
 *
 * <p>What a pause hides for as long as it lasts is a leader whose machine vanished; a process that
 * dies is told by its connections. Lives as long as one leadership.
 */
public final class Quiescence {
  /** Rests by default: never. */
  public static final Duration NONE = Duration.ZERO;

  /** Longest pause: consensus time and clients' patience do not stretch further. */
  public static final Duration LONGEST = Duration.ofSeconds(5);

  private static final int QUIET_INTERVALS = 20;

  private final long pauseNanos;
  private final long quietNanos;
  private long newsNanos;
  private long pausedSinceNanos;
  private long pausedUntilNanos;

  /**
   * A leadership begins, which is news.
   *
   * @param pauseNanos to announce; 0: never
   * @param intervalNanos between signs of life while there is news
   */
  public Quiescence(long pauseNanos, long intervalNanos, Now now) {
    this.pauseNanos = pauseNanos;
    this.quietNanos = QUIET_INTERVALS * intervalNanos;
    this.newsNanos = now.monotonicNanos();
    this.pausedSinceNanos = now.monotonicNanos();
    this.pausedUntilNanos = now.monotonicNanos();
  }

  /** Something happened: the next sign of life comes as usual. */
  public void end(Now now) {
    newsNanos = now.monotonicNanos();
    pausedUntilNanos = Math.min(pausedUntilNanos, now.monotonicNanos());
  }

  /**
   * Signs of life leave now.
   *
   * @param settled whether everybody who lives has all there is, and knows so
   * @return the pause to announce with them; 0: none
   */
  public long begin(boolean settled, Now now) {
    if (!settled) {
      end(now);
    }
    long nowNanos = now.monotonicNanos();
    if (pauseNanos == 0 || nowNanos - newsNanos < quietNanos) {
      return 0;
    }
    pausedSinceNanos = nowNanos;
    pausedUntilNanos = nowNanos + pauseNanos;
    return pauseNanos;
  }

  /** Silence counts from here on at the earliest. */
  public long pausedUntilNanos() {
    return pausedUntilNanos;
  }

  /**
   * From when on somebody has been silent.
   *
   * @param contactNanos when it was last heard: since the last pause was announced, or it is
   *     missing
   */
  public long silentSinceNanos(long contactNanos) {
    return contactNanos < pausedSinceNanos
        ? contactNanos
        : Math.max(contactNanos, pausedUntilNanos);
  }
}
