// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.probe;

import io.quorate.core.port.ObjectStore;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.s3.request.BlockingObjectStoreClient;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * An object that shows that a replica is probing the store, so that replicas that start together
 * need not all do so. It is only a hint: a replica skips its probe only if the group exists.
 */
final class ProbeMarker {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
  private static final long TIMEOUT_NANOS = Duration.ofSeconds(5).toNanos();

  /** A replica that crashes during its probe leaves the marker behind. */
  private static final long PROBE_NANOS_MAX = Duration.ofSeconds(20).toNanos();

  /** The time between the end of a successful probe and the creation of the group. */
  private static final long CREATION_NANOS_MAX = Duration.ofSeconds(5).toNanos();

  private final ObjectStore store;
  private final String key;

  ProbeMarker(ObjectStore store, String scratchPrefix) {
    this.store = store;
    this.key = scratchPrefix + ".checking";
  }

  /** Returns false if another replica has created the marker. */
  boolean tryCreate() {
    ObjectResult result = send(new ObjectRequest.Create(key, new byte[1]));
    return !(result instanceof ObjectResult.PreconditionFailed
        || result instanceof ObjectResult.Conflict);
  }

  /** Returns true if the other replica creates the group in time. */
  boolean awaitRoot(String rootKey, LongSupplier nanoClock) {
    long startNanos = nanoClock.getAsLong();
    long limitNanos = CREATION_NANOS_MAX;
    while (!exists(rootKey)) {
      long waitedNanos = nanoClock.getAsLong() - startNanos;
      if (waitedNanos < PROBE_NANOS_MAX && exists(key)) {
        limitNanos = waitedNanos + CREATION_NANOS_MAX;
      }
      if (waitedNanos >= limitNanos || Thread.currentThread().isInterrupted()) {
        return false;
      }
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
    return true;
  }

  void delete() {
    var _ = send(new ObjectRequest.Delete(key));
  }

  private boolean exists(String object) {
    return send(new ObjectRequest.Get(object, null)) instanceof ObjectResult.Found;
  }

  private ObjectResult send(ObjectRequest request) {
    return BlockingObjectStoreClient.sendOnce(store, request, TIMEOUT_NANOS).join();
  }
}
