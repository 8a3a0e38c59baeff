// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.Entry;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.LogStore;
import io.quorate.core.port.SmallFile;
import io.quorate.core.port.SnapshotStore;
import io.quorate.node.plugin.StorageEngine;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a real storage engine to simulate a hung disk. During a stall, log writes block without
 * failing. Reads continue, as they would from the page cache. Thread-safe.
 */
final class StallableDisk {
  /** Completes when the current stall ends. */
  private volatile CompletableFuture<Void> resumed = CompletableFuture.completedFuture(null);

  /** Blocks all writes. */
  synchronized void stall() {
    if (resumed.isDone()) {
      resumed = new CompletableFuture<>();
    }
  }

  /** Ends the stall and releases the blocked writes. */
  void resume() {
    resumed.complete(null);
  }

  /** Ignores interrupts, because I/O on a real hung disk cannot be interrupted. */
  private void awaitResume() {
    resumed.join();
  }

  /** Wraps a storage engine so that its writes block during an injected disk stall. */
  StorageEngine wrap(StorageEngine engine) {
    return new StallableEngine(engine);
  }

  private final class StallableEngine implements StorageEngine {
    private final StorageEngine delegate;

    StallableEngine(StorageEngine delegate) {
      this.delegate = delegate;
    }

    @Override
    public Opened open(Path directory, GroupId group, NodeId node, String backend) {
      return new StallableStorage(delegate.open(directory, group, node, backend));
    }

    @Override
    public boolean inspect(Path directory, PrintWriter out) {
      return delegate.inspect(directory, out);
    }
  }

  private final class StallableStorage implements StorageEngine.Opened {
    private final StorageEngine.Opened delegate;
    private final LogStore log;

    StallableStorage(StorageEngine.Opened delegate) {
      this.delegate = delegate;
      this.log = new StallableLog(delegate.log());
    }

    @Override
    public LogStore log() {
      return log;
    }

    @Override
    public SnapshotStore snapshots() {
      return delegate.snapshots();
    }

    @Override
    public @Nullable SmallFile members() {
      return delegate.members();
    }

    @Override
    public @Nullable SmallFile results() {
      return delegate.results();
    }

    @Override
    public void close() {
      delegate.close();
    }
  }

  private final class StallableLog implements LogStore {
    private final LogStore delegate;

    StallableLog(LogStore delegate) {
      this.delegate = delegate;
    }

    @Override
    public DurableState recover(@Nullable SnapshotRef snapshot, long tailBytesMax) {
      return delegate.recover(snapshot, tailBytesMax);
    }

    /**
     * Writes to the underlying store. Checks for a stall both before and after the write, so that a
     * stall also blocks a write that is already in progress.
     */
    @Override
    public void write(List<DurableWrite> writes) {
      awaitResume();
      delegate.write(writes);
      awaitResume();
    }

    @Override
    public List<Entry> read(long fromSlot, long throughSlot, int bytesMax) {
      return delegate.read(fromSlot, throughSlot, bytesMax);
    }

    @Override
    public long sizeBytes() {
      return delegate.sizeBytes();
    }

    @Override
    public void close() {
      delegate.close();
    }
  }
}
