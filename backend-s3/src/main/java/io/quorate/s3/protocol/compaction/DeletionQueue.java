// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.compaction;

import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.s3.protocol.store.StoreRequestTracker;
import java.util.ArrayDeque;

/**
 * Deletes keys with bounded concurrency. Keys that remain when the epoch ends are left to a later
 * leader's garbage collector. It is safe for a delete to execute arbitrarily late, because its key
 * never holds live data again.
 */
final class DeletionQueue {
  private static final int IN_FLIGHT_MAX = 8;

  private final StoreRequestTracker requests;
  private final ArrayDeque<String> keys = new ArrayDeque<>();
  private int inFlight;
  private boolean stopped;

  DeletionQueue(StoreRequestTracker requests) {
    this.requests = requests;
  }

  void add(String key, Now now, Effects out) {
    keys.add(key);
    sendQueuedDeletes(now, out);
  }

  /** Returns true if no delete is queued or in flight. */
  boolean isIdle() {
    return inFlight == 0 && keys.isEmpty();
  }

  void stop() {
    stopped = true;
    keys.clear();
  }

  private void sendQueuedDeletes(Now now, Effects out) {
    while (!stopped && inFlight < IN_FLIGHT_MAX && !keys.isEmpty()) {
      inFlight++;
      requests.sendWithRetries(
          new ObjectRequest.Delete(keys.removeFirst()),
          () -> !stopped,
          (result, sentNanos, then, effects) -> {
            inFlight--;
            sendQueuedDeletes(then, effects);
          },
          now,
          out);
    }
  }
}
