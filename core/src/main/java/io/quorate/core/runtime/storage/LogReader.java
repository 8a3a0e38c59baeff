// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.storage;

import io.quorate.api.NodeId;
import io.quorate.core.log.Entry;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.Actor;
import io.quorate.core.port.LogStore.DamagedEntries;
import io.quorate.core.port.LogStore.NoSpace;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.SnapshotStore;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.Now;
import io.quorate.core.runtime.ReplicaLogger;
import io.quorate.core.runtime.shared.ActorWaker;
import io.quorate.core.runtime.shared.SharedState;
import java.util.List;
import org.jctools.queues.atomic.SpscUnboundedAtomicArrayQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Performs the disk I/O for catch-up: reads old entries and snapshot chunks for peers, and writes
 * received chunks. It is separate from the log writer, so that catch-up does not delay
 * acknowledgements.
 */
public final class LogReader implements Actor {
  private static final Logger LOG = ReplicaLogger.of(LogReader.class);
  private static final long NO_SPACE_PAUSE_NANOS = 5_000_000_000L;

  /**
   * A disk operation. It returns the completion event for the protocol, or null if that event is
   * reported later.
   */
  private interface Request {
    @Nullable Event serve(Now now);
  }

  // This queue needs no limit, because the protocol requests at most one log read and a few
  // snapshot chunks per peer at a time.
  private final SpscUnboundedAtomicArrayQueue<Request> queue =
      new SpscUnboundedAtomicArrayQueue<>(8);
  private final SharedState shared;
  private final SnapshotStore snapshots;
  public final SnapshotLeases leases = new SnapshotLeases();
  public final SnapshotServer snapshotServer;
  public final SnapshotScrubber scrubber;
  public final ActorWaker waker;

  /**
   * The event that restarts a snapshot transfer after a chunk could not be written because the disk
   * was full. It is delayed so that the transfer is not retried in a tight loop.
   */
  private Event.@Nullable SnapshotReceived postponed;

  private long postponedUntilNanos;

  /** When to repeat a read for which no file descriptor was free. */
  private long retryNanos = Long.MIN_VALUE;

  public LogReader(SharedState shared) {
    this.shared = shared;
    snapshots = shared.storage.snapshots();
    scrubber = new SnapshotScrubber(snapshots, shared.disk, shared.tasks::wake, shared.halt);
    snapshotServer = new SnapshotServer(snapshots, leases, shared.halt, scrubber);
    waker = snapshotServer.reader;
  }

  public void load(long loadId, long fromSlot, long throughSlot, int bytesMax) {
    queue.add(now -> new Event.Loaded(loadId, read(fromSlot, throughSlot, bytesMax)));
  }

  public void readChunk(NodeId to, SnapshotRef snapshot, long offset, int bytesMax) {
    queue.add(now -> {
      // Pin the snapshot first, so that it cannot be pruned during the read.
      leases.pinForPeer(to, snapshot, offset, now);
      byte[] chunk = chunkOf(snapshot, offset, bytesMax);
      return new Event.SnapshotChunk(to, snapshot, offset, chunk);
    });
  }

  public void writeChunk(SnapshotRef snapshot, long offset, byte[] bytes) {
    queue.add(now -> receive(snapshot, offset, bytes, now));
  }

  @Override
  public Workload workload() {
    return Workload.DISK;
  }

  @Override
  public long turn(Now now) {
    if (shared.halt.isHalted()) {
      snapshotServer.rejectAll();
      return Long.MAX_VALUE;
    }
    Event.SnapshotReceived late = postponed;
    if (late != null && now.monotonicNanos() >= postponedUntilNanos) {
      postponed = null;
      shared.queue.report(late);
    }
    if (now.monotonicNanos() >= retryNanos) {
      serveNext(now);
    }
    if (snapshotServer.turn(now)) {
      return now.monotonicNanos();
    }
    return Math.min(
        queue.isEmpty() ? Long.MAX_VALUE : Math.max(retryNanos, now.monotonicNanos()),
        postponed == null ? Long.MAX_VALUE : postponedUntilNanos);
  }

  private void serveNext(Now now) {
    Request request = queue.peek();
    if (request == null) {
      return;
    }
    try {
      Event answer = request.serve(now);
      queue.remove();
      if (answer != null) {
        shared.queue.report(answer);
      }
    } catch (NoSpace e) {
      LOG.warn("cannot read the log, and will retry: {}", e.getMessage());
      retryNanos = now.monotonicNanos() + NO_SPACE_PAUSE_NANOS;
    }
  }

  /**
   * Reads a snapshot chunk. If the read finds corruption in a snapshot that was not verified at
   * startup, the snapshot is reported as deleted, so that the protocol switches to a new one.
   * Halting instead would make the replica fail again after every restart.
   */
  private byte[] chunkOf(SnapshotRef snapshot, long offset, int bytesMax) {
    try {
      return snapshots.readChunk(snapshot, offset, bytesMax);
    } catch (StorageFault e) {
      if (!scrubber.wasDeferred(snapshot) || snapshots.list().contains(snapshot)) {
        throw e;
      }
      scrubber.replaceIfLost(snapshot);
      return new byte[0];
    }
  }

  private @Nullable Event receive(SnapshotRef snapshot, long offset, byte[] bytes, Now now) {
    try {
      long next = snapshots.receive(snapshot, offset, bytes);
      return new Event.SnapshotReceived(snapshot, next, next == snapshot.sizeBytes());
    } catch (NoSpace full) {
      LOG.warn("cannot store the leader's snapshot: {}", full.getMessage());
      postponed = new Event.SnapshotReceived(snapshot, 0, false);
      postponedUntilNanos = now.monotonicNanos() + NO_SPACE_PAUSE_NANOS;
      return null;
    }
  }

  /**
   * Reads entries up to the first damaged one. Any damage is reported to the protocol before this
   * method returns.
   */
  private List<Entry> read(long fromSlot, long throughSlot, int bytesMax) {
    try {
      return shared.storage.log().read(fromSlot, throughSlot, bytesMax);
    } catch (DamagedEntries damage) {
      shared.reportDamage(damage);
      return damage.before();
    }
  }
}
