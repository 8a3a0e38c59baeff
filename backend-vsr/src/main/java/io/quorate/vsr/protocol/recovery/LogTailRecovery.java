// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol.recovery;

import io.quorate.api.NodeId;
import io.quorate.core.check.Check;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.Trace;
import io.quorate.vsr.message.VsrMessage.RequestStartView;
import io.quorate.vsr.protocol.log.VsrLog;

/**
 * Recovers a replica whose disk may have lost acknowledged ops. The replica asks the primary for
 * the log of its view, and counts in quorums again once that entire log is durable locally. It then
 * has every op that it may have helped to commit before the loss. This holds because the primary's
 * log contains all committed ops, as well as any op that the primary could still commit by counting
 * an acknowledgement from before the loss.
 *
 * <p>Rule: Do not count toward a quorum until log recovery completes.
 */
public final class LogTailRecovery {
  private final VsrLog log;
  private final long nonce;
  private final long retryNanos;
  private long nextRequestNanos = Long.MIN_VALUE;
  private long targetView = -1;
  private long targetOp;

  /**
   * Creates the recovery state when the replica starts.
   *
   * @param nonce a random nonzero value, so that replies to requests sent before a restart are
   *     ignored
   */
  public LogTailRecovery(VsrLog log, long nonce, long retryNanos) {
    Check.that(nonce != 0, "the nonce must not be 0");
    this.log = log;
    this.nonce = nonce;
    this.retryNanos = retryNanos;
  }

  /**
   * Sends this recovering replica's view-number to a primary that is still in an earlier view,
   * which triggers a view change. Otherwise recovery could wait forever, because a recovering
   * replica can neither return to that view nor start a view change.
   */
  public void onStalePrimaryMessage(NodeId primary, Now now, Effects out) {
    if (log.isRecovering() && now.monotonicNanos() >= nextRequestNanos) {
      nextRequestNanos = now.monotonicNanos() + retryNanos;
      log.send(new Outgoing(primary, new RequestStartView(log.view(), nonce)), out);
    }
  }

  /** Requests StartView from the current primary, at most once per retry interval. */
  public void onPrimaryMessage(NodeId primary, Now now, Effects out) {
    boolean due =
        log.isRecovering() && targetView != log.view() && now.monotonicNanos() >= nextRequestNanos;
    if (!due || log.recoveryCounts().diskLost()) {
      return;
    }
    nextRequestNanos = now.monotonicNanos() + retryNanos;
    log.send(new Outgoing(primary, new RequestStartView(log.view(), nonce)), out);
  }

  /**
   * Returns true if a StartView with this nonce is the reply to this replica's recovery request.
   */
  public boolean matchesNonce(long responseNonce) {
    return responseNonce == nonce && !log.recoveryCounts().diskLost();
  }

  /**
   * Records the last op of the log received from the primary. Recovery completes once the local log
   * is durable up to that op.
   */
  public void setTarget(long op) {
    if (targetView != log.view()) {
      targetView = log.view();
      targetOp = op;
    }
  }

  /**
   * Returns true if this recovering replica has installed the primary's log summary for the current
   * view, and can therefore fetch the missing ops.
   */
  public boolean hasInstalledLog() {
    return targetView == log.view();
  }

  /**
   * Completes recovery if possible, and returns true if this call completed it.
   *
   * <p>Only durable ops count, because ops in memory could be lost again. The superblock must be
   * durable too, because an operator may rely on this replica once it reports the completion.
   */
  public boolean tryComplete(Effects out) {
    if (!log.isRecovering()
        || targetView != log.view()
        || log.durable() < targetOp
        || log.last() < targetOp
        || !log.tryEndRecovery()) {
      return false;
    }
    out.trace(new Trace.Noted("vsr repair", "recovered the primary's log up to op " + targetOp));
    return true;
  }
}
