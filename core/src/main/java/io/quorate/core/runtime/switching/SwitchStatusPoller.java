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

  SwitchStatusPoller(ReplicaEnvironment environment, Runnable wake) {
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
    reservedNanos.keySet().retainAll(peers);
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
      }
      if (!calls.containsKey(peer) && urgent.remove(peer)) {
        send(peer, nowNanos);
      } else if (call == null && (last == null || nowNanos - last >= intervalNanos)) {
        if (nowNanos >= reservedNanos.computeIfAbsent(peer, key -> nowNanos + pacer.getAsLong())) {
          send(peer, nowNanos);
        }
      }
    }
    statuses.values().removeIf(status -> identity.conflictsWith(status.identity()));
  }

  /** Makes the next {@link #poll} send to each peer, as soon as its last request has ended. */
  void hurry() {
    urgent.addAll(environment.peers());
  }

  /** Like {@link #hurry}, and makes each peer poll this replica in turn. */
  void announce() {
    hurry();
    unannounced.addAll(environment.peers());
  }

  private void send(NodeId peer, long nowNanos) {
    reservedNanos.remove(peer);
    sentNanos.put(peer, nowNanos);
    if (unannounced.remove(peer)) {
      announcing.add(peer);
    }
    BackendSwitchRequest request =
        announcing.contains(peer)
            ? new BackendSwitchRequest.Announce()
            : new BackendSwitchRequest.Status();
    calls.put(
        peer,
        PendingPeerRequest.send(
            () -> environment.gateway(peer),
            Gateway.Subject.SWITCH,
            request.encode(),
            nowNanos + TIMEOUT_NANOS,
            wake));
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
