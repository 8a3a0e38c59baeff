// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol;

import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.s3.protocol.store.StoreContext;
import io.quorate.s3.protocol.store.StoreRequestTracker;
import io.quorate.s3.protocol.store.TimerQueue;

/**
 * Notices the end of a store outage, when the requests that clients wait for are in a long timeout
 * or backoff. It reads one missing key at a time. A store that only throttles is responding, so it
 * gets no probes, and its requests keep their backoff.
 */
final class ReachabilityProbe {
  private final StoreRequestTracker requests;
  private final ObjectRequest request;
  private final long intervalNanos;
  private final TimerQueue.Action onReturn;
  private long nextNanos = Long.MIN_VALUE;
  private boolean unreachable;
  private int rejections;

  ReachabilityProbe(StoreContext store, TimerQueue.Action onReturn) {
    this.requests = store.requests();
    this.request = new ObjectRequest.Get(store.context().keys().probes() + ".reachable", null);
    this.intervalNanos = store.context().config().requests().attemptTimeoutMin().toNanos();
    this.onReturn = onReturn;
  }

  /** Sends a probe if one is due. */
  void poll(Now now, Effects out) {
    // Continue even if another request has succeeded, because the rest are still waiting.
    if (now.monotonicNanos() >= nextNanos && (unreachable || requests.isStoreSilent(now))) {
      nextNanos = Long.MAX_VALUE;
      requests.sendOnce(request, 1, this::onResponse, now, out);
    }
  }

  private void onResponse(ObjectResult result, long sentNanos, Now now, Effects out) {
    nextNanos = sentNanos + intervalNanos;
    if (result instanceof ObjectResult.Unclear) {
      unreachable = true;
    } else if (!StoreRequestTracker.isDefinite(result)) {
      // A store that restarts may throttle before it works.
      nextNanos = Math.max(nextNanos, now.monotonicNanos() + requests.backoffNanos(++rejections));
    } else if (unreachable) {
      unreachable = false;
      rejections = 0;
      onReturn.run(now, out);
    }
  }
}
