// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol;

import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.s3.protocol.store.StoreContext;

/**
 * Tests whether the store completes a write within {@code step-down-after}, as a new epoch
 * requires. It writes a temporary object, because a pending log entry would delay reads.
 */
final class WriteProbe {
  /** A store that is almost full may accept a tiny object, but not the writes of a takeover. */
  private static final int BYTES = 16 << 10;

  private final StoreContext store;
  private final long limitNanos;
  private long nextNanos = Long.MIN_VALUE;
  private long passedUntilNanos = Long.MIN_VALUE;

  WriteProbe(StoreContext store) {
    this.store = store;
    this.limitNanos = store.context().config().timing().stepDownAfter().toNanos();
  }

  /** Returns true if a recent write succeeded in time. */
  boolean hasPassed(Now now) {
    return now.monotonicNanos() < passedUntilNanos;
  }

  /** Sends a write if one is due. */
  void poll(Now now, Effects out) {
    if (now.monotonicNanos() < nextNanos) {
      return;
    }
    nextNanos = Long.MAX_VALUE;
    // All attempts write the same bytes to one key, so failed deletions do not accumulate.
    String key = store.context().keys().probes() + store.context().self();
    store
        .requests()
        .sendOnce(
            new ObjectRequest.Put(key, new byte[BYTES]),
            1,
            limitNanos,
            (result, sentNanos, then, effects) -> {
              nextNanos = then.monotonicNanos() + limitNanos / 2;
              if (result instanceof ObjectResult.Stored
                  && then.monotonicNanos() - sentNanos < limitNanos) {
                passedUntilNanos = then.monotonicNanos() + limitNanos;
                store
                    .requests()
                    .sendOnce(
                        new ObjectRequest.Delete(key),
                        1,
                        (deleted, sent, at, ignored) -> {},
                        then,
                        effects);
              }
            },
            now,
            out);
  }
}
