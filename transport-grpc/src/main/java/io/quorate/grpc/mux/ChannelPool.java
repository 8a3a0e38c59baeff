// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.mux;

import io.grpc.Channel;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.quorate.core.runtime.ProcessResource;
import io.quorate.core.sleep.WakeUpPacer;
import io.quorate.core.time.Backoff;
import io.quorate.grpc.EventLoops;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Assigns groups to outbound connections. The replicas on one port share a connection to each peer
 * process. Clients of different groups share one if their targets are equal. Clients of the same
 * group do not, so that an application can spread one group's load over several connections.
 * Thread-safe.
 */
public final class ChannelPool {
  private static final ProcessResource<ChannelPool> CLIENTS =
      new ProcessResource<>(owner -> new ChannelPool(EventLoops.of(owner)));
  private static final long SPARE_NANOS = 1_000_000_000;

  /** A connector, and the keys of the members that use it. */
  private record Slot(SharedConnector connector, Set<Object> keys) {}

  private final Map<ConnectionTarget, List<Slot>> slots = new HashMap<>(); // guarded by this
  private final Map<ConnectionTarget, ManagedChannel> spares = new ConcurrentHashMap<>();
  private final EventLoops loops;
  private final WakeUpPacer wakeUps = new WakeUpPacer();

  public ChannelPool(EventLoops loops) {
    this.loops = loops;
  }

  /** Returns the pool for all clients that use the given loops. */
  public static ChannelPool clients(EventLoops loops) {
    return loops.resources().get(CLIENTS);
  }

  /** Returns the schedule in which the groups of this pool react to a change in a peer process. */
  public WakeUpPacer wakeUps() {
    return wakeUps;
  }

  /**
   * Registers a user of a connection, without connecting.
   *
   * @param key members with equal keys get separate connections
   * @param backoff creates the delays between the attempts to reach a process that is down
   */
  public synchronized SharedConnector.Member join(
      ConnectionTarget target, Object key, Supplier<Backoff> backoff) {
    List<Slot> known = slots.computeIfAbsent(target, _ -> new ArrayList<>());
    Slot slot =
        known.stream()
            .filter(each -> !each.keys().contains(key))
            .findFirst()
            .orElseGet(
                () -> new Slot(new SharedConnector(target, backoff.get(), loops), new HashSet<>()));
    if (slot.keys().isEmpty()) {
      known.add(slot);
    }
    slot.keys().add(key);
    return slot.connector().join(() -> leave(target, slot, key));
  }

  private synchronized void leave(ConnectionTarget target, Slot slot, Object key) {
    slot.keys().remove(key);
    if (slot.keys().isEmpty()) {
      slots.computeIfPresent(
          target, (_, known) -> known.remove(slot) && known.isEmpty() ? null : known);
    }
  }

  /** Returns a spare or shared connection for a short call, or null. */
  public synchronized @Nullable Channel borrow(ConnectionTarget target) {
    ManagedChannel spare = spares.get(target);
    if (spare != null && isConnected(spare)) {
      return spare;
    }
    List<Slot> known = slots.get(target);
    return known == null ? null : known.getFirst().connector().sharedConnection();
  }

  /** Takes over the connection of a finished call, lends it for a moment, and then closes it. */
  public void keepAsSpare(ConnectionTarget target, ManagedChannel channel) {
    if (!isConnected(channel) || spares.putIfAbsent(target, channel) != null) {
      channel.shutdownNow();
      return;
    }
    loops.scheduleHere(
        () -> {
          spares.remove(target);
          // The last borrower may not have started its call yet.
          loops.scheduleHere(channel::shutdown, SPARE_NANOS);
        },
        SPARE_NANOS);
  }

  private static boolean isConnected(ManagedChannel channel) {
    return channel.getState(false) == ConnectivityState.READY;
  }
}
