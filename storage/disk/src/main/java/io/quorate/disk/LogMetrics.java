// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Counters of a log store. The writer thread updates them, and any thread may read them. */
public final class LogMetrics {
  /**
   * The minimum interval between periodic fsyncs of the sync marker. The marker is synced by the
   * first write after the interval has elapsed.
   */
  private static final long MARKER_LAG_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final AtomicLong groups = new AtomicLong();
  private final AtomicLong syncs = new AtomicLong();
  private final AtomicLong markerSyncs = new AtomicLong();
  private final AtomicLong entries = new AtomicLong();
  private final AtomicLong bytes = new AtomicLong();
  private long markerSyncedNanos = System.nanoTime();

  LogMetrics() {}

  /** Returns the number of write groups (atomic batches of writes) stored so far. */
  public long groups() {
    return groups.get();
  }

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

  /** Returns the number of entries appended. */
  public long entries() {
    return entries.get();
  }

  /** Returns the bytes written to the log. RocksDB writes them again when it flushes a memtable. */
  public long bytes() {
    return bytes.get();
  }

  void recordWrite(long batchBytes, int appended, boolean synced) {
    groups.incrementAndGet();
    bytes.addAndGet(batchBytes);
    entries.addAndGet(appended);
    if (synced) {
      syncs.incrementAndGet();
    }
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
