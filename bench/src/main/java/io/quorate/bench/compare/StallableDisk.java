// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import io.quorate.bench.Forwarding;
import io.quorate.core.port.LogStore;
import io.quorate.node.plugin.StorageEngine;
import io.quorate.node.plugin.StorageEngine.Opened;
import java.util.concurrent.CompletableFuture;

/**
 * Wraps a real storage engine to simulate a hung disk. During a stall, log writes block without
 * failing. Reads continue, as they would from the page cache. Thread-safe.
 */
final class StallableDisk {
  /** Completes when the current stall ends. */
  private volatile CompletableFuture<Void> resumed = CompletableFuture.completedFuture(null);

  /** Blocks all writes, or releases them. */
  synchronized void setStalled(boolean stalled) {
    if (!stalled) {
      resumed.complete(null);
    } else if (resumed.isDone()) {
      resumed = new CompletableFuture<>();
    }
  }

  /** Wraps a storage engine so that its writes block during an injected disk stall. */
  StorageEngine wrap(StorageEngine engine) {
    return Forwarding.mapResult(
        StorageEngine.class,
        engine,
        "open",
        Opened.class,
        opened -> Forwarding.mapResult(Opened.class, opened, "log", LogStore.class, this::wrapLog));
  }

  private LogStore wrapLog(LogStore log) {
    return Forwarding.intercept(
        LogStore.class,
        log,
        "write",
        (_, write) -> {
          // Like I/O on a hung disk, join() cannot be interrupted.
          resumed.join();
          write.call();
          // A stall also blocks a write that is already in progress.
          return resumed.join();
        });
  }
}
