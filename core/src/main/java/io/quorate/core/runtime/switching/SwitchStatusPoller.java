// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.switching;

import io.quorate.api.NodeId;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.LogSeal;
import io.quorate.core.port.Gateway;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Polls the {@link BackendSwitchStatus} of the other replicas. It uses client connections, because
 * replicas of different generations cannot connect as peers. Confined to the {@link
 * BackendSwitchDriver}.
 */
final class SwitchStatusPoller {
  private static final long TIMEOUT_NANOS = 2_000_000_000L;

  /** Several election timeouts, after which a leader without a quorum has stepped down. */
  private static final long STABLE_LEADER_NANOS = 5_000_000_000L;

  /** Long enough for an election or a restart, during which a group reports no leader. */
  private static final long RECENT_LEADER_NANOS = 10_000_000_000L;

  private record LeaderReport(BackendSwitchStatus status, long nanos) {}

  private final ReplicaEnvironment environment;
  private final Predicate<GroupIdentity> isDestroyed;
  private final Runnable wake;
  private final SortedMap<NodeId, PendingPeerRequest> calls = new TreeMap<>();

  /** The time at which the last call to each peer completed. */
  private final SortedMap<NodeId, Long> completedNanos = new TreeMap<>();

  private final SortedMap<NodeId, BackendSwitchStatus> statuses = new TreeMap<>();

  /** The time at which the last call to each peer was sent. */
  private final SortedMap<NodeId, Long> sentNanos = new TreeMap<>();

  /** The lowest last slot that each peer has reported. */
  private final SortedMap<NodeId, Long> logEnds = new TreeMap<>();

  /** The time since which each peer has reported a leader in every response. */
  private final SortedMap<NodeId, Long> leaderSinceNanos = new TreeMap<>();

  /** The last response of each peer that reported a leader. */
  private final SortedMap<NodeId, LeaderReport> recentLeaders = new TreeMap<>();

  /** The time reserved for the next paced request to each peer. */
  private final SortedMap<NodeId, Long> reservedNanos = new TreeMap<>();

  SwitchStatusPoller(
      ReplicaEnvironment environment, Predicate<GroupIdentity> isDestroyed, Runnable wake) {
    this.isDestroyed = isDestroyed;
    this.environment = environment;
    this.wake = wake;
  }

  /** Collects responses and sends the requests that are due. Peers of other groups are ignored. */
  void poll(GroupIdentity identity, long nowNanos, long intervalNanos) {
    reservedNanos.clear();
    poll(identity, nowNanos, intervalNanos, () -> 0);
  }

  /** Polls the peers, and delays each request by the nanoseconds that {@code pacer} returns. */
  void poll(GroupIdentity identity, long nowNanos, long intervalNanos, LongSupplier pacer) {
    List<NodeId> peers = environment.peers();
    statuses.keySet().retainAll(peers);
    // The replica may have learned its group id since a response arrived.
    statuses.values().removeIf(status -> identity.conflictsWith(status.identity()));
    reservedNanos.keySet().retainAll(peers);
    recentLeaders.keySet().retainAll(peers);
    for (NodeId peer : peers) {
      PendingPeerRequest call = calls.get(peer);
      Long last = completedNanos.get(peer);
      if (call != null && call.isComplete(nowNanos)) {
        calls.remove(peer);
        completedNanos.put(peer, nowNanos);
        statuses.remove(peer);
        recentLeaders.computeIfPresent(
            peer, (key, report) -> nowNanos - report.nanos < RECENT_LEADER_NANOS ? report : null);
        byte[] response = call.result();
        BackendSwitchStatus status = response == null ? null : BackendSwitchStatus.decode(response);
        if (status != null
            && !identity.conflictsWith(status.identity())
            && !isDestroyed.test(status.identity())) {
          statuses.put(peer, status);
          logEnds.merge(peer, status.lastSlot(), Math::min);
          if (status.hasLeader()) {
            recentLeaders.put(peer, new LeaderReport(status, nowNanos));
          }
        }
        if (status != null && status.hasLeader()) {
          leaderSinceNanos.putIfAbsent(peer, nowNanos);
        } else {
          leaderSinceNanos.remove(peer);
        }
      } else if (call == null && (last == null || nowNanos - last >= intervalNanos)) {
        if (nowNanos < reservedNanos.computeIfAbsent(peer, key -> nowNanos + pacer.getAsLong())) {
          continue;
        }
        reservedNanos.remove(peer);
        sentNanos.put(peer, nowNanos);
        byte[] request = new BackendSwitchRequest.Status().encode();
        calls.put(
            peer,
            PendingPeerRequest.send(
                () -> environment.gateway(peer),
                Gateway.Subject.SWITCH,
                request,
                nowNanos + TIMEOUT_NANOS,
                wake));
      }
    }
  }

