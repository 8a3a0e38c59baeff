// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.switching;

import io.quorate.api.NodeId;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.identity.PeerSurvey;
import io.quorate.core.identity.Tombstone;
import io.quorate.core.lifecycle.StartupConfig;
import io.quorate.core.port.Gateway;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Polls the {@link BackendSwitchStatus} of the other replicas. It uses client connections, because
 * a handshake needs the same group id and generation. Confined to one actor.
 */
final class SwitchStatusPoller {
  private static final long TIMEOUT_NANOS = 2_000_000_000L;

  private final NodeId self;
  private final ReplicaEnvironment environment;
  private final Runnable wake;
  private final SortedMap<NodeId, PendingPeerRequest> calls = new TreeMap<>();

  /** The time at which the last call to each peer completed. */
  private final SortedMap<NodeId, Long> completedNanos = new TreeMap<>();

  private final SortedMap<NodeId, BackendSwitchStatus> statuses = new TreeMap<>();

  /** The time at which the last call to each peer was sent. */
  private final SortedMap<NodeId, Long> sentNanos = new TreeMap<>();

  /** The time reserved for the next paced request to each peer. */
  private final SortedMap<NodeId, Long> reservedNanos = new TreeMap<>();

  /** The peers whose next request waits for neither the interval nor the pacer. */
  private final Set<NodeId> urgent = new TreeSet<>();

  // The peers whose next request is an announcement, and those whose request in flight is one.
  private final Set<NodeId> unannounced = new TreeSet<>();
  private final Set<NodeId> announcing = new TreeSet<>();

  /** The peers at the time of the last poll. */
  private List<NodeId> peers = List.of();

  SwitchStatusPoller(NodeId self, ReplicaEnvironment environment, Runnable wake) {
    this.self = self;
    this.environment = environment;
    this.wake = wake;
  }

  /** Collects responses and sends the requests that are due. Peers of other groups are ignored. */
  void poll(GroupIdentity identity, long nowNanos, long intervalNanos) {
    reservedNanos.clear();
    poll(identity, nowNanos, intervalNanos, /* congestionNanos= */ 0, () -> 0);
  }

  /**
   * Polls the peers at a pace that a process with thousands of groups can sustain.
   *
   * @param congestionNanos extends the interval and the timeout
   * @param pacer returns the nanoseconds by which to delay a request
   */
  void poll(
      GroupIdentity identity,
      long nowNanos,
      long intervalNanos,
      long congestionNanos,
      LongSupplier pacer) {
    peers = environment.peers();
    statuses.keySet().retainAll(peers);
    reservedNanos.keySet().retainAll(peers);
    urgent.retainAll(peers);
    for (NodeId peer : peers) {
      PendingPeerRequest call = calls.get(peer);
      Long last = completedNanos.get(peer);
      if (call != null && call.isComplete(nowNanos)) {
        calls.remove(peer);
        completedNanos.put(peer, nowNanos);
        byte[] response = call.result();
        statuses.compute(
            peer, (_, _) -> response == null ? null : BackendSwitchStatus.decode(response));
        if (announcing.remove(peer) && response == null) {
          unannounced.add(peer);
        }
        if (call.isRefused()) {
          // The connection would redial by itself, and fail the next call while it backs off.
          environment.disconnect(peer);
        }
      }
      if (!calls.containsKey(peer) && urgent.remove(peer)) {
        send(peer, nowNanos, congestionNanos);
      } else if (call == null
          && (last == null || nowNanos - last >= intervalNanos + congestionNanos)) {
        if (nowNanos >= reservedNanos.computeIfAbsent(peer, key -> nowNanos + pacer.getAsLong())) {
          send(peer, nowNanos, congestionNanos);
        }
      }
    }
    statuses.values().removeIf(status -> identity.conflictsWith(status.identity()));
  }

  /** Makes the next {@link #poll} send to a peer, as soon as its last request has ended. */
  void hurry(NodeId peer) {
    urgent.add(peer);
  }

  /** Like {@link #hurry} for all peers, and makes each of them poll this replica in turn. */
  void announce() {
    unannounced.addAll(environment.peers());
    urgent.addAll(unannounced);
  }

  private void send(NodeId peer, long nowNanos, long congestionNanos) {
    reservedNanos.remove(peer);
    sentNanos.put(peer, nowNanos);
    if (unannounced.remove(peer)) {
      announcing.add(peer);
    }
    BackendSwitchRequest request =
        announcing.contains(peer)
            ? new BackendSwitchRequest.Announce(self)
            : new BackendSwitchRequest.Status();
    calls.put(
        peer,
        PendingPeerRequest.send(
            () -> environment.gateway(peer),
            Gateway.Subject.SWITCH,
            request.encode(),
            nowNanos + TIMEOUT_NANOS + congestionNanos,
            wake));
  }

  /** Returns the time before which the pacer allows no request, if no response is outstanding. */
  long pausedUntilNanos() {
    return calls.isEmpty() && !reservedNanos.isEmpty()
        ? Collections.min(reservedNanos.values())
        : Long.MIN_VALUE;
  }

  /** Returns true if a call to every peer of the last poll has ended since the last reset. */
  boolean hasPolledAll() {
    return completedNanos.keySet().containsAll(peers);
  }

  /** Returns true if the latest request to a peer was sent at or after this time, and has ended. */
  boolean wasPolledSince(NodeId peer, long nanos) {
    return !calls.containsKey(peer) && sentNanos.getOrDefault(peer, Long.MIN_VALUE) >= nanos;
  }

  /** Returns the status of each peer that answered its last request. */
  SortedMap<NodeId, BackendSwitchStatus> statuses() {
    return statuses;
  }

  /** Returns the statuses of the peers that run a generation. */
  Stream<BackendSwitchStatus> inGeneration(int generation) {
    return statuses.values().stream().filter(peer -> peer.generation() == generation);
  }

  /** Returns the last responses, for a replica that does not know its group id. */
  PeerSurvey survey(StartupConfig config, Tombstone destroyed) {
    return BackendSwitchStatus.survey(config, environment.listedAddresses(), statuses, destroyed);
  }

  /** Discards all responses, including those that are still in flight. */
  void reset() {
    calls.clear();
    reservedNanos.clear();
    completedNanos.clear();
    sentNanos.clear();
    statuses.clear();
  }
}
