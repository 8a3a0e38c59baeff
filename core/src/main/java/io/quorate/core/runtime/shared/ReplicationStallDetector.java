// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.shared;

import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Detects a follower that hears of committed entries but cannot obtain them, for example because
 * its disk is full or hangs, or its requests are lost. It knows a leader, so it looks healthy.
 *
 * <p>A replica that is still applying entries is busy, not stalled, however far behind it is. A
 * leader is never stalled, so a group always keeps a replica in service. Confined to the replica
 * loop, except for {@link #isStalled}.
 */
public final class ReplicationStallDetector {
  private static final long TIMEOUT_NANOS = 3_000_000_000L;

  /** The most time that one turn counts for, so that a process pause is not taken for a stall. */
  private static final long TURN_NANOS_MAX = TIMEOUT_NANOS / 3;

  private final LongSupplier appliedSlot;
  private final BooleanSupplier isApplying;
  private long groupCommitSlot;
  private long lastAppliedSlot;
  private long lastTurnNanos;
  private long waitedNanos;
  private volatile long stalledAtSlot = -1;

  public ReplicationStallDetector(LongSupplier appliedSlot, BooleanSupplier isApplying) {
    this.appliedSlot = appliedSlot;
    this.isApplying = isApplying;
  }

  /** Records the commit slot that a peer reports, if any. The leader's overrides all others. */
  public void onPeerCommit(long slot, boolean fromLeader) {
    if (slot > groupCommitSlot || (fromLeader && slot > 0)) {
      groupCommitSlot = slot;
    }
  }

  /** Updates the result. It needs no timer, because heartbeats cause turns. */
  public void turn(boolean leading, long nowNanos) {
    long applied = appliedSlot.getAsLong();
    boolean waiting =
        !leading
            && applied < groupCommitSlot
            && applied == lastAppliedSlot
            && !isApplying.getAsBoolean();
    waitedNanos =
        waiting ? waitedNanos + Math.clamp(nowNanos - lastTurnNanos, 0, TURN_NANOS_MAX) : 0;
    lastAppliedSlot = applied;
    lastTurnNanos = nowNanos;
    long slot = waitedNanos >= TIMEOUT_NANOS ? applied : -1;
    if (stalledAtSlot != slot) {
      stalledAtSlot = slot;
    }
  }

  /** Returns true if the replica has waited for its next entry for three seconds. Thread-safe. */
  public boolean isStalled() {
    // The replica may have caught up and fallen asleep since the last turn.
    return stalledAtSlot == appliedSlot.getAsLong();
  }
}
