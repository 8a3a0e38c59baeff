// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol.statetransfer;

import io.quorate.api.NodeId;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.Trace;
import io.quorate.core.quorum.SnapshotReceiver;
import io.quorate.vsr.message.LogSummary;
import io.quorate.vsr.message.VsrMessage.StateAck;
import io.quorate.vsr.message.VsrMessage.StateChunk;
import io.quorate.vsr.protocol.log.VsrLog;
import org.jspecify.annotations.Nullable;

/**
 * Receives a snapshot from the primary in chunks (VRR §5.2). VSR cannot use the shared {@code
 * SnapshotInstaller}, because it installs the snapshot and the new view's log in one write.
 */
public final class SnapshotChunkHandler {
  private final VsrLog log;
  private final SnapshotReceiver receiver;

  /** Creates an instance with no transfer in progress. */
  public SnapshotChunkHandler(VsrLog log) {
    this.log = log;
    this.receiver =
        new SnapshotReceiver(
            "vsr §5.2 state transfer",
            (primary, id, next, out) ->
                log.send(new Outgoing(primary, new StateAck(log.view(), id, next)), out));
  }

  /**
   * Returns true if the snapshot extends past the commit-number or covers a damaged, unapplied op.
   */
  private boolean isUseful(SnapshotRef snapshot, long applied) {
    return snapshot.slot() > log.commit()
        || (snapshot.slot() > log.base().slot()
            && log.faulty().firstFrom(applied + 1) <= snapshot.slot());
  }

  /** Stores a snapshot chunk. Returns false if the snapshot is not needed. */
  public boolean onChunk(NodeId from, StateChunk chunk, long applied, Effects out) {
    SnapshotRef snapshot = chunk.snapshot();
    if (!isUseful(snapshot, applied)) {
      out.trace(new Trace.Ignored(from, chunk.name(), "the log already covers this snapshot"));
      return false;
    }
    receiver.onChunk(from, snapshot, chunk.offset(), chunk.bytes(), out);
    return true;
  }

  /**
   * Called when a snapshot chunk has been written to disk. Returns the snapshot if it is now
   * complete, and null otherwise.
   */
  public @Nullable SnapshotRef onWritten(
      Event.SnapshotReceived received, @Nullable NodeId primary, Effects out) {
    return receiver.onWritten(received, primary, out);
  }

  /**
   * Returns true if a complete snapshot should replace a prefix of the log.
   *
   * @param viewLog the log of the view, as far as this replica knows it
   */
  public boolean isNeeded(SnapshotRef snapshot, LogSummary viewLog, long applied) {
    return snapshot.slot() > applied
        && isUseful(snapshot, applied)
        && snapshot.slot() >= viewLog.base();
  }
}
