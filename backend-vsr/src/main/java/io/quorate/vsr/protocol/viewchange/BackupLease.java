// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol.viewchange;

import io.quorate.api.NodeId;
import io.quorate.core.protocol.Now;
import io.quorate.vsr.VsrConfig;
import io.quorate.vsr.message.VsrMessage;
import io.quorate.vsr.message.VsrMessage.Commit;
import io.quorate.vsr.message.VsrMessage.Prepare;
import io.quorate.vsr.message.VsrMessage.StartView;

/**
 * A backup's side of the primary's lease. After each message from the primary, the backup promises
 * not to help start another view for half the view-change timeout. While a quorum is bound by this
 * promise, the primary can serve reads locally. This class has no effect unless {@code lease-reads}
 * is enabled.
 */
final class BackupLease {
  private final long lengthNanos;
  private long untilNanos;

  /** The latest view that this backup is waiting to enter when the lease expires, or 0 for none. */
  private long laterView;

  BackupLease(VsrConfig config) {
    this.lengthNanos = config.safeguards().leaseReads() ? config.patienceMinNanos() : 0;
  }

  void renew(Now now) {
    untilNanos = now.monotonicNanos() + lengthNanos;
  }

  /** Ends the lease because the view in which it was granted has ended. */
  void end(Now now) {
    untilNanos = now.monotonicNanos();
    laterView = 0;
  }

  /**
   * Returns true if this backup must wait for the lease to expire before entering the message's
   * view, because entering a view helps to start it. There is no need to wait if the primary itself
   * has entered a later view. The same holds if the later view has already started, because a
   * quorum has then waited for the lease to expire. Rule: Wait for lease expiry before entering a
   * later view.
   */
  boolean postpones(NodeId from, VsrMessage message, NodeId primary, Now now) {
    if (now.monotonicNanos() >= untilNanos
        || from.equals(primary)
        || message instanceof Prepare
        || message instanceof Commit
        || message instanceof StartView) {
      return false;
    }
    laterView = Math.max(laterView, message.view());
    return true;
  }

  /**
   * Returns true if this backup is waiting to enter a later view. In that case, the caller must not
   * renew the lease.
   */
  boolean hasViewWaiting() {
    return laterView != 0;
  }

  /** Returns the postponed view once the lease has expired, otherwise 0. */
  long viewToEnter(Now now) {
    return now.monotonicNanos() >= untilNanos ? laterView : 0;
  }

  /**
   * Returns the time at which the lease expires and a postponed view can be entered, or {@link
   * Long#MAX_VALUE} if no view is postponed.
   */
  long deadlineNanos() {
    return laterView == 0 ? Long.MAX_VALUE : untilNanos;
  }
}
