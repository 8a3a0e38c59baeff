// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.quorum;

import io.quorate.api.NodeId;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;

/**
 * Sends a snapshot to one replica, with several chunks in flight. Acknowledgements are cumulative.
 *
 * <p>After a loss, the transfer returns to the acknowledged offset and sends one chunk at a time
 * for a while.
 *
 * <p>Invariant: {@code offset <= sentEnd <= requestedEnd}.
 */
public final class SnapshotTransfer {
  static final int WINDOW_CHUNKS_MAX = 4;
  private static final int WINDOW_BYTES_MAX = 8 << 20;
  private static final int SINGLE_CHUNKS_AFTER_LOSS = 64;

  private final NodeId to;
  private final SnapshotRef snapshot;
  private final int chunkBytes;
  private long offset;
  private long sentEnd;
  private long requestedEnd;

  /** The number of chunks to send one at a time. The first finds the offset at which to resume. */
  private int singleChunks = 1;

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

  long acknowledgedBytes() {
    return offset;
  }

  private void read(Now now, Effects out) {
    sinceNanos = now.monotonicNanos();
    long window =
        singleChunks > 0 ? 1 : Math.clamp(WINDOW_BYTES_MAX / chunkBytes, 1, WINDOW_CHUNKS_MAX);
    while (requestedEnd < Math.min(offset + window * chunkBytes, snapshot.sizeBytes())) {
      out.readSnapshot(to, snapshot, requestedEnd, chunkBytes);
      requestedEnd += chunkBytes;
    }
  }

  private void resend(Now now, Effects out) {
    singleChunks = SINGLE_CHUNKS_AFTER_LOSS;
    sentEnd = offset;
    requestedEnd = offset;
    read(now, out);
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
    if (sentEnd == requestedEnd || readOffset != sentEnd) {
      return ChunkStatus.NOT_AWAITED;
    }
    sentEnd += bytes.length;
    if (bytes.length != chunkBytes) {
      requestedEnd = sentEnd; // Later reads started at the wrong offsets.
    }
    sinceNanos = now.monotonicNanos();
    return bytes.length == 0 ? ChunkStatus.GONE : ChunkStatus.NEXT;
  }

  /**
   * Continues at the offset that the receiver requests. A duplicate acknowledgement reports a gap.
   * It is ignored while chunks are sent one at a time, so that a gap causes only one resend.
   *
   * @return false if the acknowledgement was ignored
   */
  public boolean onAck(String snapshotId, long nextOffset, Now now, Effects out) {
    if (!snapshotId.equals(snapshot.id())
        || (sentEnd == offset && requestedEnd > offset)
        || (nextOffset == offset && singleChunks > 0)
        || nextOffset >= snapshot.sizeBytes()) {
      return false;
    }
    boolean lost = nextOffset <= offset;
    offset = nextOffset;
    if (lost) {
      resend(now, out);
      return true;
    }
    if (offset > sentEnd) {
      sentEnd = offset;
      requestedEnd = offset;
    }
    singleChunks = Math.max(0, singleChunks - 1);
    read(now, out);
    return true;
  }

  /** Sends the current chunk again if it was not acknowledged for {@code timeoutNanos}. */
  public void tick(long timeoutNanos, Now now, Effects out) {
    if (sentEnd == requestedEnd && now.monotonicNanos() - sinceNanos >= timeoutNanos) {
      resend(now, out);
    }
  }
}
