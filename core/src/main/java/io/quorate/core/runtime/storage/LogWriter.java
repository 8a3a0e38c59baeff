// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.storage;

import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.Entry;
import io.quorate.core.port.Actor;
import io.quorate.core.port.LogStore;
import io.quorate.core.port.LogStore.NoSpace;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.runtime.shared.ActorWaker;
import io.quorate.core.runtime.shared.PeerSender;
import io.quorate.core.runtime.shared.SharedState;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jctools.queues.atomic.SpscUnboundedAtomicArrayQueue;

/**
 * Makes writes durable with group commit: writes that arrive during one sync share the next.
 * Messages that depend on a write are sent only after its sync. Rule: Persist before responding.
 */
public final class LogWriter implements Actor {
  /**
   * The maximum number of bytes per group commit. A larger group would delay the acknowledgement of
   * its first write and gain little throughput.
   */
  private static final long GROUP_BYTES_MAX = 4L << 20;

  /** The size of the queued entries above which the replica accepts no more from its peers. */
  private static final long BACKLOG_BYTES_MAX = 64L << 20;

  /** The retry interval while the disk is full. */
  private static final long RETRY_INTERVAL_NANOS = 500_000_000;

  /**
   * How long after the last write the log's files are closed. Reopening them takes microseconds.
   */
  private static final long IDLE_NANOS = 2_000_000_000;

  private record Request(DurableWrite write, long appendBytes, List<Outgoing> releases) {}

  // A leader limits its own proposals, and a follower checks isBacklogged().
  private final SpscUnboundedAtomicArrayQueue<Request> queue =
      new SpscUnboundedAtomicArrayQueue<>(64);
  private final AtomicLong queuedBytes = new AtomicLong();
  private final SharedState shared;
  private final LogStore store;
  private final PeerSender sender;
  public final ActorWaker waker = new ActorWaker();

  // The writes of the next group commit. They are kept for a retry if the disk is full.
  private final List<DurableWrite> group = new ArrayList<>();
  private long bytes;
  private long token;
  private long repaired;
  private boolean synced;

  // Whether the store has been opened or written since releaseNanos was set.
  private boolean used = true;
  private long releaseNanos;

  public LogWriter(SharedState shared) {
    this.shared = shared;
    this.store = shared.storage.log();
    this.sender = new PeerSender(shared);
  }

  /** Queues a write. The replica loop calls this method and then wakes the writer. */
  public void offer(DurableWrite write, List<Outgoing> releases) {
    long appendBytes = 0;
    for (Entry entry : write.append()) {
      appendBytes += entry.sizeBytes();
    }
    queuedBytes.addAndGet(appendBytes);
    queue.add(new Request(write, appendBytes, releases));
  }

  /** Returns true if too many entries are waiting for a slow or hung disk. Thread-safe. */
  public boolean isBacklogged() {
    return queuedBytes.get() > BACKLOG_BYTES_MAX;
  }

  @Override
  public Workload workload() {
    return Workload.DISK;
  }

  @Override
  public long turn(Now now) {
    if (shared.halt.isHalted()) {
      return Long.MAX_VALUE;
    }
    if (group.isEmpty()) {
      takeGroup();
    }
    if (group.isEmpty()) {
      checkFreeSpace(0, now);
      return whileIdle(now);
    }
    long begunNanos = shared.clock.monotonicNanos();
    try {
      store.write(group);
    } catch (NoSpace full) {
      if (shared.disk.onNoSpace(full)) {
        reportFreeSpace();
      }
      return now.monotonicNanos() + RETRY_INTERVAL_NANOS;
    }
    group.clear();
    used = true;
    if (synced) {
      shared.metrics.syncs().increment();
      shared.metrics.syncTimes().add(shared.clock.monotonicNanos() - begunNanos, 1);
    }
    shared.metrics.logBytesWritten().add(bytes);
    if (repaired > 0) {
      shared.metrics.entriesRepaired().add(repaired);
      shared.tasks.onRepaired();
    }
    sender.flush();
    checkFreeSpace(bytes, now);
    if (queue.isEmpty()) {
      shared.queue.reportInline(new Event.Persisted(token));
    } else {
      // More writes are queued, so do not run the replica loop on this thread, which would delay
      // them.
      shared.queue.report(new Event.Persisted(token));
    }
    return queue.isEmpty() ? whileIdle(now) : now.monotonicNanos();
  }

  /** Releases the store's resources if that is due, and returns the time of the next turn. */
  private long whileIdle(Now now) {
    if (used) {
      used = false;
      releaseNanos = now.monotonicNanos() + IDLE_NANOS;
    } else if (now.monotonicNanos() >= releaseNanos) {
      releaseNanos = Long.MAX_VALUE;
      store.releaseResources();
    }
    // Writes check the free space themselves, so the check after the last one can share this turn.
    return shared.disk.hasSpace()
        ? releaseNanos
        : Math.min(releaseNanos, shared.disk.nextCheckNanos());
  }

  private void checkFreeSpace(long written, Now now) {
    if (shared.disk.onWrite(written, now)) {
      reportFreeSpace();
    }
  }

  private void reportFreeSpace() {
    shared.queue.report(new Event.Room(shared.disk.hasSpace()));
    shared.tasks.wake(); // Wake the apply loop, which may take a snapshot to free space.
  }

  /** Moves queued writes into the next group commit, up to the size limit. */
  private void takeGroup() {
    bytes = 0;
    repaired = 0;
    synced = false;
    for (Request next = queue.poll(); next != null; next = queue.poll()) {
      group.add(next.write);
      sender.enqueue(next.releases);
      token = next.write.token();
      synced |= !next.write.isNote();
      bytes += next.appendBytes;
      queuedBytes.addAndGet(-next.appendBytes);
      for (Entry entry : next.write.repair()) {
        bytes += entry.sizeBytes();
        repaired++;
      }
      if (bytes >= GROUP_BYTES_MAX) {
        break;
      }
    }
  }
}
