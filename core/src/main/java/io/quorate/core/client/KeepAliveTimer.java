// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/**
 * Decides when a session needs a keep-alive: after a third of its timeout without a command.
 * Guarded by the session's lock.
 */
final class KeepAliveTimer {
  private final long intervalNanos;
  private long lastActivityNanos;

  /** The time of the latest result or keep-alive. */
  private long renewedNanos;

  /** Confined to the client's timer task. */
  private Future<?> call = CompletableFuture.completedFuture(null);

  KeepAliveTimer(long ttlNanos, long nowNanos) {
    this.intervalNanos = ttlNanos / 3;
    this.lastActivityNanos = nowNanos;
    this.renewedNanos = nowNanos;
  }

  void onCommandSent(long nowNanos) {
    lastActivityNanos = nowNanos;
  }

  void onResult(long nowNanos) {
    renewedNanos = nowNanos;
  }

  /** Records that a command was not logged, and thus did not renew the session. */
  void onCommandRefused() {
    lastActivityNanos = renewedNanos;
  }

  void onKeepAliveSent(Future<?> sent) {
    call = sent;
  }

  long dueNanos() {
    return lastActivityNanos + intervalNanos;
  }

  /** Returns true once per idle interval, unless the previous keep-alive is still being retried. */
  boolean takeDue(long nowNanos) {
    if (nowNanos < dueNanos()) {
      return false;
    }
    lastActivityNanos = nowNanos;
    renewedNanos = nowNanos;
    return call.isDone();
  }
}
