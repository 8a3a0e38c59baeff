// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.quorum;

import io.quorate.api.NodeId;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;

/**
 * Sends a snapshot to one replica, one chunk at a time. The next chunk is read when the previous
 * one is acknowledged, and an unacknowledged chunk is resent after a timeout.
 *
 * <p>Invariant: at most one chunk is being read or unacknowledged.
 */
public final class SnapshotTransfer {
  private final NodeId to;
  private final SnapshotRef snapshot;
  private final int chunkBytes;
  private long offset;
  private boolean reading;
  private long sinceNanos;

  /** Starts the transfer by reading the first chunk. */
  public SnapshotTransfer(NodeId to, SnapshotRef snapshot, int chunkBytes, Now now, Effects out) {
    this.to = to;
    this.snapshot = snapshot;
    this.chunkBytes = chunkBytes;
    read(now, out);
  }

  /** Returns the snapshot being sent. */
  public SnapshotRef snapshot() {
    return snapshot;
  }

  private void read(Now now, Effects out) {
    reading = true;
    sinceNanos = now.monotonicNanos();
    out.readSnapshot(to, snapshot, offset, chunkBytes);
  }

  /** The outcome of reading a chunk. */
  public enum ChunkStatus {
    /** The chunk is unexpected or outdated, and must be ignored. */
    NOT_AWAITED,
    /** The snapshot no longer exists. */
    GONE,
    /** The chunk is the next one to send. */
    NEXT
  }

  /**
   * Handles a completed chunk read. Returns whether the chunk is ready to send, unexpected or no
   * longer available.
   */
  public ChunkStatus onRead(long readOffset, byte[] bytes, Now now) {
    if (!reading || readOffset != offset) {
      return ChunkStatus.NOT_AWAITED;
    }
    reading = false;
    sinceNanos = now.monotonicNanos();
    return bytes.length == 0 ? ChunkStatus.GONE : ChunkStatus.NEXT;
  }

  /**
   * Continues at the offset that the receiver requests. A duplicate acknowledgement is ignored to
   * avoid sending a chunk twice; {@link #tick} handles lost chunks.
   *
   * @return false if the acknowledgement was ignored
   */
  public boolean onAck(String snapshotId, long nextOffset, Now now, Effects out) {
    if (!snapshotId.equals(snapshot.id())
        || reading
        || nextOffset == offset
        || nextOffset >= snapshot.sizeBytes()) {
      return false;
    }
    offset = nextOffset;
    read(now, out);
    return true;
  }

  /** Sends the current chunk again if it was not acknowledged for {@code timeoutNanos}. */
  public void tick(long timeoutNanos, Now now, Effects out) {
    if (!reading && now.monotonicNanos() - sinceNanos >= timeoutNanos) {
      read(now, out);
    }
  }
}
