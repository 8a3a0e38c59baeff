// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.core.port.ObjectStore;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.sim.objectstore.SimBucket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Reads the simulated bucket without delay or faults, for a process that cannot block yet. */
record InstantBucketReader(SimBucket bucket)
    implements RemoteLogPlugin.BlockingContext, ObjectStore {
  @Override
  public ObjectStore openStore() {
    return this;
  }

  @Override
  public void submit(ObjectRequest request, long timeoutNanos, ObjectStore.Listener listener) {
    byte[] bytes = bucket.get(((ObjectRequest.Get) request).key());
    listener.onDone(
        bytes == null
            ? new ObjectResult.Absent()
            : new ObjectResult.Found(bytes, SimBucket.etag(bytes)));
  }

  @Override
  public void await(CompletableFuture<?> future, Duration timeout) {}

  @Override
  public long nanoTime() {
    return 0;
  }

  @Override
  public void close() {}
}
