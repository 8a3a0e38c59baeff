// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.replica;

import io.quorate.core.apply.Applier;
import io.quorate.core.port.Actor;
import io.quorate.core.port.ActorHost;
import io.quorate.core.runtime.ReplicaLogger;
import io.quorate.core.runtime.apply.ApplyWatchdog;
import io.quorate.core.runtime.shared.HaltController;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;

/** Starts, wakes and stops the actors of a replica. If one of them fails, the replica halts. */
final class ReplicaActors {
  private static final Logger LOG = ReplicaLogger.of(Replica.class);
  private static final Duration POLL = Duration.ofMillis(100);

  private final ActorHost host;
  private final String namePrefix;
  private final HaltController halt;
  private final List<ActorHost.Handle> handles = new CopyOnWriteArrayList<>();
  private final Map<ActorHost.Handle, BooleanSupplier> abandonable = new ConcurrentHashMap<>();

  ReplicaActors(ActorHost host, String namePrefix, HaltController halt) {
    this.host = host;
    this.namePrefix = namePrefix;
    this.halt = halt;
  }

  ActorHost.Handle start(String nameSuffix, Actor actor) {
    String name = namePrefix + "-" + nameSuffix;
    ActorHost.Handle handle =
        host.host(
            name,
            actor,
            failure -> {
              LOG.debug("{} failed", name, failure);
              halt.halt(name, failure);
              wakeAll();
            });
    handles.add(handle);
    return handle;
  }

  /** Starts an actor for which {@link #close} stops waiting once {@code hangs} returns true. */
  ActorHost.Handle startAbandonable(String nameSuffix, Actor actor, BooleanSupplier hangs) {
    ActorHost.Handle handle = start(nameSuffix, actor);
    abandonable.put(handle, hangs);
    return handle;
  }

  /** Wakes all actors so that they notice a halt or suspension and fail their pending requests. */
  void wakeAll() {
    for (ActorHost.Handle handle : handles) {
      handle.wake();
    }
  }

  /**
   * Stops the actors in the reverse order of their start, and the apply loop last.
   *
   * @return false if the apply loop is stuck in a call to the state machine
   */
  boolean close(
      ActorHost.Handle applyLoop, Applier applier, ApplyWatchdog watchdog, Duration applyTimeout) {
    int started = handles.size();
    for (int i = started - 1; i >= 0; i--) {
      if (!handles.get(i).equals(applyLoop)) {
        close(handles.get(i));
      }
    }
    long call = applier.currentCallId();
    Duration timeout = watchdog.stallReason() == null ? applyTimeout : Duration.ZERO;
    while (!applyLoop.close(timeout)) {
      if ((call != 0 && call == applier.currentCallId()) || watchdog.stallReason() != null) {
        LOG.warn("closing the replica while a call to the state machine is still running");
        return false;
      }
      call = applier.currentCallId();
      timeout = applyTimeout;
    }
    // The last turn of the apply loop may have started workers for queries.
    handles.stream().skip(started).forEach(this::close);
    return true;
  }

  private void close(ActorHost.Handle handle) {
    while (!handle.close(POLL)) {
      if (abandonable.getOrDefault(handle, () -> false).getAsBoolean()) {
        LOG.warn("closing the replica while a snapshot or a query hangs");
        return;
      }
    }
  }
}
