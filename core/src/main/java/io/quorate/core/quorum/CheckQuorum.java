// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.quorum;

import io.quorate.core.protocol.Now;

/**
 * Tells a leader that it has lost its majority, so that it steps down before others wait for it in
 * vain. Lives as long as one leadership.
 */
final class CheckQuorum {
  private final AdaptiveTimeout patience;
  private final long sinceNanos;
  private long heardNanos;
  private long excusedNanos = Long.MIN_VALUE;

  /** The leadership begins; those who gave it may take long to answer for the first time. */
  CheckQuorum(AdaptiveTimeout patience, Now now) {
    this.patience = patience;
    this.sinceNanos = now.monotonicNanos();
    this.heardNanos = now.monotonicNanos();
  }

  /** Nobody was asked to speak before this instant, see {@link Quiescence}. */
  void excuse(long untilNanos) {
    if (untilNanos > heardNanos && heardNanos != sinceNanos) {
      heardNanos = untilNanos;
      excusedNanos = untilNanos;
    }
  }

  /**
   * Whether a majority has been silent for too long.
   *
   * @param quorumHeardNanos by then each of a majority was heard; the beginning of the leadership
   *     if they were not
   * @param dueNanos when this was to be asked: whoever asks late may have answers still to read
   */
  boolean isTooLong(long quorumHeardNanos, long dueNanos, Now now) {
    if (quorumHeardNanos > heardNanos) {
      patience.heard(quorumHeardNanos - heardNanos, now);
      heardNanos = quorumHeardNanos;
    }
    boolean excused = heardNanos == sinceNanos || patience.overslept(dueNanos, now);
    long bearable = excused ? patience.mostNanos() : patience.maxNanos(now);
    return now.monotonicNanos() - Math.max(quorumHeardNanos, excusedNanos) >= bearable;
  }
}
