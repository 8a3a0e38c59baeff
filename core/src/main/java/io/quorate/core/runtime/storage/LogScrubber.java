// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.storage;

import io.quorate.core.log.Entry;
import io.quorate.core.port.Actor;
import io.quorate.core.port.LogStore.DamagedEntries;
import io.quorate.core.port.LogStore.NoSpace;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.core.runtime.ReplicaLogger;
import io.quorate.core.runtime.shared.SharedState;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Periodically reads the whole log, so that damage is repaired while other replicas still have the
 * entries. It is throttled to avoid slowing other work.
 *
 * <p>It does not detect damaged header copies, which are rewritten at the next startup.
 */
public final class LogScrubber implements Actor {
  private static final Logger LOG = ReplicaLogger.of(LogScrubber.class);
  private static final int BYTES_PER_TURN_MAX = 256 << 10;
  // The pause between reads, which limits scrubbing to about 12 MiB/s.
  private static final long PAUSE_NANOS = 20_000_000;

  private final SharedState shared;
  private final Supplier<ReplicaStatus> status;
  private final long intervalNanos;
  private boolean started;
  private long dueNanos;
  private long nextSlot;
  private long lastSlot;

  public LogScrubber(SharedState shared, Supplier<ReplicaStatus> status) {
    this.shared = shared;
    this.status = status;
    this.intervalNanos = shared.limits.scrubEvery().toNanos();
  }

  @Override
  public Workload workload() {
    return Workload.SLOW;
  }

  @Override
  public long turn(Now now) {
    if (shared.halt.isHalted()) {
      return Long.MAX_VALUE;
    }
    if (!started) {
      started = true; // Delay the first scan, because the whole log was verified at startup.
      dueNanos = now.monotonicNanos() + intervalNanos;
    }
    if (now.monotonicNanos() < dueNanos) {
      return dueNanos;
    }
    if (nextSlot == 0) {
      ReplicaStatus current = status.get();
      nextSlot = current.firstSlot();
      lastSlot = current.durableSlot();
    }
    if (nextSlot <= lastSlot) {
      step();
      if (nextSlot <= lastSlot) {
        return now.monotonicNanos() + PAUSE_NANOS;
      }
    }
    nextSlot = 0;
    shared.metrics.logScrubs().increment();
    dueNanos = now.monotonicNanos() + intervalNanos;
    return dueNanos;
  }

  private void step() {
    List<Entry> entries;
    try {
      entries = shared.storage.log().read(nextSlot, lastSlot, BYTES_PER_TURN_MAX);
    } catch (DamagedEntries damage) {
      shared.reportDamage(damage);
      nextSlot = damage.slots().getLast().slot() + 1;
      return;
    } catch (NoSpace e) {
      LOG.warn("skipping the rest of this scan of the log: {}", e.getMessage());
      nextSlot = lastSlot + 1;
      return;
    }
    if (entries.isEmpty()) {
      // The entries were compacted or truncated during the scan. Continue at the new start of the
      // log, or end the scan.
      long first = status.get().firstSlot();
      nextSlot = first > nextSlot ? first : lastSlot + 1;
    } else {
      nextSlot += entries.size();
    }
  }
}
