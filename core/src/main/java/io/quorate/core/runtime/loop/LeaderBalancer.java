// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.loop;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.balance.LeaderBalanceMessage;
import io.quorate.core.balance.LeaderPreference;
import io.quorate.core.balance.PreferredLeaderTracker;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ReplicaCore;
import io.quorate.core.protocol.RoleChange;
import io.quorate.core.protocol.ServingState;
import io.quorate.core.runtime.shared.SharedState;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves leadership to a preferred member. A healthy follower that ranks higher than the leader
 * periodically offers to take over. The leader starts an ordinary leadership transfer once {@link
 * PreferredLeaderTracker} allows it. No messages or timers are needed once the preferred member is
 * the leader.
 *
 * <p>A transfer starts only if both replicas rank the members in the same order, so conflicting
 * configuration files cannot make leadership move in a cycle.
 *
 * <p>Confined to the replica loop, except for {@link #stop}.
 */
public final class LeaderBalancer {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderBalancer.class);

  /**
   * How long automatic transfers are suspended after a manual leadership transfer, as a multiple of
   * {@link LeaderPreference#delay}.
   */
  private static final int HOLD_DELAYS = 60;

  private final SharedState shared;
  private final NodeId self;
  private final LeaderPreference preference;
  private final PendingRequests calls;
  private final Supplier<ServingState> state;
  private final PreferredLeaderTracker candidates;

  private @Nullable RoleChange lastRole;
  private long nextCheckNanos = Long.MIN_VALUE;
  private long holdUntilNanos = Long.MIN_VALUE;
  private boolean sending;
  private boolean mismatchLogged;
  private volatile boolean stopped;

  LeaderBalancer(SharedState shared, PendingRequests calls, Supplier<ServingState> state) {
    this.shared = shared;
    this.self = shared.seat.self();
    this.preference = shared.components.leaderPreference();
    this.calls = calls;
    this.state = state;
    this.candidates = new PreferredLeaderTracker(preference.delay());
  }

  /** Stops all automatic leadership transfers to and from this replica. Thread-safe. */
  public void stop() {
    stopped = true;
  }

  /**
   * Sends a {@link LeaderBalanceMessage} to the leader if one is due. Returns the time at which
   * this method must be called again.
   */
  long turn(ReplicaCore core, RoleChange role, long nowNanos) {
    NodeId leader = role.leader();
    if (leader != null && !role.equals(lastRole)) {
      lastRole = role;
      mismatchLogged = false;
      candidates.onLeader(leader, nowNanos);
      candidates.retain(shared.group.latest()::has);
      candidates.resetWaitingPeriods();
    }
    AdminCommand.TransferLeadership manual = calls.takeManualTransfer();
    if (manual != null && !self.equals(manual.target())) {
      // Suspend automatic transfers after a manual one. Only the former leader keeps this deadline,
      // so they resume as soon as it is restarted, for example after maintenance.
      holdUntilNanos = nowNanos + HOLD_DELAYS * preference.delay().toNanos();
    }
    if (nowNanos >= nextCheckNanos) {
      nextCheckNanos = nowNanos + LeaderBalanceMessage.INTERVAL_NANOS;
      sending = leader != null && role.role() == Role.FOLLOWER && send(leader, core, nowNanos);
    }
    // No timer is needed while there is nothing to send, because the leader's heartbeats wake the
    // replica loop.
    return sending ? nextCheckNanos : Long.MAX_VALUE;
  }

  private boolean send(NodeId leader, ReplicaCore core, long nowNanos) {
    if (stopped || leader.equals(self) || !preference.isEnabled()) {
      return false;
    }
    LeaderBalanceMessage message;
    if (nowNanos < holdUntilNanos) {
      message = new LeaderBalanceMessage.Hold();
    } else if (outranks(self, leader) && isHealthy()) {
      long slot = Math.min(shared.progress.appliedSlot(), core.status().durableSlot());
      message = new LeaderBalanceMessage.Offer(preference.fingerprint(), slot);
    } else {
      return false;
    }
    shared.transport.send(leader, List.of(message));
    return true;
  }

  /** Handles a follower's message, and transfers leadership if the follower qualifies. */
  void receive(
      NodeId from, LeaderBalanceMessage message, ReplicaCore core, Now now, OutputDispatcher out) {
    if (stopped || out.role().role() != Role.LEADER) {
      return;
    }
    long nowNanos = now.monotonicNanos();
    if (!(message instanceof LeaderBalanceMessage.Offer offer)) {
      candidates.resetWaitingPeriods();
    } else if (candidates.onOffer(from, offer.slot(), core.status().commitSlot(), nowNanos)
        && checkRanking(from, offer)
        && !calls.hasPendingAdmin()
        && !candidates.isAnyDueSoon(other -> outranks(other, from), nowNanos)) {
      LOG.info(
          "{}/{} is transferring leadership to the preferred leader {}",
          shared.seat.group(),
          self,
          from);
      candidates.onTransfer(from);
      core.step(calls.transferLeadership(from), now, out);
    }
  }

  private boolean isHealthy() {
    return state.get() == ServingState.SERVING && shared.disk.health().isEmpty();
  }

  private boolean outranks(NodeId node, NodeId other) {
    return shared.group.latest().staysVoter(node)
        && preference.prefers(shared.seat.group(), node, other);
  }

  /**
   * Returns true if the sender has the same leader preferences as this replica. Otherwise logs a
   * warning, at most once per epoch.
   */
  private boolean checkRanking(NodeId from, LeaderBalanceMessage.Offer offer) {
    boolean same = offer.fingerprint() == preference.fingerprint();
    if (!same && !mismatchLogged) {
      mismatchLogged = true;
      LOG.warn(
          "{}/{} will not transfer leadership to {}, because the two replicas have"
              + " different leader preferences. Use the same 'leader.preferred' and"
              + " 'leader.spread' settings on all replicas",
          shared.seat.group(),
          self,
          from);
    }
    return same;
  }
}
