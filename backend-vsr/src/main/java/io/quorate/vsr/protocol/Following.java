// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol;

import io.quorate.api.NodeId;
import io.quorate.core.check.Check;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.Forgotten;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.Trace;
import io.quorate.vsr.message.LogShape;
import io.quorate.vsr.message.VsrMessage.Commit;
import io.quorate.vsr.message.VsrMessage.GetPrepares;
import io.quorate.vsr.message.VsrMessage.OfPrimary;
import io.quorate.vsr.message.VsrMessage.Prepare;
import io.quorate.vsr.message.VsrMessage.Prepares;
import io.quorate.vsr.message.VsrMessage.StartView;
import io.quorate.vsr.message.VsrMessage.StateChunk;
import io.quorate.vsr.protocol.group.Group;
import io.quorate.vsr.protocol.log.VsrLog;
import io.quorate.vsr.protocol.normal.Backup;
import io.quorate.vsr.protocol.recovery.HeadRecovery;
import io.quorate.vsr.protocol.statetransfer.Checkpoints;
import io.quorate.vsr.protocol.statetransfer.Missing;
import io.quorate.vsr.protocol.statetransfer.OpRepair;
import io.quorate.vsr.protocol.statetransfer.SnapshotIntake;
import io.quorate.vsr.protocol.viewchange.SoftState;
import io.quorate.vsr.protocol.viewchange.Status;
import io.quorate.vsr.protocol.viewchange.ViewChange;
import org.jspecify.annotations.Nullable;

/**
 * Handles the primary's messages on the other replicas. It installs the log of the view, appends
 * ops, receives snapshots in place of compacted ops, and completes recovery.
 */
final class Following {
  private final VsrLog log;
  private final Group group;
  private final SoftState state;
  private final ViewChange viewChange;
  private final Missing missing;
  private final Backup backup;
  private final Checkpoints checkpoints;
  private final HeadRecovery recovery;
  private final OpRepair repair;
  private final SnapshotIntake intake;

  private @Nullable LogShape awaited;

  Following(
      VsrLog log,
      Group group,
      SoftState state,
      ViewChange viewChange,
      Missing missing,
      Checkpoints checkpoints,
      HeadRecovery recovery,
      OpRepair repair) {
    this.log = log;
    this.group = group;
    this.state = state;
    this.viewChange = viewChange;
    this.missing = missing;
    this.backup = new Backup(log, missing, state);
    this.checkpoints = checkpoints;
    this.recovery = recovery;
    this.repair = repair;
    this.intake = new SnapshotIntake(log);
  }

  /** Returns true if a snapshot is needed before the log of the view can be installed. */
  boolean awaitsSnapshot() {
    return awaited != null;
  }

  /** Discards pending state from the previous view. */
  void forget() {
    awaited = null;
  }

  /** Returns true if this replica follows a known primary and can request ops from it. */
  boolean mayAsk() {
    return log.lastNormalView() == log.view()
        && state.status() != Status.PRIMARY
        && state.primary() != null
        && (!log.muted() || recovery.follows());
  }

  /** Handles a message from the primary of the current view. */
  void onMessage(NodeId from, OfPrimary message, long applied, Now now, Effects out) {
    Check.that(
        from.equals(group.primaryOf(log.view())),
        "%s is not the primary of this view but sent %s",
        from,
        message.name());
    long pauseNanos = message instanceof Commit commit ? commit.pauseNanos() : 0;
    viewChange.hearPrimary(from, pauseNanos, now, out);
    recovery.onPrimary(from, now, out);
    switch (message) {
      case StartView start -> onStartView(from, start, now, out);
      case StateChunk chunk -> onStateChunk(from, chunk, applied, out);
      case Prepare prepare -> {
        if (knowsLog(from, prepare, out)) {
          backup.onPrepare(from, prepare, now, out);
        }
      }
      case Commit commit -> {
        if (knowsLog(from, commit, out)) {
          backup.onCommit(from, commit, now, out);
          checkpoints.compact(commit.checkpoint(), Long.MAX_VALUE, out);
        }
      }
    }
    completeRecovery(now, out);
  }

  private boolean knowsLog(NodeId from, OfPrimary message, Effects out) {
    boolean knows = log.lastNormalView() == log.view() && (!log.muted() || recovery.follows());
    if (!knows) {
      out.trace(new Trace.Ignored(from, message.name(), "the view's log is not installed yet"));
    }
    return knows;
  }

