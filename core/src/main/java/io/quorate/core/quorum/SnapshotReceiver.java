// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.quorum;

import io.quorate.api.NodeId;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.Trace;
import org.jspecify.annotations.Nullable;

/**
 * Puts a snapshot together from its chunks. It can be resumed: whoever sends the same snapshot
 * again, after a loss, a restart or a change of leader, is told where to go on.
 *
 * <p>Invariant: at most one chunk is being written.
 */
public final class SnapshotReceiver {
  /** How a sender is told. */
  public interface Acks {
    /** Tells it where the next chunk must begin; what lies before is written. */
    void ack(NodeId sender, String snapshotId, long nextOffset, Effects out);
  }

  private final String rule;
  private final Acks acks;
  private @Nullable SnapshotRef receiving;
  private long nextOffset;
  private boolean writing;

  /**
   * Nothing is being received.
   *
   * @param rule what the protocol calls it, for traces
   */
  public SnapshotReceiver(String rule, Acks acks) {
    this.rule = rule;
    this.acks = acks;
  }

  /** Takes a chunk; its sender is told at once where to go on, or once it is written. */
  public void onChunk(NodeId from, SnapshotRef snapshot, long offset, byte[] bytes, Effects out) {
    long next = take(snapshot, offset, bytes, out);
    if (next >= 0) {
      acks.ack(from, snapshot.id(), next, out);
    }
  }

  /** Where the next chunk must begin; −1 if that is told once this or the last one is written. */
  private long take(SnapshotRef snapshot, long offset, byte[] bytes, Effects out) {
    SnapshotRef current = receiving;
    if (writing) {
      return -1;
    }
    if (current == null || !current.equals(snapshot)) {
      if (offset != 0) {
        return 0;
      }
      receiving = snapshot;
      nextOffset = 0;
    }
    if (offset != nextOffset) {
      return nextOffset;
    }
    writing = true;
    out.writeSnapshot(snapshot, offset, bytes);
    return -1;
  }

  /**
   * A chunk was written: asks for the next.
   *
   * @param sender who sends snapshots now; null if that is nobody
   * @return the snapshot, if this was its last chunk
   */
  public @Nullable SnapshotRef onWritten(
      Event.SnapshotReceived written, @Nullable NodeId sender, Effects out) {
    SnapshotRef snapshot = written.snapshot();
    SnapshotRef current = receiving;
    if (current == null || !current.equals(snapshot)) {
      out.trace(new Trace.Noted(rule, snapshot + " is no longer received"));
      return null;
    }
    writing = false;
    nextOffset = written.nextOffset();
    if (written.complete()) {
      receiving = null;
      nextOffset = 0;
      return snapshot;
    }
    if (sender != null) {
      acks.ack(sender, snapshot.id(), nextOffset, out);
    }
    return null;
  }
}
