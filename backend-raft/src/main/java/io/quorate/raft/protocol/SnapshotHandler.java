// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.protocol;

import io.quorate.api.NodeId;
import io.quorate.core.log.Entry;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.quorum.LogCompactor;
import io.quorate.core.quorum.SnapshotInstaller;
import io.quorate.raft.RaftConfig;
import io.quorate.raft.message.RaftMessage.AppendOk;
import io.quorate.raft.message.RaftMessage.InstallSnapshot;
import io.quorate.raft.message.RaftMessage.SnapshotAck;
import io.quorate.raft.protocol.election.SoftState;
import io.quorate.raft.protocol.log.RaftLog;
import java.util.List;

/** Compacts the log, and handles InstallSnapshot requests on a follower (Raft paper §7). */
final class SnapshotHandler {
  private final RaftConfig.Snapshots config;
  private final RaftLog log;
  private final SoftState state;
  private final LogCompactor compactor;
  private final SnapshotInstaller installer;

  SnapshotHandler(RaftConfig.Snapshots config, RaftLog log, SoftState state) {
    this.config = config;
    this.log = log;
    this.state = state;
    this.compactor = new LogCompactor(log);
    this.installer =
        new SnapshotInstaller(
            "raft §7 snapshot",
            log,
            state,
            (leader, id, next, out) ->
                out.send(new Outgoing(leader, new SnapshotAck(log.term(), id, next))),
            (leader, snapshot) -> acknowledge(leader, snapshot.slot()));
  }

  /**
   * Compacts the log. Unless the disk is full, a limited number of entries is kept for followers
   * that lag.
   *
   * @param replicatedSlot the last slot that every live follower has
   * @param compactionLimit the last slot that can be dropped without disrupting a snapshot transfer
   */
  void compact(long replicatedSlot, long compactionLimit, long loadId, Effects out) {
    SnapshotRef snapshot = log.snapshot();
    if (snapshot == null || !log.has(snapshot.slot())) {
      return;
    }
    long bySlots = Math.min(snapshot.slot(), replicatedSlot - config.retainSlots());
    long byBytes = snapshot.slot() - log.estimateEntryCount(config.retainBytes());
    long targetSlot = state.diskFull() ? snapshot.slot() : Math.max(bySlots, byBytes);
    long compactionSlot = Math.min(targetSlot, Math.min(compactionLimit, snapshot.slot()));
    if (compactionSlot > log.base().slot()
        && compactionSlot <= log.commit()
        && !compactor.tryCompact(compactionSlot, snapshot)) {
      compactor.load(compactionSlot, loadId, out);
    }
  }

  boolean onLoaded(long loadId, List<Entry> entries) {
    return compactor.onLoaded(loadId, entries);
  }

  /**
   * Stores a snapshot chunk. If the log already covers the snapshot, skips the chunk and returns
   * true.
   */
  boolean onChunk(NodeId from, InstallSnapshot chunk, long applied, Effects out) {
    SnapshotRef snapshot = chunk.snapshot();
    boolean covered =
        installer.onChunk(from, snapshot, chunk.offset(), chunk.bytes(), applied, out);
    if (covered) {
      acknowledge(from, Math.min(snapshot.slot(), log.durable()));
    }
    return covered;
  }

  void onWritten(Event.SnapshotReceived received, long applied, Now now, Effects out) {
    installer.onWritten(received, applied, now, out);
  }

  private void acknowledge(NodeId leader, long match) {
    log.release(new Outgoing(leader, new AppendOk(log.term(), match, 0, false, log.votesLost())));
  }
}
