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
import org.jspecify.annotations.Nullable;

/**
 * Wraps a real storage engine to simulate a hung disk. During a stall, log writes block without
 * failing. Reads continue, as they would from the page cache. Thread-safe.
 */
final class StallableDisk {
  private final Object lock = new Object();
  private volatile boolean stalled;

  /** Blocks all writes. */
  void stall() {
    stalled = true;
  }

  /** Ends the stall and releases the blocked writes. */
  void resume() {
    synchronized (lock) {
      stalled = false;
      lock.notifyAll();
    }
  }

  private void await() {
    if (!stalled) {
      return;
    }
    boolean interrupted = false;
    synchronized (lock) {
      while (stalled) {
        try {
          lock.wait();
        } catch (InterruptedException e) {
          // Keep waiting, because I/O on a real hung disk cannot be interrupted.
          interrupted = true;
        }
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** Wraps a storage engine so that its writes block during an injected disk stall. */
  StorageEngine wrap(StorageEngine engine) {
    return new StallableEngine(engine);
  }

  private final class StallableEngine implements StorageEngine {
    private final StorageEngine real;

    StallableEngine(StorageEngine real) {
      this.real = real;
    }

    @Override
    public Opened open(Path directory, GroupId group, NodeId node, String backend) {
      return new StallableStorage(real.open(directory, group, node, backend));
    }

    @Override
    public boolean inspect(Path directory, PrintWriter out) {
      return real.inspect(directory, out);
    }
  }

  private final class StallableStorage implements StorageEngine.Opened {
    private final StorageEngine.Opened real;
    private final LogStore log;

    StallableStorage(StorageEngine.Opened real) {
      this.real = real;
      this.log = new StallableLog(real.log());
    }

    @Override
    public LogStore log() {
      return log;
    }

    @Override
    public SnapshotStore snapshots() {
      return real.snapshots();
    }

    @Override
    public @Nullable SmallFile members() {
      return real.members();
    }

    @Override
    public @Nullable SmallFile results() {
      return real.results();
    }

    @Override
    public void close() {
      real.close();
    }
  }

  private final class StallableLog implements LogStore {
    private final LogStore real;

    StallableLog(LogStore real) {
      this.real = real;
    }

    @Override
    public DurableState recover(@Nullable SnapshotRef snapshot, long tailBytesMax) {
      return real.recover(snapshot, tailBytesMax);
    }

    /**
     * Writes to the underlying store. Checks for a stall both before and after the write, so that a
     * stall also blocks a write that is already in progress.
     */
    @Override
    public void write(List<DurableWrite> writes) {
      await();
      real.write(writes);
      await();
    }

    @Override
    public List<Entry> read(long fromSlot, long throughSlot, int bytesMax) {
      return real.read(fromSlot, throughSlot, bytesMax);
    }

    @Override
    public long sizeBytes() {
      return real.sizeBytes();
    }

    @Override
    public void close() {
      real.close();
    }
  }
}
