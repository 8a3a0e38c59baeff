// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.protocol.snapshot;

import io.quorate.api.NodeId;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.Forgotten;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.Trace;
import io.quorate.core.quorum.SnapshotReceiver;
import io.quorate.raft.message.RaftMessage.AppendOk;
import io.quorate.raft.message.RaftMessage.SnapshotAck;
import io.quorate.raft.message.RaftMessage.SnapshotChunk;
import io.quorate.raft.protocol.election.SoftState;
import io.quorate.raft.protocol.log.RaftLog;

/** A follower's side of §7: takes a snapshot from its leader, and begins its log behind it. */
public final class SnapshotIntake {
  private final RaftLog log;
  private final SoftState state;
  private final Compaction compaction;
  private final SnapshotReceiver receiver;

  /** Works on the given log and state. */
  public SnapshotIntake(RaftLog log, SoftState state, Compaction compaction) {
    this.log = log;
    this.state = state;
    this.compaction = compaction;
    this.receiver =
        new SnapshotReceiver(
            "raft §7 snapshot",
            (leader, id, next, out) ->
                out.send(new Outgoing(leader, new SnapshotAck(log.term(), id, next))));
  }

  /**
   * Takes a part of a snapshot, unless the log has what it holds.
   *
   * @param applied last slot that the state machine has applied
   * @return whether the log has it
   */
  public boolean onChunk(NodeId from, SnapshotChunk chunk, long applied, Effects out) {
    SnapshotRef snapshot = chunk.snapshot();
    if (log.contradicts(snapshot.slot(), snapshot.epoch())) {
      out.standAside(
          Forgotten.at(snapshot.slot(), log.termAt(snapshot.slot()), from, "a snapshot"));
      return false;
    }
    if (hasAlready(snapshot, applied, out)) {
      long match = Math.min(snapshot.slot(), log.durable());
      log.release(new Outgoing(from, ok(match)));
      return true;
    }
    receiver.onChunk(from, snapshot, chunk.offset(), chunk.bytes(), out);
    return false;
  }

  private AppendOk ok(long match) {
    return new AppendOk(log.term(), match, 0, false, log.votesLost());
  }

  /** Whether the log holds everything up to the snapshot; it is then committed. */
  private boolean hasAlready(SnapshotRef snapshot, long applied, Effects out) {
    if (log.faulty().firstFrom(applied + 1) <= snapshot.slot()) {
      return false; // it is to take the place of what is damaged
    }
    if (snapshot.slot() <= log.commit()) {
      return true;
    }
    if (!log.matches(snapshot.slot(), snapshot.epoch())) {
      return false;
    }
    log.commitTo(snapshot.slot());
    out.commit(snapshot.slot());
    return true;
  }

  /** A part was written; perhaps the last. */
  public void onWritten(Event.SnapshotReceived received, long applied, Now now, Effects out) {
    NodeId leader = state.leader();
    NodeId sender = leader == null || leader.equals(state.self()) ? null : leader;
    SnapshotRef snapshot = receiver.onWritten(received, sender, out);
    if (snapshot == null) {
      return;
    }
    if (!hasAlready(snapshot, applied, out)) {
      out.trace(new Trace.Noted("raft §7 snapshot", "the log now begins behind " + snapshot));
      if (snapshot.slot() > log.commit()) {
        log.beginBehind(snapshot);
      }
      if (snapshot.slot() > log.base().slot()) {
        log.compactThrough(snapshot); // nothing up to it is needed any more
      }
      if (sender != null) {
        log.release(new Outgoing(sender, ok(snapshot.slot())));
      }
      log.flush(now, out);
      out.install(snapshot);
    }
    compaction.offer(snapshot);
  }
}
