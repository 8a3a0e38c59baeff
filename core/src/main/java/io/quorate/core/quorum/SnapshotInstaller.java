// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.quorum;

import io.quorate.api.NodeId;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.DataLossErrorFormatter;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Trace;
import java.util.function.BiConsumer;

/** Receives a snapshot from the leader and resets the log to start after it (Raft paper §7). */
public final class SnapshotInstaller {
  /**
   * A log that can be reset from a snapshot alone. VSR does not implement this interface, because a
   * VSR replica must also fetch the log of the current view.
   */
  public interface Log extends ReplicaLog {
    /**
     * Returns true if the entry at the given slot is known to be committed and has a different
     * epoch.
     */
    boolean contradicts(long slot, long epoch);

    /**
     * Resets the log to start after a snapshot. Existing entries are kept if they include the
     * snapshot's last entry.
     */
    void resetToSnapshot(SnapshotRef snapshot);
  }

  private final String rule;
  private final Log log;
  private final VolatileState state;
  private final SnapshotReceiver receiver;
  private final BiConsumer<NodeId, SnapshotRef> onInstalled;

  /**
   * Creates an installer for the log.
   *
   * @param rule the protocol's name for snapshots in traces
   * @param onInstalled called when a snapshot is installed; it must acknowledge the snapshot to the
   *     leader with {@link ReplicaLog#release}
   */
  public SnapshotInstaller(
      String rule,
      Log log,
      VolatileState state,
      SnapshotReceiver.AckSender acks,
      BiConsumer<NodeId, SnapshotRef> onInstalled) {
    this.rule = rule;
    this.log = log;
    this.state = state;
    this.receiver = new SnapshotReceiver(rule, acks);
    this.onInstalled = onInstalled;
  }

  /**
   * Handles a snapshot chunk from the leader. The chunk is written to disk unless the local log
   * already has all entries that the snapshot covers.
   *
   * @param applied the last slot that the state machine has applied
   * @return true if the log already covers the snapshot, which the caller must acknowledge
   */
  public boolean onChunk(
      NodeId from, SnapshotRef snapshot, long offset, byte[] bytes, long applied, Effects out) {
    if (log.contradicts(snapshot.slot(), snapshot.epoch())) {
      long ownEpoch = log.entries().epochAt(snapshot.slot());
      out.standAside(DataLossErrorFormatter.at(snapshot.slot(), ownEpoch, from, "a snapshot"));
      return false;
    }
    if (commitIfCovered(snapshot, applied, out)) {
      return true;
    }
    receiver.onChunk(from, snapshot, offset, bytes, out);
    return false;
  }

  private boolean commitIfCovered(SnapshotRef snapshot, long applied, Effects out) {
    if (log.faulty().firstFrom(applied + 1) <= snapshot.slot()) {
      // The snapshot is needed, because it covers a damaged entry that has not been applied.
      return false;
    }
    if (snapshot.slot() > log.commit() && log.matches(snapshot.slot(), snapshot.epoch())) {
      log.commitTo(snapshot.slot());
      out.commit(snapshot.slot());
    }
    return snapshot.slot() <= log.commit();
  }

  /** Requests the next chunk, or installs the snapshot after the last one. */
  public void onWritten(Event.SnapshotReceived received, long applied, Now now, Effects out) {
    NodeId leader = state.isLeader() ? null : state.leader();
    SnapshotRef snapshot = receiver.onWritten(received, leader, out);
    if (snapshot == null) {
      return;
    }
    if (!commitIfCovered(snapshot, applied, out)) {
      out.trace(new Trace.Noted(rule, "the log now starts after " + snapshot));
      if (snapshot.slot() > log.commit()) {
        log.resetToSnapshot(snapshot);
      }
      if (snapshot.slot() > log.base().slot()) {
        log.compactThrough(snapshot);
      }
      if (leader != null) {
        onInstalled.accept(leader, snapshot);
      }
      log.flush(now, out);
      out.install(snapshot);
    }
    log.offer(snapshot);
  }
}
