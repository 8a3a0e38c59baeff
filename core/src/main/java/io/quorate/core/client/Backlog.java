// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Predicts how long a queue's backlog lasts from its start, if no more calls arrive. Not
 * thread-safe.
 */
final class Backlog {
  /**
   * Thread-safe totals. The sessions of a client share them, because they get unequal shares of the
   * group's capacity, and a slow session speeds up when the others finish.
   */
  static final class Totals {
    private final AtomicLong calls = new AtomicLong();
    private final AtomicLong results = new AtomicLong();
    private volatile long overloadedUntilNanos = Long.MIN_VALUE;
  }

  private final Totals totals;
  private long startNanos;
  private long callsBefore;
  private long resultsBefore;
  private long excessPeak;

  Backlog(Totals totals) {
    this.totals = totals;
  }

  /** Records that the queue is still short. */
  void restart(long nowNanos) {
    startNanos = nowNanos;
    callsBefore = totals.calls.get();
    resultsBefore = totals.results.get();
    excessPeak = callsBefore - resultsBefore;
  }

  void onCalls(int count) {
    excessPeak = Math.max(excessPeak, totals.calls.getAndAdd(count) - totals.results.get());
  }

  void onResult() {
    totals.results.incrementAndGet();
  }

  /** Records a refusal, after which the totals no longer show how many calls are offered. */
  void onShed(long timeoutNanos, long nowNanos) {
    totals.overloadedUntilNanos = nowNanos + timeoutNanos;
  }

  /** Returns true if any queue of the client has refused a call within the last timeout. */
  boolean isOverloaded(long nowNanos) {
    return nowNanos < totals.overloadedUntilNanos;
  }

  /** Returns true if the queue is likely to drain without shedding. */
  boolean isTemporary(long timeoutNanos, long nowNanos) {
    return !isOverloaded(nowNanos) && (isShrinking() || endsWithin(timeoutNanos, nowNanos));
  }

  /** Returns true if results are catching up with calls, for example after a pause. */
  private boolean isShrinking() {
    return totals.calls.get() - totals.results.get() < excessPeak;
  }

  /** Returns true if the calls since the start take at most the given time, at the rate so far. */
  private boolean endsWithin(long timeoutNanos, long nowNanos) {
    double results = (double) (totals.results.get() - resultsBefore);
    double calls = Math.max(results, (double) (totals.calls.get() - callsBefore));
    return calls * (double) (nowNanos - startNanos) <= results * (double) timeoutNanos;
  }
}