  /** Installs the log of the view (VRR §4.2 step 5). */
  private void onStartView(NodeId from, StartView start, Now now, Effects out) {
    boolean installed = log.lastNormalView() == log.view();
    if (log.muted() ? !recovery.isAnswer(start.nonce()) || recovery.follows() : installed) {
      missing.reaches(start.log().op(), now);
      return;
    }
    if (viewChange.onStartView(start, out)) {
      followWithLog(from, start.log().op(), now, out);
      backup.learnCommit(start.commit(), out);
      return;
    }
    if (log.commit() < start.log().base()) {
      // The primary has compacted the next op, so a snapshot is needed first (VRR §5.2).
      awaited = start.log();
      log.send(
          new Outgoing(from, new GetPrepares(log.view(), log.commit() + 1, Long.MAX_VALUE)), out);
    }
  }

  private void followWithLog(NodeId primary, long op, Now now, Effects out) {
    awaited = null;
    missing.reset();
    missing.reaches(op, now);
    missing.askSoon(now);
    if (log.muted()) {
      recovery.aimFor(op);
    } else {
      viewChange.follow(primary, "installed the log of view " + log.view(), now, out);
    }
    backup.acknowledge(primary);
  }

  /** Returns to normal operation once the recovered ops are durable. */
  void completeRecovery(Now now, Effects out) {
    NodeId primary = state.primary();
    if (primary != null && recovery.completes(out)) {
      viewChange.follow(primary, "recovery completed", now, out);
      backup.acknowledge(primary);
    }
  }

  /** Handles ops requested for a repair, a view change or state transfer. */
  void onPrepares(NodeId from, Prepares prepares, Now now, Effects out) {
    boolean mended = repair.take(prepares.entries(), now);
    if (viewChange.completing()) {
      if (missing.takeNamed(prepares.entries())) {
        missing.answered(now);
        missing.askSoon(now);
      }
    } else if (mayAsk() && from.equals(state.primary())) {
      backup.onPrepares(from, prepares, now, out);
      completeRecovery(now, out);
    } else if (!mended) {
      out.trace(new Trace.Ignored(from, prepares.name(), "no matching request"));
    }
  }

  private void onStateChunk(NodeId from, StateChunk chunk, long applied, Effects out) {
    boolean taken = intake.onChunk(from, chunk, applied, out);
    if (!taken && log.lastNormalView() == log.view()) {
      backup.acknowledge(from); // it ends the transfer
    }
  }

  /**
   * Handles a written snapshot chunk, and installs the snapshot if it is complete and still needed.
   */
  void onSnapshotReceived(Event.SnapshotReceived received, long applied, Now now, Effects out) {
    NodeId primary = state.status() == Status.PRIMARY ? null : state.primary();
    // A recovering replica may trust only the log that the primary sent in reply to its request.
    // Rule: Take no part with an uncertain log.
    boolean follows = log.lastNormalView() == log.view() && (!log.muted() || recovery.follows());
    SnapshotRef complete = intake.onWritten(received, primary, out);
    if (complete == null) {
      return;
    }
    LogShape known = awaited == null && follows ? log.shape() : awaited;
    if (primary == null || known == null || !intake.isNeeded(complete, known, applied)) {
      // Do not record it as our checkpoint, or the log could be compacted past the applied op.
      out.trace(new Trace.Noted("vsr §5.2 state transfer", complete + " is no longer needed"));
      return;
    }
    out.trace(new Trace.Noted("vsr §5.2 state transfer", "the log now starts after " + complete));
    if (log.has(complete.slot())
        && complete.slot() <= log.everCommitted()
        && !log.continues(complete)) {
      out.standAside(
          Forgotten.at(complete.slot(), log.viewAt(complete.slot()), primary, "a snapshot"));
      return;
    }
    if (complete.slot() > log.commit() && log.continues(complete)) {
      log.commitTo(complete.slot()); // later ops stay until the log of the view is installed
    }
    if (complete.slot() > log.commit()) {
      log.beginBehind(complete, known);
      followWithLog(primary, log.op(), now, out);
    } else {
      log.offer(complete);
      log.compactThrough(complete); // the snapshot replaces the damaged ops
    }
    log.flush(now, out);
    out.install(complete);
  }
}
