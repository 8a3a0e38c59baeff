// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import static io.quorate.bench.StoredValues.round;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;

/** Counts responses per time interval. Thread-safe. Times come from {@code System.nanoTime}. */
final class ThroughputRecorder {
  static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /**
   * Extra recording time, needed because a run continues until the system has recovered from the
   * fault.
   */
  private static final long EXTRA_NANOS = TimeUnit.SECONDS.toNanos(60);

  private final AtomicLongArray responses;
  private volatile long startNanos;
  private volatile long faultNanos;
  private volatile boolean hasFault;

  /** The elapsed time at which the clock was paused, or -1 while it runs. */
  private volatile long pausedAtNanos = -1;

  /**
   * Creates a recorder that covers the measurement period plus {@link #EXTRA_NANOS}. Later
   * responses are ignored.
   */
  ThroughputRecorder(Duration measured) {
    responses =
        new AtomicLongArray(Math.toIntExact((measured.toNanos() + EXTRA_NANOS) / INTERVAL_NANOS));
  }

  void start(long now) {
    startNanos = now;
    pausedAtNanos = Math.min(pausedAtNanos, 0);
  }

  void pause(long now) {
    pausedAtNanos = Math.max(0, elapsedNanos(now));
  }

  void resume(long now) {
    startNanos = now - elapsedNanos(now);
    pausedAtNanos = -1;
  }

  /** Returns the time since {@link #start}, without the pauses. */
  long elapsedNanos(long now) {
    return pausedAtNanos < 0 ? now - startNanos : pausedAtNanos;
  }

  void recordFault(long now) {
    faultNanos = now;
    hasFault = true;
  }

  void recordResponse(long now) {
    long interval = (now - startNanos) / INTERVAL_NANOS;
    if (interval >= 0 && interval < responses.length()) {
      responses.incrementAndGet((int) interval);
    }
  }

  /** Returns the response counts of all intervals that have ended by {@code now}. */
  ThroughputTimeline timelineUntil(long now) {
    long whole = Math.min(responses.length(), elapsedNanos(now) / INTERVAL_NANOS);
    List<Long> counts = new ArrayList<>();
    for (int i = 0; i < whole; i++) {
      counts.add(responses.get(i));
    }
    return new ThroughputTimeline(
        INTERVAL_NANOS / 1e6, hasFault ? round((faultNanos - startNanos) / 1e6) : null, counts);
  }
}
