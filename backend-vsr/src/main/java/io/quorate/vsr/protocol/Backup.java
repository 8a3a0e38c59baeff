// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol;

import io.quorate.api.NodeId;
import io.quorate.core.check.Check;
import io.quorate.core.log.Entry;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.quorum.HeartbeatAckTimes;
import io.quorate.vsr.message.VsrMessage;
import io.quorate.vsr.message.VsrMessage.Commit;
import io.quorate.vsr.message.VsrMessage.CommitOk;
import io.quorate.vsr.message.VsrMessage.NewState;
import io.quorate.vsr.message.VsrMessage.Prepare;
import io.quorate.vsr.message.VsrMessage.PrepareOk;
import io.quorate.vsr.protocol.log.VsrLog;
import io.quorate.vsr.protocol.statetransfer.OpFetcher;
import io.quorate.vsr.protocol.viewchange.SoftState;

/**
 * A backup's side of normal operation (VRR §4.1). It appends ops in order, acknowledges them once
 * they are durable, and learns the commit-number. Its log is a prefix of the view's log.
 *
 * <p>A backup acknowledges ops only after it has persisted the current view as its last normal
 * view, and never while it is recovering.
 */
final class Backup {
  private final VsrLog log;
  private final OpFetcher fetcher;
  private final SoftState state;
  private final HeartbeatAckTimes ackTimes = new HeartbeatAckTimes();
  private long commit;

  /** Creates a backup that appends to the given log. */
  public Backup(VsrLog log, OpFetcher fetcher, SoftState state) {
    this.log = log;
    this.fetcher = fetcher;
    this.state = state;
  }

  /** Handles a Prepare (VRR §4.1 step 4). */
  public void onPrepare(NodeId from, Prepare prepare, Now now, Effects out) {
    boolean appended = fetcher.appendOrBuffer(prepare.entry(), now);
    learnCommit(prepare.commit(), out);
    if (appended) {
      acknowledge(from);
    }
  }

  /** Appends fetched ops, and requests more if the log is still incomplete. */
  public void onNewState(NodeId from, NewState newState, Now now, Effects out) {
    boolean appended = false;
    for (Entry entry : newState.entries()) {
      appended |= fetcher.appendOrBuffer(entry, now);
    }
    learnCommit(commit, out);
    if (appended) {
      acknowledge(from);
      fetcher.onReply(now);
      fetcher.requestNow(now);
    }
  }

  /** Sends PrepareOk once the pending changes are durable, unless this replica is recovering. */
  public void acknowledge(NodeId primary) {
    Check.that(
        log.lastNormalView() == log.view(),
        "cannot acknowledge ops: the installed log is from view %s, but the current view is %s",
        log.lastNormalView(),
        log.view());
    if (!log.isRecovering()) {
      long op = log.lastAcknowledgeableOp();
      log.release(
          new Outgoing(primary, new PrepareOk(log.view(), op, log.hashAt(op), log.checkpoint())));
    }
  }

  /** Handles a heartbeat (VRR §4.1 step 6). */
  public void onCommit(NodeId from, Commit message, Now now, Effects out) {
    fetcher.expectThrough(message.op(), now);
    learnCommit(message.commit(), out);
    if (message.quorumAgeNanos() != Long.MAX_VALUE && message.commit() <= log.commit()) {
      // Bounded-staleness reads need to know how old this heartbeat can be. It echoes an earlier
      // heartbeat round, so it must have been sent after this replica acknowledged that round.
      long earliestSendNanos = ackTimes.notBeforeNanos(log.view(), message.echoedRound());
      state.markFreshAt(earliestSendNanos - message.quorumAgeNanos());
    }
    if (log.isRecovering()) {
      return;
    }
    ackTimes.recordAck(log.view(), message.round(), now.monotonicNanos());
    // Reply with the last durable op without waiting for pending writes, so that a slow disk does
    // not delay reads.
    long op = Math.min(log.durable(), log.last());
    VsrMessage response =
        new CommitOk(
            log.view(), op, log.hashAt(op), log.checkpoint(), message.round(), state.diskFull());
    log.send(new Outgoing(from, response), out);
  }

  /** Records the primary's commit-number, and commits the stored ops up to it. */
  public void learnCommit(long primaryCommit, Effects out) {
    commit = Math.max(commit, primaryCommit);
    long reached = Math.min(commit, log.last());
    if (reached > log.commit()) {
      log.commitTo(reached);
      out.commit(reached);
    }
  }
}