  /** Returns the time before which the pacer allows no request, if no response is outstanding. */
  long pausedUntilNanos() {
    return calls.isEmpty() && !reservedNanos.isEmpty()
        ? Collections.min(reservedNanos.values())
        : Long.MIN_VALUE;
  }

  /** Returns true if a call to every peer has succeeded or failed since the last reset. */
  boolean hasPolledAll() {
    return completedNanos.keySet().containsAll(environment.peers());
  }

  /** Returns true if the latest request to a peer was sent at or after this time, and has ended. */
  boolean wasPolledSince(NodeId peer, long nanos) {
    return !calls.containsKey(peer) && sentNanos.getOrDefault(peer, Long.MIN_VALUE) >= nanos;
  }

  /** Returns the status of each peer that answered its last request. */
  SortedMap<NodeId, BackendSwitchStatus> statuses() {
    return statuses;
  }

  /**
   * Returns true if a peer is in this generation, and held no committed seal of it when polling
   * began. A peer reports only an applied seal, so it must have applied the log that it had then.
   */
  boolean isUnsealed(NodeId peer, int generation) {
    BackendSwitchStatus status = statuses.get(peer);
    return status != null
        && status.generation() == generation
        && LogSeal.generationOf(status.seal()) == generation
        && status.appliedSlot() >= logEnds.getOrDefault(peer, Long.MAX_VALUE);
  }

  /** Returns true if a peer has reported a leader for longer than one lasts without a quorum. */
  boolean hasStableLeader(NodeId peer) {
    Long sinceNanos = leaderSinceNanos.get(peer);
    return sinceNanos != null
        && completedNanos.getOrDefault(peer, sinceNanos) - sinceNanos >= STABLE_LEADER_NANOS;
  }

  /**
   * Returns true if a peer of another history may have a leader. A peer that has a leader itself,
   * and lists the joining replica, needs no comparison.
   */
  boolean mayOtherHistoryHaveLeader(BackendSwitchStatus peer, NodeId joining) {
    return !(peer.hasLeader() && peer.members().has(joining))
        && (!hasPolledAll()
            || recentLeaders.values().stream()
                .map(LeaderReport::status)
                .filter(other -> !other.isSupersededBy(statuses.values()))
                .anyMatch(other -> other.identity().conflictsWith(peer.identity())));
  }

  /** Returns true if another peer reports a later generation, or may be about to. */
  boolean mayBeOutdated(BackendSwitchStatus peer) {
    return (!peer.hasLeader() && !hasPolledAll())
        || statuses.values().stream()
            .anyMatch(other ->
                other.identity().equals(peer.identity()) && other.generation() > peer.generation());
  }

  /** Discards all responses, including those that are still in flight. */
  void reset() {
    calls.clear();
    reservedNanos.clear();
    completedNanos.clear();
    sentNanos.clear();
    statuses.clear();
    logEnds.clear();
    recentLeaders.clear();
    leaderSinceNanos.clear();
  }
}
