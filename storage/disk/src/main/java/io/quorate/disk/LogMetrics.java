// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the syncs of a log store. The writer thread updates the counters, and any thread may read
 * them.
 */
public final class LogMetrics {
  /**
   * The minimum interval between periodic fsyncs of the sync marker. The marker is synced by the
   * first write after the interval has elapsed.
   */
  private static final long MARKER_LAG_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final AtomicLong syncs = new AtomicLong();
  private final AtomicLong markerSyncs = new AtomicLong();

  private long markerSyncedNanos = System.nanoTime();

  LogMetrics() {}

  /**
   * Returns the number of fsyncs of the log and the sync marker, excluding RocksDB's background
   * syncs.
   */
  public long syncs() {
    return syncs.get();
  }

  /** Returns the number of fsyncs of the sync marker file. */
  public long markerSyncs() {
    return markerSyncs.get();
  }

  void recordSync() {
    syncs.incrementAndGet();
  }

  boolean isMarkerSyncDue() {
    return System.nanoTime() - markerSyncedNanos > MARKER_LAG_NANOS;
  }

  void recordMarkerSync() {
    syncs.incrementAndGet();
    markerSyncs.incrementAndGet();
    markerSyncedNanos = System.nanoTime();
  }
}
