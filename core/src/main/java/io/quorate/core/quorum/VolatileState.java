// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.quorum;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.check.Check;
import io.quorate.core.protocol.ServingView;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory replica state that all protocols share, which is lost on restart. Each protocol
 * adds its own phases.
 */
public abstract class VolatileState {
  /** A timestamp in the distant past. Any timeout that is measured from it has already expired. */
  private static final long NEVER = Long.MIN_VALUE / 2;

  private final NodeId self;
  private @Nullable NodeId leader;
  private String reason = "started";
  private long leaderContactNanos = NEVER;
  private long freshNanos = NEVER;
  private boolean diskFull;
  private ServingView serving = ServingView.EMPTY;

  /** Creates the state with no known leader. */
  protected VolatileState(NodeId self) {
    this.self = self;
  }

  /** Returns the protocol-independent role that corresponds to the current protocol state. */
  public abstract Role role();

  /** Returns the name of this replica. */
  public final NodeId self() {
    return self;
  }

  /** Returns the leader of the current epoch, or null if it is unknown. */
  public final @Nullable NodeId leader() {
    return leader;
  }

  /** Returns true if this replica is the leader. */
  public final boolean isLeader() {
    return self.equals(leader);
  }

  /** Returns the reason for the last protocol state transition. */
  public final String reason() {
    return reason;
  }

  /**
   * Records a protocol state transition. {@code nextLeader} must be this replica if and only if
   * {@code leading} is true.
   */
  protected final void changePhase(
      boolean leading, @Nullable NodeId nextLeader, String transitionReason) {
    Check.that(
        leading == self.equals(nextLeader),
        "the replica's new role is inconsistent with leader %s (reason for the role change: %s)",
        "" + nextLeader,
        transitionReason);
    leader = nextLeader;
    reason = transitionReason;
  }

  /**
   * Returns true if this replica is the leader or has heard from the leader within {@code nanos}.
   */
  public final boolean heardLeaderWithin(long nanos, long nowNanos) {
    return isLeader() || nowNanos - leaderContactNanos < nanos;
  }

  /** Records a message from the leader. */
  public final void recordLeaderContact(long nowNanos) {
    leaderContactNanos = nowNanos;
  }

  /**
   * Clears the time of the last leader contact when the leader may have failed, so that this
   * replica can vote for another candidate without waiting for a timeout.
   */
  public final void clearLeaderContact() {
    leaderContactNanos = NEVER;
  }

  /**
   * Records a time at which this replica's commit slot is known to have been up to date.
   * Bounded-staleness reads measure their staleness from this time.
   */
  public final void markFreshAt(long nanos) {
    freshNanos = Math.max(freshNanos, nanos);
  }

  /**
   * Returns an upper bound on the time since this replica's commit slot was last known to be up to
   * date.
   */
  final long staleNanos(long nowNanos) {
    return nowNanos - freshNanos;
  }

  /**
   * Returns true if the disk is so full that its remaining space is reserved for essential writes,
   * such as votes.
   */
  public final boolean diskFull() {
    return diskFull;
  }

  /** Sets whether the disk is full. */
  public final void diskFull(boolean full) {
    diskFull = full;
  }

  /** Returns true if this replica could serve clients as the leader. */
  public final boolean canServe() {
    return serving.canServe(self);
  }

  final ServingView serving() {
    return serving;
  }

  final void serving(ServingView view) {
    serving = view;
  }
}
