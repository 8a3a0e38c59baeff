// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.switching;

import io.quorate.api.NodeId;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.identity.PeerSurvey;
import io.quorate.core.identity.Tombstone;
import io.quorate.core.lifecycle.StartupConfig;
import io.quorate.core.port.Gateway;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Polls the {@link BackendSwitchStatus} of the other replicas. It uses client connections, because
 * a handshake needs the same group id and generation. Confined to one actor.
 */
final class SwitchStatusPoller {
  private static final long TIMEOUT_NANOS = 2_000_000_000L;

  /** Keeps the timeout below the time after which an idle connection closes. */
  private static final long CONGESTION_MAX_NANOS = 10_000_000_000L;

  /** How often a peer that has announced a change is asked before the pacer applies again. */
  private static final int HURRIED_ATTEMPTS = 3;

  private static final long NONE = Long.MIN_VALUE;

  private static final class Peer {
    @Nullable PendingPeerRequest call;
    long sentNanos = NONE;
    long completedNanos = NONE;

    /** The time that the pacer has reserved for the next request. */
    long reservedNanos = NONE;

    /** Whether the next request waits for neither the interval nor the pacer. */
    boolean urgent;

    /** How many more requests skip the pacer, unless one succeeds. */
    int unpacedAttempts;

    // Whether the next request is an announcement, and whether the one in flight is.
    boolean unannounced;
    boolean announcing;
  }

  private final NodeId self;
  private final ReplicaEnvironment environment;
  private final Runnable wake;
  private final SortedMap<NodeId, Peer> peers = new TreeMap<>();
  private final SortedMap<NodeId, BackendSwitchStatus> statuses = new TreeMap<>();
  private long dueNanos = NONE;

  SwitchStatusPoller(NodeId self, ReplicaEnvironment environment, Runnable wake) {
    this.self = self;
    this.environment = environment;
    this.wake = wake;
  }

  /** Collects responses and sends the requests that are due. Peers of other groups are ignored. */
  void poll(GroupIdentity identity, long nowNanos, long intervalNanos) {
    peers.values().forEach(peer -> peer.reservedNanos = NONE);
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
    long extraNanos = Math.min(congestionNanos, CONGESTION_MAX_NANOS);
    List<NodeId> names = environment.peers();
    peers.keySet().retainAll(names);
    statuses.keySet().retainAll(names);
    dueNanos = names.isEmpty() ? nowNanos + intervalNanos : Long.MAX_VALUE;
    for (NodeId name : names) {
      Peer peer = peer(name);
      collect(name, peer, nowNanos);
      if (peer.call == null) {
        long sendNanos = sendNanos(peer, nowNanos, intervalNanos + extraNanos, pacer);
        if (sendNanos <= nowNanos) {
          send(name, peer, nowNanos, TIMEOUT_NANOS + extraNanos);
        } else {
          dueNanos = Math.min(dueNanos, sendNanos);
        }
      }
      PendingPeerRequest call = peer.call;
      if (call != null) {
        // A call that could not be sent does not wake the actor.
        long checkNanos =
            call.isComplete(nowNanos) ? nowNanos + intervalNanos : call.deadlineNanos();
        dueNanos = Math.min(dueNanos, checkNanos);
      }
    }
    statuses.values().removeIf(status -> identity.conflictsWith(status.identity()));
  }

  private Peer peer(NodeId name) {
    return peers.computeIfAbsent(name, _ -> new Peer());
  }

  private void collect(NodeId name, Peer peer, long nowNanos) {
    PendingPeerRequest call = peer.call;
    if (call == null || !call.isComplete(nowNanos)) {
      return;
    }
    peer.call = null;
    peer.completedNanos = nowNanos;
    byte[] response = call.result();
    if (response == null) {
      statuses.remove(name);
      peer.unannounced |= peer.announcing;
    } else {
      statuses.put(name, BackendSwitchStatus.decode(response));
      peer.unpacedAttempts = peer.urgent ? peer.unpacedAttempts : 0;
    }
  }

  /** Returns when to send the next request to a peer, or when to ask the pacer about it. */
  private static long sendNanos(Peer peer, long nowNanos, long intervalNanos, LongSupplier pacer) {
    if (peer.urgent) {
      return nowNanos;
    }
    long earliestNanos = peer.completedNanos + intervalNanos;
    if (nowNanos < earliestNanos || peer.unpacedAttempts > 0) {
      return earliestNanos;
    }
    if (peer.reservedNanos == NONE) {
      peer.reservedNanos = nowNanos + pacer.getAsLong();
    }
    return peer.reservedNanos;
  }

  private void send(NodeId name, Peer peer, long nowNanos, long timeoutNanos) {
    boolean urgent = peer.urgent || peer.unpacedAttempts > 0;
    peer.urgent = false;
    peer.unpacedAttempts = Math.max(0, peer.unpacedAttempts - 1);
    peer.reservedNanos = NONE;
    peer.sentNanos = nowNanos;
    peer.announcing = peer.unannounced;
    peer.unannounced = false;
    BackendSwitchRequest request =
        peer.announcing
            ? new BackendSwitchRequest.Announce(self)
            : new BackendSwitchRequest.Status();
    peer.call =
        PendingPeerRequest.send(
            () -> gateway(name, urgent),
            Gateway.Subject.SWITCH,
            request.encode(),
            nowNanos + timeoutNanos,
            wake);
  }

  private Gateway gateway(NodeId name, boolean urgent) {
    Gateway gateway = environment.gateway(name);
    if (urgent) {
      gateway.skipBackoff();
    }
    return gateway;
  }

  /** Makes the next {@link #poll} send to a peer, as soon as its last request has ended. */
  void hurry(NodeId name) {
    peer(name).urgent = true;
    peer(name).unpacedAttempts = HURRIED_ATTEMPTS;
  }

  /** Makes the next {@link #poll} ask each peer, which then polls this replica in turn. */
  void announce() {
    for (NodeId name : environment.peers()) {
      peer(name).urgent = true;
      peer(name).unannounced = true;
    }
  }

  /** Sends the announcements that still wait for an earlier request, and stops polling. */
  void finish(long nowNanos) {
    peers.forEach((name, peer) -> {
      if (peer.unannounced) {
        send(name, peer, nowNanos, TIMEOUT_NANOS);
      }
    });
    reset();
  }

  /** Returns when the last {@link #poll} must be repeated, unless a response arrives first. */
  long dueNanos() {
    return dueNanos;
  }

  /** Returns true if a call to every peer of the last poll has ended since the last reset. */
  boolean hasPolledAll() {
    return peers.values().stream().allMatch(peer -> peer.completedNanos != NONE);
  }

  /** Returns true if the latest request to a peer was sent at or after this time, and has ended. */
  boolean wasPolledSince(NodeId name, long nanos) {
    return peer(name).call == null && peer(name).sentNanos >= nanos;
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
    peers.clear();
    statuses.clear();
    dueNanos = NONE;
  }
}
