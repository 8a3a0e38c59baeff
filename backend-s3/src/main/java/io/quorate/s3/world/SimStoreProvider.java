// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.world;

import io.quorate.core.port.ObjectStore;
import io.quorate.s3.backup.S3RemoteLogManager;
import io.quorate.s3.request.WaitStrategy;
import io.quorate.sim.cluster.RemoteLogPlugin;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Connects an {@link S3RemoteLogManager} to the simulated bucket and to virtual time. */
record SimStoreProvider(RemoteLogPlugin.BlockingContext context)
    implements S3RemoteLogManager.StoreProvider, WaitStrategy {
  @Override
  public ObjectStore open() {
    return context.openStore();
  }

  @Override
  public WaitStrategy waitStrategy() {
    return this;
  }

  @Override
  public <T> T await(CompletableFuture<T> future, Duration timeout) throws IOException {
    context.await(future, timeout);
    if (!future.isDone()) {
      throw new IOException("no response within " + timeout.toSeconds() + " s");
    }
    return future.join();
  }

  @Override
  public void join(CompletableFuture<?> future) {
    context.await(future, Duration.ofDays(1));
  }

  @Override
  public void sleep(Duration duration) {
    context.await(new CompletableFuture<Void>(), duration);
  }

  @Override
  public long nanoTime() {
    return context.nanoTime();
  }
}
