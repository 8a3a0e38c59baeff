// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.loop;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.port.Transport;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.ReplicaCore;
import io.quorate.core.protocol.RoleChange;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Delays the timers of an awake replica when they would only add load to a process with many
 * groups. A late timer never affects safety. Confined to the replica loop.
 */
public final class TickThrottle {
  private static final int ISOLATED_AFTER_TICKS = 8;
  private static final long ISOLATED_INTERVAL_NANOS = 10_000_000_000L;
  private static final long PAUSE_MIN_NANOS = 1_000_000_000;
  private static final int DOUBLINGS_MAX = 10;

  /** Half of the shortest time for which the followers of a congested leader wait. */
  private static final long HEARTBEAT_PAUSE_NANOS = 1_000_000_000;

  private final NodeId self;
  private final Transport transport;
  private final boolean usesObjectStore;
  private final BooleanSupplier mayWinElection;
  private final Map<NodeId, Long> contactNanos = new TreeMap<>();
  private long lastTickNanos;

  private int isolatedTicks;
  private int leaderlessTicks;

  /** Creates a throttle. It has no effect with an object store, whose requests need the timers. */
  public TickThrottle(
      NodeId self, Transport transport, boolean usesObjectStore, BooleanSupplier mayWinElection) {
    this.self = self;
    this.transport = transport;
    this.usesObjectStore = usesObjectStore;
    this.mayWinElection = mayWinElection;
  }

  void onInput(Event event, RoleChange role, long nowNanos) {
    if (event instanceof Event.Tick) {
      lastTickNanos = nowNanos;
      leaderlessTicks++;
      isolatedTicks = isIsolated(role) ? isolatedTicks + 1 : 0;
    } else if (event instanceof Event.Received received) {
      onContact(received.from(), nowNanos);
      isolatedTicks = 0;
    }
    if (role.leader() != null) {
      leaderlessTicks = 0;
    }
  }

  /** Records a message from a peer, or the end of a sleep during which the peer was alive. */
  void onContact(NodeId peer, long nowNanos) {
    contactNanos.put(peer, nowNanos);
  }

  /** Returns true if the process is so busy that the replica should sleep as soon as it can. */
  boolean isCongested() {
    return !usesObjectStore && transport.congestionNanos() > 0;
  }

  /** Returns true if the process is overloaded, or a late timer shows that it was paused. */
  boolean isOverloadedOrPaused(long lateNanos) {
    return !usesObjectStore && (lateNanos >= PAUSE_MIN_NANOS || transport.isOverloaded());
  }

  /** Restarts the timeouts for peers while the messages of their live processes may be queued. */
  void excuseLatePeers(ReplicaCore core, long nowNanos) {
    if (isCongested()) {
      contactNanos.forEach((peer, atNanos) -> {
        if (nowNanos - atNanos < transport.congestionNanos() && transport.isMonitored(peer)) {
          core.onPeerAlive(peer, nowNanos);
        }
      });
    }
  }

  /** Returns the time at which to run the core's timer that is due at {@code dueNanos}. */
  long delay(long dueNanos, RoleChange role, Predicate<NodeId> owesResponse) {
    if (usesObjectStore || dueNanos == Long.MAX_VALUE) {
      return dueNanos;
    }
    if (isolatedTicks >= ISOLATED_AFTER_TICKS && isIsolated(role)) {
      // No election can succeed before a peer connects, which wakes the loop.
      return Math.max(dueNanos, lastTickNanos + ISOLATED_INTERVAL_NANOS);
    }
    long congestionNanos = transport.congestionNanos();
    if (congestionNanos == 0) {
      return dueNanos;
    }
    if (role.role() == Role.LEADER) {
      return transport.isOverloaded() && awaitsResponse(congestionNanos, owesResponse)
          ? Math.max(dueNanos, lastTickNanos + HEARTBEAT_PAUSE_NANOS)
          : dueNanos;
    }
    if (role.leader() != null) {
      return dueNanos; // The timer of a follower also retries its requests.
    }
    // Start the first campaign on time, but allow more and more time for the responses.
    long intervalNanos =
        Math.min(Math.max(dueNanos, lastTickNanos) - lastTickNanos, congestionNanos);
    return leaderlessTicks == 0
        ? dueNanos
        : dueNanos
            + Math.min(intervalNanos << Math.min(leaderlessTicks, DOUBLINGS_MAX), congestionNanos);
  }

  /**
   * Returns true if another heartbeat would only lengthen the queue in which the last one waits.
   */
  private boolean awaitsResponse(long congestionNanos, Predicate<NodeId> owesResponse) {
    boolean awaits = false;
    for (Map.Entry<NodeId, Long> contact : contactNanos.entrySet()) {
      long silentNanos = lastTickNanos - contact.getValue();
      if (transport.isMonitored(contact.getKey())) {
        awaits |= silentNanos < congestionNanos && owesResponse.test(contact.getKey());
      } else if (silentNanos < 2 * HEARTBEAT_PAUSE_NANOS) {
        // This follower has just failed, or would not know the reason for the pause.
        return false;
      }
    }
    return awaits;
  }

  private boolean isIsolated(RoleChange role) {
    return role.role() != Role.LEADER
        && !mayWinElection.getAsBoolean()
        && transport.isMonitored(self);
  }
}
