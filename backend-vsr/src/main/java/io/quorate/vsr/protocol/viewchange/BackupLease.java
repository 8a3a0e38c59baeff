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
 * Tracks the read lease that a backup has granted to the primary. After each message from the
 * primary, the backup promises not to help start another view for half the view-change timeout.
 * While a quorum is bound by this promise, the primary can serve reads locally. This class has no
 * effect unless {@code lease-reads} is enabled.
 */
final class BackupLease {
  private final long durationNanos;
  private long expiryNanos;

  /**
   * The highest view that this backup has postponed entering until the primary's lease expires, or
   * 0 if there is none.
   */
  private long postponedView;

  BackupLease(VsrConfig config) {
    this.durationNanos = config.safeguards().leaseReads() ? config.viewChangeTimeoutMinNanos() : 0;
  }

  void renew(Now now) {
    expiryNanos = now.monotonicNanos() + durationNanos;
  }

  /** Ends the lease because the view in which it was granted has ended. */
  void end(Now now) {
    expiryNanos = now.monotonicNanos();
    postponedView = 0;
  }

  /**
   * Returns true if this backup must wait for the primary's lease to expire before entering the
   * message's view. Entering the view earlier could help to elect a new primary while the lease is
   * valid. There is no need to wait if the primary itself has entered a later view. The same holds
   * if the later view has already started, because a quorum has then waited for the lease to
   * expire. Rule: Wait for lease expiry before entering a later view.
   */
  boolean postponeViewIfActive(NodeId from, VsrMessage message, NodeId primary, Now now) {
    if (now.monotonicNanos() >= expiryNanos
        || from.equals(primary)
        || message instanceof Prepare
        || message instanceof Commit
        || message instanceof StartView) {
      return false;
    }
    postponedView = Math.max(postponedView, message.view());
    return true;
  }

  /**
   * Returns true if this backup is waiting to enter a later view. In that case, the caller must not
   * renew the lease.
   */
  boolean hasPostponedView() {
    return postponedView != 0;
  }

  /**
   * Returns the view that this backup has been waiting to enter, or 0 if there is none or the
   * primary's lease has not expired yet.
   */
  long viewToEnter(Now now) {
    return now.monotonicNanos() >= expiryNanos ? postponedView : 0;
  }

  /**
   * Returns the time at which the lease expires and a postponed view can be entered, or {@link
   * Long#MAX_VALUE} if no view is postponed.
   */
  long deadlineNanos() {
    return postponedView == 0 ? Long.MAX_VALUE : expiryNanos;
  }
}
