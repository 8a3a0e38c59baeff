// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.storage;

import io.quorate.api.NodeId;
import io.quorate.core.log.Entry;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.Actor;
import io.quorate.core.port.LogStore;
import io.quorate.core.port.LogStore.DamagedEntries;
import io.quorate.core.port.LogStore.NoSpace;
import io.quorate.core.port.SnapshotStore;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.Now;
import io.quorate.core.runtime.shared.CorruptionReporter;
import io.quorate.core.runtime.shared.HaltSwitch;
import io.quorate.core.runtime.shared.LoopQueue;
import java.util.List;
import org.jctools.queues.atomic.SpscUnboundedAtomicArrayQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Disk work for replicas that lag: reads old entries and snapshot chunks to be sent, and writes
 * received chunks. Apart from the log writer, so that catching up delays no acknowledgement.
 */
public final class LogReader implements Actor {
  private static final Logger LOG = LoggerFactory.getLogger(LogReader.class);
  private static final long NO_SPACE_PAUSE_NANOS = 5_000_000_000L;

  private sealed interface Request {
    record Load(long loadId, long fromSlot, long throughSlot, int bytesMax) implements Request {}

    record ReadChunk(NodeId to, SnapshotRef snapshot, long offset, int bytesMax)
        implements Request {}

    record WriteChunk(SnapshotRef snapshot, long offset, byte[] bytes) implements Request {}
  }

  // Bounded by the cores: one load and one chunk for each replica at a time.
  private final SpscUnboundedAtomicArrayQueue<Request> queue =
      new SpscUnboundedAtomicArrayQueue<>(64);
  private final LogStore log;
  private final SnapshotStore snapshots;
  private final SnapshotLeases leases;
  private final HaltSwitch halt;
  private final LoopQueue loop;
  private final CorruptionReporter corruption;
  private final SnapshotServer snapshotServer;

  /** The answer to a chunk that found no space: the snapshot begins anew, but not at once. */
  private Event.@Nullable SnapshotReceived postponed;

  private long postponedUntilNanos;

  public LogReader(
      LogStore log,
      SnapshotStore snapshots,
      SnapshotLeases leases,
      HaltSwitch halt,
      LoopQueue loop,
      CorruptionReporter corruption,
      SnapshotServer snapshotServer) {
    this.log = log;
    this.snapshots = snapshots;
    this.leases = leases;
    this.halt = halt;
    this.loop = loop;
    this.corruption = corruption;
    this.snapshotServer = snapshotServer;
  }

  public void load(long loadId, long fromSlot, long throughSlot, int bytesMax) {
    queue.add(new Request.Load(loadId, fromSlot, throughSlot, bytesMax));
  }

  public void readChunk(NodeId to, SnapshotRef snapshot, long offset, int bytesMax) {
    queue.add(new Request.ReadChunk(to, snapshot, offset, bytesMax));
  }

  public void writeChunk(SnapshotRef snapshot, long offset, byte[] bytes) {
    queue.add(new Request.WriteChunk(snapshot, offset, bytes));
  }

  @Override
  public long turn(Now now) {
    if (halt.halted()) {
      snapshotServer.refuseEverything();
      return Long.MAX_VALUE;
    }
    Event.SnapshotReceived late = postponed;
    if (late != null && now.monotonicNanos() >= postponedUntilNanos) {
      postponed = null;
      loop.report(late);
    }
    Request request = queue.poll();
    if (request != null) {
      serve(request, now);
    }
    if (snapshotServer.turn(now) || !queue.isEmpty()) {
      return now.monotonicNanos();
    }
    return postponed == null ? Long.MAX_VALUE : postponedUntilNanos;
  }

  private void serve(Request request, Now now) {
    Event answer =
        switch (request) {
          case Request.Load load -> new Event.Loaded(load.loadId, read(load));
          case Request.ReadChunk read -> {
            leases.reading(read.to, read.snapshot, read.offset, now); // before it can be pruned
            yield new Event.SnapshotChunk(
                read.to,
                read.snapshot,
                read.offset,
                snapshots.readChunk(read.snapshot, read.offset, read.bytesMax));
          }
          case Request.WriteChunk write -> receive(write, now);
        };
    if (answer != null) {
      loop.report(answer);
    }
  }

  private Event.@Nullable SnapshotReceived receive(Request.WriteChunk write, Now now) {
    try {
      long next = snapshots.receive(write.snapshot, write.offset, write.bytes);
      return new Event.SnapshotReceived(write.snapshot, next, next == write.snapshot.sizeBytes());
    } catch (NoSpace full) {
      LOG.warn("a snapshot of the leader was not taken: {}", full.getMessage());
      postponed = new Event.SnapshotReceived(write.snapshot, 0, false);
      postponedUntilNanos = now.monotonicNanos() + NO_SPACE_PAUSE_NANOS;
      return null;
    }
  }

  /** What can be read; the core learns of damage before it learns that this is all. */
  private List<Entry> read(Request.Load load) {
    try {
      return log.read(load.fromSlot, load.throughSlot, load.bytesMax);
    } catch (DamagedEntries damage) {
      corruption.report(damage);
      return damage.before();
    }
  }
}
