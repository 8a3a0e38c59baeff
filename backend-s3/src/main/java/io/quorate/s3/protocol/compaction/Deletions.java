// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.compaction;

import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.s3.protocol.store.Requests;
import java.util.ArrayDeque;

/**
 * Deletes keys with bounded concurrency. Keys that remain when the epoch ends are left to a later
 * leader's sweeper. A delete may be delayed indefinitely, because its key never holds live data
 * again.
 */
final class Deletions {
  private static final int AT_ONCE = 8;

  private final Requests requests;
  private final ArrayDeque<String> keys = new ArrayDeque<>();
  private int underWay;
  private boolean stopped;

  Deletions(Requests requests) {
    this.requests = requests;
  }

  void add(String key, Now now, Effects out) {
    keys.add(key);
    next(now, out);
  }

  /** Returns true if no delete is queued or in flight. */
  boolean idle() {
    return underWay == 0 && keys.isEmpty();
  }

  void stop() {
    stopped = true;
    keys.clear();
  }

  private void next(Now now, Effects out) {
    while (!stopped && underWay < AT_ONCE && !keys.isEmpty()) {
      underWay++;
      requests.untilAnswered(
          new ObjectRequest.Delete(keys.removeFirst()),
          () -> !stopped,
          (result, sentNanos, then, effects) -> {
            underWay--;
            next(then, effects);
          },
          now,
          out);
    }
  }
}
