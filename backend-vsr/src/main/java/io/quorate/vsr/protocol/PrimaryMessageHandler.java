// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol;

import io.quorate.api.NodeId;
import io.quorate.core.check.Check;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.DataLossErrorFormatter;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.Trace;
import io.quorate.vsr.message.LogSummary;
import io.quorate.vsr.message.VsrMessage.Commit;
import io.quorate.vsr.message.VsrMessage.FromPrimary;
import io.quorate.vsr.message.VsrMessage.GetState;
import io.quorate.vsr.message.VsrMessage.NewState;
import io.quorate.vsr.message.VsrMessage.Prepare;
import io.quorate.vsr.message.VsrMessage.StartView;
import io.quorate.vsr.message.VsrMessage.StateChunk;
import io.quorate.vsr.protocol.group.GroupConfiguration;
import io.quorate.vsr.protocol.log.VsrLog;
import io.quorate.vsr.protocol.recovery.LogTailRecovery;
import io.quorate.vsr.protocol.statetransfer.CheckpointCompactor;
import io.quorate.vsr.protocol.statetransfer.OpFetcher;
import io.quorate.vsr.protocol.statetransfer.OpRepair;
import io.quorate.vsr.protocol.statetransfer.SnapshotChunkHandler;
import io.quorate.vsr.protocol.viewchange.SoftState;
import io.quorate.vsr.protocol.viewchange.ViewChange;
import io.quorate.vsr.protocol.viewchange.ViewStatus;
import org.jspecify.annotations.Nullable;

/**
 * Handles the messages that a replica receives from the primary. It installs the log of the view,
 * appends ops, receives snapshots in place of compacted ops, and completes recovery.
 */
final class PrimaryMessageHandler {
  private final VsrLog log;
  private final GroupConfiguration group;
  private final SoftState state;
  private final ViewChange viewChange;
  private final OpFetcher fetcher;
  private final Backup backup;
  private final CheckpointCompactor checkpoints;
  private final LogTailRecovery recovery;
  private final OpRepair repair;
  private final SnapshotChunkHandler snapshots;

  private @Nullable LogSummary pendingViewLog;

  PrimaryMessageHandler(
      VsrLog log,
      GroupConfiguration group,
      SoftState state,
      ViewChange viewChange,
      OpFetcher fetcher,
      CheckpointCompactor checkpoints,
      LogTailRecovery recovery,
      OpRepair repair) {
    this.log = log;
    this.group = group;
    this.state = state;
    this.viewChange = viewChange;
    this.fetcher = fetcher;
    this.backup = new Backup(log, fetcher, state);
    this.checkpoints = checkpoints;
    this.recovery = recovery;
    this.repair = repair;
    this.snapshots = new SnapshotChunkHandler(log);
  }

  /** Returns true if a snapshot is needed before the log of the view can be installed. */
  boolean isWaitingForSnapshot() {
    return pendingViewLog != null;
  }

  /** Discards pending state from the previous view. */
  void reset() {
    pendingViewLog = null;
  }

  /** Returns true if this replica follows a known primary and can request ops from it. */
  boolean canFetch() {
    return log.lastNormalView() == log.view()
        && state.status() != ViewStatus.PRIMARY
        && state.primary() != null
        && (!log.isRecovering() || recovery.hasInstalledLog());
  }

  /** Handles a message from the primary of the current view. */
  void onMessage(NodeId from, FromPrimary message, long applied, Now now, Effects out) {
    Check.that(
        from.equals(group.primaryOf(log.view())),
        "%s sent %s, but is not the primary of the current view",
        from,
        message.name());
    long pauseNanos = message instanceof Commit commit ? commit.pauseNanos() : 0;
    viewChange.onPrimaryContact(from, pauseNanos, now, out);
    recovery.onPrimaryMessage(from, now, out);
    switch (message) {
      case StartView start -> onStartView(from, start, now, out);
      case StateChunk chunk -> onStateChunk(from, chunk, applied, out);
      case Prepare prepare -> {
        if (hasViewLog(from, prepare, out)) {
          backup.onPrepare(from, prepare, now, out);
        }
      }
      case Commit commit -> {
        if (hasViewLog(from, commit, out)) {
          backup.onCommit(from, commit, now, out);
          checkpoints.compact(commit.checkpoint(), Long.MAX_VALUE, out);
        }
      }
    }
    completeRecovery(now, out);
  }

  private boolean hasViewLog(NodeId from, FromPrimary message, Effects out) {
    boolean installed =
        log.lastNormalView() == log.view() && (!log.isRecovering() || recovery.hasInstalledLog());
    if (!installed) {
      out.trace(
          new Trace.Ignored(
              from, message.name(), "this replica has not installed the current view's log yet"));
    }
    return installed;
  }

