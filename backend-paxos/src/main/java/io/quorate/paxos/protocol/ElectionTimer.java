// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.protocol;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.protocol.Now;
import io.quorate.core.quorum.AdaptiveTimeout;
import io.quorate.paxos.PaxosConfig;
import io.quorate.paxos.protocol.log.PaxosLog;
import java.util.random.RandomGenerator;

/** Decides when the {@link Proposer} starts phase 1. */
final class ElectionTimer {
  /** Maximum number of times the election timeout doubles after failed attempts. */
  private static final int BACKOFF_DOUBLINGS_MAX = 3;

  private final PaxosConfig config;
  private final PaxosLog log;
  private final SoftState state;
  private final AdaptiveTimeout timeout;
  private final RandomGenerator random;
  private long deadlineNanos = Long.MAX_VALUE;
  private long yieldUntilNanos = Long.MIN_VALUE;
  private long followingSinceNanos;
  private long lastHeartbeatNanos;
  private long lastHeartbeatBallot;
  private int timedOutAttempts;
  private int attempts;
  private boolean deferred;

  ElectionTimer(
      PaxosConfig config,
      PaxosLog log,
      SoftState state,
      AdaptiveTimeout timeout,
      RandomGenerator random) {
    this.config = config;
    this.log = log;
    this.state = state;
    this.timeout = timeout;
    this.random = random;
  }

  long deadlineNanos() {
    return deadlineNanos;
  }

  boolean isExpired(Now now) {
    return now.monotonicNanos() >= deadlineNanos;
  }

  void expire(Now now) {
    deadlineNanos = now.monotonicNanos();
  }

  /** Returns the number of phase 1 attempts since this replica last knew of a leader. */
  int attempts() {
    return attempts;
  }

  boolean hasAttemptTimedOut() {
    return timedOutAttempts > 0;
  }

  boolean hasHeardPromisedBallot() {
    return lastHeartbeatBallot == log.promised();
  }

  /**
   * Resets the election timer to a random timeout, to avoid dueling proposers. Rule: Back off until
   * a leader is known.
   */
  void restart(Now now) {
    long wait = random.nextLong(timeout.minNanos(now), timeout.maxNanos(now));
    int doublings = Math.clamp(Math.max(timedOutAttempts, attempts) - 1, 0, BACKOFF_DOUBLINGS_MAX);
    deadlineNanos =
        Math.max(now.monotonicNanos(), yieldUntilNanos)
            + extraDelayNanos(now)
            + timeout.backOff(wait, doublings, now);
  }

  /** Returns how much longer an unhealthy replica waits, so that a healthy one is elected first. */
  private long extraDelayNanos(Now now) {
    boolean unhealthy = state.diskFull() || !log.faulty().isEmpty() || !state.canServe();
    return unhealthy ? 2 * timeout.maxNanos(now) : 0;
  }

  /**
   * Resets the election timer after promising a ballot, to give that ballot's proposer time to
   * finish phase 1. The timer is reset only once per timeout, so that a proposer that cannot reach
   * a quorum does not block this replica indefinitely.
   */
  void deferToOtherProposer(Now now) {
    if (!deferred) {
      deferred = true;
      restart(now);
    }
  }

  /** Returns true if the timer now waits for a heartbeat that may have queued during a pause. */
  boolean extendAfterProcessPause(Now now) {
    boolean paused =
        state.leader() != null
            && timeout.isTimerLate(deadlineNanos, now)
            && state.heardLeaderWithin(timeout.limitNanos(), now.monotonicNanos());
    if (paused) {
      deadlineNanos = now.monotonicNanos() + config.timing().heartbeatInterval().toNanos();
    }
    return paused;
  }

  void onTimeout(boolean duringAttempt, Now now) {
    timedOutAttempts = duringAttempt ? timedOutAttempts + 1 : 0;
    deferred = false;
    restart(now);
  }

  void onAttempt() {
    attempts++;
  }

  void onElected() {
    timedOutAttempts = 0;
    attempts = 0;
  }

  /** Lets the others campaign first. They may have backed off, and may need a second ballot. */
  void yieldElection(Now now) {
    long backoffNanos = config.timing().electionTimeoutMax().toNanos() << BACKOFF_DOUBLINGS_MAX;
    yieldUntilNanos = now.monotonicNanos() + 2 * backoffNanos;
  }

  void onNewLeader(Now now) {
    followingSinceNanos = now.monotonicNanos();
  }

  void onLeaderContact(Now now) {
    if (hasHeardPromisedBallot()) {
      timeout.recordHeartbeat(now.monotonicNanos() - lastHeartbeatNanos, now);
    }
    lastHeartbeatBallot = log.promised();
    lastHeartbeatNanos = now.monotonicNanos();
    timedOutAttempts = 0;
    attempts = 0;
    deferred = false;
    yieldUntilNanos = Long.MIN_VALUE;
    state.recordLeaderContact(now.monotonicNanos());
    restart(now);
  }

  /**
   * Expires the election timer when the connection to the leader closes, because the leader may
   * have crashed. The disconnect is ignored unless this replica has followed the leader for a full
   * election timeout, so that flapping connections do not keep the group leaderless. It is also
   * ignored if lease reads are enabled, because the leader may still hold a lease.
   */
  void onDisconnected(NodeId peer, Now now) {
    long nowNanos = now.monotonicNanos();
    if (state.role() == Role.FOLLOWER
        && peer.equals(state.leader())
        && !config.leases().reads()
        && nowNanos - followingSinceNanos >= config.timing().electionTimeoutMax().toNanos()) {
      state.clearLeaderContact();
      deadlineNanos = nowNanos + extraDelayNanos(now);
    }
  }

  /** Moves the election timer as if a sleeping leader had sent a heartbeat at the given time. */
  void onPeerAlive(NodeId peer, long atNanos) {
    if (!state.isLeader() && peer.equals(state.leader()) && atNanos > lastHeartbeatNanos) {
      deadlineNanos += atNanos - lastHeartbeatNanos;
      lastHeartbeatNanos = atNanos;
      state.recordLeaderContact(atNanos);
    }
  }
}
