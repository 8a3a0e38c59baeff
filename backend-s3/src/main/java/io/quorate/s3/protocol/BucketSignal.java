// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol;

import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.s3.S3Config;
import io.quorate.s3.protocol.store.StoreContext;
import io.quorate.s3.protocol.store.StoreRequestTracker;
import java.nio.ByteBuffer;

/**
 * A small object through which replicas that cannot reach each other exchange a signal. Each write
 * replaces the last one. Signals only delay takeovers, so it is safe to lose or reorder them.
 */
final class BucketSignal {
  private static final int BYTES = 3 * Long.BYTES;

  /** Receives a signal that differs from the one read before. */
  interface Listener {
    void onSignal(long epoch, long value, Now now, Effects out);
  }

  private final StoreContext store;
  private final String key;
  private final long intervalNanos;
  private long nextWriteNanos = Long.MIN_VALUE;
  private long writtenEpoch;
  private long lastNonce;
  private boolean reading;
  private int readFailures;

  private BucketSignal(StoreContext store, String name, long intervalNanos) {
    this.store = store;
    // The key of a WriteProbe ends with a node name, which cannot start with a dot.
    this.key = store.context().keys().probes() + "." + name;
    this.intervalNanos = intervalNanos;
  }

  /** The leader's heartbeat. Its value changes when the leader accepts requests from clients. */
  static BucketSignal heartbeat(StoreContext store) {
    return new BucketSignal(
        store, "heartbeat", heartbeatIntervalNanos(store.context().config().timing()));
  }

  /** The followers' request for heartbeats. */
  static BucketSignal ping(StoreContext store) {
    return new BucketSignal(store, "ping", pingTimeoutNanos(store.context().config().timing()) / 3);
  }

  static long heartbeatIntervalNanos(S3Config.Timing timing) {
    return timing.failureTimeout().toNanos() / 2;
  }

  /**
   * Returns how long a leader waits for a ping. An idle predecessor learns of the new epoch only
   * when it polls the root.
   */
  static long pingTimeoutNanos(S3Config.Timing timing) {
    return timing.rootPollInterval().toNanos() + 2 * timing.failureTimeout().toNanos();
  }

  /** Writes the signal if its interval has passed, or if the epoch is new, or after a failure. */
  void writeIfDue(long epoch, long value, Now now, Effects out) {
    if (epoch == writtenEpoch && now.monotonicNanos() < nextWriteNanos) {
      return;
    }
    writtenEpoch = epoch;
    nextWriteNanos = now.monotonicNanos() + intervalNanos;
    long nonce = store.context().random().nextLong();
    byte[] bytes = ByteBuffer.allocate(BYTES).putLong(nonce).putLong(epoch).putLong(value).array();
    store
        .requests()
        .sendOnce(
            new ObjectRequest.Put(key, bytes),
            1,
            (result, sentNanos, then, effects) -> {
              if (result.isTransient() && !(result instanceof ObjectResult.Throttled)) {
                nextWriteNanos = Long.MIN_VALUE;
              }
            },
            now,
            out);
  }

  /** Reads the signal, unless a read is in flight. */
  void poll(Listener listener, Now now, Effects out) {
    if (reading) {
      return;
    }
    reading = true;
    store
        .requests()
        .sendOnce(
            new ObjectRequest.Get(key, null),
            readFailures + 1,
            (result, sentNanos, then, effects) -> {
              reading = false;
              readFailures = StoreRequestTracker.isDefinite(result) ? 0 : readFailures + 1;
              if (result instanceof ObjectResult.Found found && found.bytes().length >= BYTES) {
                ByteBuffer fields = ByteBuffer.wrap(found.bytes());
                long nonce = fields.getLong();
                if (nonce != lastNonce) {
                  lastNonce = nonce;
                  listener.onSignal(fields.getLong(), fields.getLong(), then, effects);
                }
              }
            },
            now,
            out);
  }
}
