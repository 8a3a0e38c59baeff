// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.loop;

import io.quorate.api.Role;
import io.quorate.core.log.CommandKind;
import io.quorate.core.log.LogView;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ReplicaCore;
import io.quorate.core.protocol.RoleChange;
import io.quorate.core.runtime.apply.ApplyWatchdog;
import io.quorate.core.runtime.shared.SharedState;

/**
 * Runs a replica's background tasks: monitors the state machine and, on the leader, proposes
 * internal commands. Methods that return a deadline must be called again by that deadline. Confined
 * to the replica loop.
 */
final class MaintenanceTasks {
  /** The minimum interval between leadership transfers to correct consensus time. */
  private static final long TRANSFER_INTERVAL_NANOS = 10_000_000_000L;

  private static final long POLL_NANOS = 50_000_000;

  private final SharedState shared;
  private final ApplyWatchdog watchdog;
  private final SessionExpirer sessions;
  private final IdleLogShrinker shrinker = new IdleLogShrinker();
  private long nextTransferNanos = Long.MIN_VALUE;

  private long checkpointAtBytes;

  MaintenanceTasks(SharedState shared, ApplyWatchdog watchdog) {
    this.shared = shared;
    this.watchdog = watchdog;
    this.sessions = new SessionExpirer(shared);
  }

  /**
   * Checks whether the state machine is stuck, and transfers leadership if consensus time lags.
   *
   * @param timeLags whether consensus time must jump ahead, which it can only do in a new epoch
   */
  long supervise(ReplicaCore core, boolean timeLags, Now now, OutputDispatcher out) {
    long sampleNanos = watchdog.turn(now.monotonicNanos());
    if (!timeLags || out.role().role() != Role.LEADER) {
      return sampleNanos;
    }
    if (now.monotonicNanos() >= nextTransferNanos) {
      nextTransferNanos = now.monotonicNanos() + TRANSFER_INTERVAL_NANOS;
      core.step(out.calls.transferLeadership(null), now, out);
    }
    return Math.min(sampleNanos, nextTransferNanos);
  }

  long beforeProposals(Now now, RoleChange role, LogView log) {
    long nowNanos = now.monotonicNanos();
    long due = Long.MAX_VALUE;
    if (!shared.disk.isExhausted()) {
      // A new group's id and first record share one entry.
      if (needsIdentity(role) && shared.progress.appliedEpoch() == role.epoch()) {
        due = shared.identity.turn(nowNanos);
      }
      due = Math.min(due, shared.control.turn(nowNanos, role, log, shared.progress.appliedSlot()));
    }
    due = Math.min(due, shrinker.turn(log, nowNanos));
    return Math.min(due, shared.versions.turn(nowNanos, role, log));
  }

  /** Returns true if this replica is the leader and no group id has been applied yet. */
  boolean needsIdentity(RoleChange role) {
    return role.role() == Role.LEADER && shared.identity.isMissing();
  }

  void afterProposals(Now now, long lateNanos, RoleChange role) {
    if (shared.disk.isExhausted()) {
      sessions.pause();
      return;
    }
    sessions.turn(now, lateNanos, role);
    proposeCheckpoint(role.role() == Role.LEADER);
  }

  /**
   * Proposes a checkpoint, so that all replicas take their next snapshot at the same slot, even if
   * they restarted or lagged. If the proposal is lost, it is retried when the number of bytes
   * applied since the last checkpoint has doubled.
   */
  private void proposeCheckpoint(boolean leader) {
    long dueBytes = shared.progress.checkpointDueBytes();
    if (!leader || dueBytes < checkpointAtBytes) {
      checkpointAtBytes = 0;
    }
    boolean due = leader && dueBytes > 0 && dueBytes >= 2 * checkpointAtBytes;
    if (due && shared.batcher.tryAppend(CommandKind.CHECKPOINT, new byte[0], null)) {
      checkpointAtBytes = dueBytes;
    }
  }

  /** Returns the deadline of the tasks that otherwise rely on heartbeats to run the loop. */
  long idleDeadlineNanos(Now now) {
    // Check well before a session expires, because only a late turn reveals a process pause.
    long waitNanos = shared.batcher.pendingCommands() > 0 ? 0 : sessions.remainingNanos() / 4;
    return now.monotonicNanos() + Math.max(POLL_NANOS, waitNanos);
  }
}
