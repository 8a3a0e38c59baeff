// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.storage;

import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.Actor;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.SnapshotStore;
import io.quorate.core.protocol.Now;
import io.quorate.core.runtime.ReplicaLogger;
import io.quorate.core.runtime.shared.DiskMonitor;
import io.quorate.core.runtime.shared.HaltController;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Verifies the snapshots that were not fully read at startup, newest first, and requests a new
 * snapshot if one is damaged. It is throttled to avoid slowing other work.
 */
public final class SnapshotScrubber implements Actor, AutoCloseable {
  private static final Logger LOG = ReplicaLogger.of(SnapshotScrubber.class);
  private static final int BYTES_PER_TURN = 1 << 20;
  // The pause between reads, which limits verification to 100 MiB/s.
  private static final long PAUSE_NANOS = 10_000_000;

  private final SnapshotStore store;
  private final DiskMonitor disk;
  private final Runnable wakeApplyLoop;
  private final HaltController halt;
  private final List<SnapshotRef> deferred;
  private final ArrayDeque<SnapshotRef> pending; // Guarded by this.
  private @Nullable InputStream reading; // Guarded by this.

  public SnapshotScrubber(
      SnapshotStore store, DiskMonitor disk, Runnable wakeApplyLoop, HaltController halt) {
    this.store = store;
    this.disk = disk;
    this.wakeApplyLoop = wakeApplyLoop;
    this.halt = halt;
    this.deferred = store.unverified();
    this.pending = new ArrayDeque<>(deferred);
  }

  /** Returns true if verification of this snapshot was deferred at startup. Thread-safe. */
  boolean wasDeferred(SnapshotRef snapshot) {
    return deferred.contains(snapshot);
  }

  /** Returns true if snapshots remain to be verified. */
  public synchronized boolean hasWork() {
    return !pending.isEmpty();
  }

  @Override
  public Workload workload() {
    return Workload.SLOW;
  }

  @Override
  public synchronized long turn(Now now) {
    SnapshotRef snapshot = pending.peekLast();
    if (snapshot == null || halt.isHalted()) {
      return Long.MAX_VALUE;
    }
    // Another thread may have pruned the snapshot, verified it or found it damaged.
    if (!store.unverified().contains(snapshot) || !readMore(snapshot)) {
      closeStream();
      pending.removeLast();
      replaceIfLost(snapshot);
    }
    return now.monotonicNanos() + PAUSE_NANOS;
  }

  private boolean readMore(SnapshotRef snapshot) {
    try {
      if (reading == null) {
        reading = store.open(snapshot);
      }
      return reading.readNBytes(BYTES_PER_TURN).length == BYTES_PER_TURN;
    } catch (IOException | StorageFault e) {
      LOG.warn("cannot verify {}: {}", snapshot, e.getMessage());
      return false;
    }
  }

  /**
   * Requests a new snapshot unless the store still has an intact one that is at least as recent as
   * the given snapshot. Thread-safe.
   */
  void replaceIfLost(SnapshotRef snapshot) {
    for (SnapshotRef listed : store.list()) {
      if (listed.slot() >= snapshot.slot()) {
        return;
      }
    }
    disk.onSnapshotLost();
    wakeApplyLoop.run();
  }

  @Override
  public synchronized void close() {
    pending.clear();
    closeStream();
  }

  private void closeStream() {
    if (reading != null) {
      try {
        reading.close();
      } catch (IOException e) {
        LOG.debug("failed to close a snapshot stream", e);
      }
      reading = null;
    }
  }
}
