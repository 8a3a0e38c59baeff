// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.loop;

import io.quorate.api.Role;
import io.quorate.core.log.CommandKind;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.RoleChange;
import io.quorate.core.runtime.shared.ConsensusTimeEstimator;
import io.quorate.core.runtime.shared.SharedState;
import io.quorate.core.session.ExpireSessionsCommand;

/**
 * Proposes the expiry of inactive sessions on the leader. Expiry is based on consensus time, so all
 * replicas expire the same sessions. Confined to the replica loop.
 *
 * <p>Inactivity counts only while a leader is available. A new leader starts with a grace period. A
 * leader that was paused or unable to lead delays expiry by the length of the outage, so that live
 * clients can send keep-alives first. The delay then shrinks by half a second every second.
 */
final class SessionExpirer {
  private static final long PROPOSE_INTERVAL_NANOS = 1_000_000_000;

  private final SharedState shared;
  private final ConsensusTimeEstimator time = new ConsensusTimeEstimator();
  private long nextNanos = Long.MIN_VALUE;
  private long leaderEpoch = -1;
  private long lastCheckNanos;
  private long unavailableNanos;
  private boolean isLeader;
  private long remainingNanos;

  SessionExpirer(SharedState shared) {
    this.shared = shared;
  }

  /**
   * Suspends session expiry, because keep-alives cannot be appended to the log while the disk is
   * full.
   */
  void pause() {
    isLeader = false;
  }

  /**
   * Proposes a command to expire sessions if any session has timed out.
   *
   * @param lateNanos how long after its deadline this iteration of the replica loop started
   */
  void turn(Now now, long lateNanos, RoleChange role) {
    boolean led = isLeader;
    isLeader = role.role() == Role.LEADER;
    if (!isLeader) {
      return;
    }
    long nowNanos = now.monotonicNanos();
    long passedNanos = nowNanos - lastCheckNanos;
    unavailableNanos =
        role.epoch() == leaderEpoch
            ? Math.max(0, unavailableNanos - passedNanos / 2) + (led ? lateNanos : passedNanos)
            : 0;
    leaderEpoch = role.epoch();
    lastCheckNanos = nowNanos;
    long cutoffNanos = time.estimate(shared.progress.timeFloorNanos(), nowNanos) - unavailableNanos;
    remainingNanos = shared.progress.earliestExpiryNanos() - Math.max(0, cutoffNanos);
    if (nowNanos < nextNanos || shared.progress.earliestExpiryNanos() > cutoffNanos) {
      return;
    }
    if (shared.tasks.hasSubmissions()) {
      // Queue the expiry behind the commands that are waiting for validation, because they may
      // renew their sessions.
      shared.tasks.offerSubmission(() -> propose(cutoffNanos));
    } else if (!propose(cutoffNanos)) {
      return;
    }
    nextNanos = nowNanos + PROPOSE_INTERVAL_NANOS;
  }

  private boolean propose(long cutoffNanos) {
    return shared.batcher.tryAppend(
        CommandKind.EXPIRE_SESSIONS, ExpireSessionsCommand.encode(cutoffNanos), null);
  }

  /** Returns the time from the last turn until this replica must expire a session. */
  long remainingNanos() {
    return isLeader ? remainingNanos : Long.MAX_VALUE;
  }
}
