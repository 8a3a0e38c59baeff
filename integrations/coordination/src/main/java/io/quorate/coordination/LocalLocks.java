// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import io.quorate.api.error.Closed;
import io.quorate.api.error.EventsGone;
import io.quorate.api.watch.Event;
import io.quorate.api.watch.Watch;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The lock requests of one client, and the single watch that wakes those that wait. Only the event
 * loop uses this class.
 */
final class LocalLocks {
  private final GroupClient client;
  private final Map<String, Set<LockRequest>> requests = new HashMap<>();
  private final Set<LockRequest> waiters = new LinkedHashSet<>();
  private @Nullable Watch watch;
  private long watchedAfterIndex;
  private Runnable cancelRestart = () -> {};

  LocalLocks(GroupClient client) {
    this.client = client;
  }

  void add(LockRequest request) {
    requests.computeIfAbsent(request.lock(), _ -> new LinkedHashSet<>()).add(request);
    waiters.add(request);
  }

  /** Returns true if the thread that made a request has also acquired its lock. */
  boolean isNested(LockRequest request) {
    return requestsFor(request.lock()).stream().anyMatch(other -> other.blocks(request));
  }

  void onWaitEnded(LockRequest request) {
    waiters.remove(request);
    if (waiters.isEmpty()) {
      closeWatch();
    }
  }

  void remove(LockRequest request) {
    onWaitEnded(request);
    Set<LockRequest> all = requests.get(request.lock());
    if (all != null && all.remove(request) && all.isEmpty()) {
      requests.remove(request.lock());
    }
  }

  /** Makes sure that the waiters learn of every handover after an index. */
  void watchAfter(long index) {
    if (watch != null && index < watchedAfterIndex) {
      closeWatch(); // Responses were reordered.
    }
    if (watch == null) {
      Watch opened = client.watchAfter(index);
      client.runtime().follow(opened, this::onEvent, cause -> onEnd(opened, cause));
      watch = opened;
      watchedAfterIndex = index;
      // A watch stays silent if the disks of its group were rolled back.
      cancelRestart =
          client.runtime().schedule(LeaseTiming.PARKED_RENEWAL.toNanos(), this::closeWatch);
    }
  }

  private void onEvent(Event event) {
    Change change = Change.CODEC.decode(event.payload());
    if (change.table().kind() == Table.Kind.LOCK) {
      UUID holder = change.value().map(value -> Grant.of(value).claim()).orElse(null);
      client
          .runtime()
          .execute(() ->
              requestsFor(change.table().name())
                  .forEach(request ->
                      request.update(claim -> claim.onHandover(holder, change.woken()))));
    }
  }

  private void onEnd(Watch ended, Throwable cause) {
    // Every waiter will write, so a watch that keeps being refused must not restart quickly.
    boolean expected = cause instanceof EventsGone || cause instanceof Closed;
    Duration delay = expected ? LeaseTiming.RETRY_DELAY : Duration.ofSeconds(1);
    var _ =
        client
            .runtime()
            .schedule(
                delay.toNanos(),
                () -> {
                  if (ended.equals(watch)) {
                    closeWatch();
                  }
                });
  }

  /** The waiters ask the group again, and their responses start the next watch. */
  private void closeWatch() {
    if (watch != null) {
      cancelRestart.run();
      watch.close();
      watch = null;
      waiters.forEach(waiter -> waiter.update(ClaimState::onEventsMissed));
    }
  }

  private Set<LockRequest> requestsFor(String lock) {
    return requests.getOrDefault(lock, Set.of());
  }
}