  /** Handles StartView by replacing the local log with the new primary's log (VRR §4.2 step 5). */
  private void onStartView(NodeId from, StartView start, Now now, Effects out) {
    boolean installed = log.lastNormalView() == log.view();
    if (log.isRecovering()
        ? !recovery.matchesNonce(start.nonce()) || recovery.hasInstalledLog()
        : installed) {
      fetcher.expectThrough(start.log().op(), now);
      return;
    }
    if (viewChange.onStartView(start, out)) {
      onViewLogInstalled(from, start.log().op(), now, out);
      backup.learnCommit(start.commit(), out);
      return;
    }
    if (log.commit() < start.log().base()) {
      // Request a snapshot, because the primary has already compacted the next op that this replica
      // needs (VRR §5.2).
      pendingViewLog = start.log();
      log.send(new Outgoing(from, new GetState(log.view(), log.commit() + 1, Long.MAX_VALUE)), out);
    }
  }

  private void onViewLogInstalled(NodeId primary, long op, Now now, Effects out) {
    pendingViewLog = null;
    fetcher.reset();
    fetcher.expectThrough(op, now);
    fetcher.requestNow(now);
    if (log.isRecovering()) {
      recovery.setTarget(op);
    } else {
      viewChange.becomeBackup(primary, "installed the log of view " + log.view(), now, out);
    }
    backup.acknowledge(primary);
  }

  /** Returns to normal operation once the recovered ops are durable. */
  void completeRecovery(Now now, Effects out) {
    NodeId primary = state.primary();
    if (primary != null && recovery.tryComplete(out)) {
      viewChange.becomeBackup(primary, "recovery completed", now, out);
      backup.acknowledge(primary);
    }
  }

  /** Handles ops requested for a repair, a view change or state transfer. */
  void onNewState(NodeId from, NewState newState, Now now, Effects out) {
    boolean repaired = repair.onEntries(newState.entries(), now);
    if (viewChange.isCompletingLog()) {
      if (fetcher.appendMatching(newState.entries())) {
        fetcher.onReply(now);
        fetcher.requestNow(now);
      }
    } else if (canFetch() && from.equals(state.primary())) {
      backup.onNewState(from, newState, now, out);
      completeRecovery(now, out);
    } else if (!repaired) {
      out.trace(
          new Trace.Ignored(
              from, newState.name(), "the response does not match any pending request"));
    }
  }

  private void onStateChunk(NodeId from, StateChunk chunk, long applied, Effects out) {
    boolean accepted = snapshots.onChunk(from, chunk, applied, out);
    if (!accepted && log.lastNormalView() == log.view()) {
      backup.acknowledge(from); // The acknowledgement makes the primary end the snapshot transfer.
    }
  }

  /**
   * Called when a snapshot chunk has been written to disk. Installs the snapshot if it is complete
   * and still needed.
   */
  void onSnapshotReceived(Event.SnapshotReceived received, long applied, Now now, Effects out) {
    NodeId primary = state.status() == ViewStatus.PRIMARY ? null : state.primary();
    // A recovering replica cannot trust its local log until it has installed the primary's log.
    // Rule: Do not count toward a quorum until log recovery completes.
    boolean viewLogInstalled =
        log.lastNormalView() == log.view() && (!log.isRecovering() || recovery.hasInstalledLog());
    SnapshotRef complete = snapshots.onWritten(received, primary, out);
    if (complete == null) {
      return;
    }
    LogSummary viewLog =
        pendingViewLog == null && viewLogInstalled ? log.summary() : pendingViewLog;
    if (primary == null || viewLog == null || !snapshots.isNeeded(complete, viewLog, applied)) {
      // Ignore the snapshot. If it were recorded as the local checkpoint, the log could be
      // compacted past the last applied op.
      out.trace(new Trace.Noted("vsr §5.2 state transfer", complete + " is no longer needed"));
      return;
    }
    out.trace(new Trace.Noted("vsr §5.2 state transfer", "the log now starts after " + complete));
    if (log.has(complete.slot())
        && complete.slot() <= log.highestKnownCommit()
        && !log.containsLastEntryOf(complete)) {
      out.standAside(
          DataLossErrorFormatter.at(
              complete.slot(), log.viewAt(complete.slot()), primary, "a snapshot"));
      return;
    }
    if (complete.slot() > log.commit() && log.containsLastEntryOf(complete)) {
      // Keep the ops after the snapshot until the new view's log is installed.
      log.commitTo(complete.slot());
    }
    if (complete.slot() > log.commit()) {
      log.resetToSnapshot(complete, viewLog);
      onViewLogInstalled(primary, log.op(), now, out);
    } else {
      log.offer(complete);
      log.compactThrough(complete); // The snapshot replaces the damaged ops.
    }
    log.flush(now, out);
    out.install(complete);
  }
}
