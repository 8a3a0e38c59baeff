// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.rocksdb;

import io.quorate.core.port.LogStore.StorageFault;
import java.io.IOError;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.CompressionType;
import org.rocksdb.FlushOptions;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Snapshot;
import org.rocksdb.WriteOptions;

/**
 * A RocksDB database for state that need not be durable. To prevent access to freed native memory,
 * {@link #close} aborts long-running calls, and later calls fail.
 *
 * <p>There is one column family and no write-ahead log, so the files always contain all changes up
 * to some point, and none after it.
 */
final class StateDatabase implements AutoCloseable {
  private static final int READ_AHEAD_BYTES = 2 << 20;
  private static final long POLL_NANOS = 1_000_000;
  private static final int POLLS_MAX = 60_000;

  private interface RocksOperation<T extends @Nullable Object> {
    T run() throws RocksDBException;
  }

  /**
   * A callback that copies the database's files. RocksDB does not delete any files while it runs.
   */
  interface FileCopier {
    void copy(List<String> files, long manifestBytes) throws IOException;
  }

  private final Path path;
  private final RocksDB db;
  private final WriteOptions writeOptions;
  private final NativeResources natives;
  private final Set<RocksIterator> views = new HashSet<>(); // guarded by itself
  private final Set<Snapshot> readers = ConcurrentHashMap.newKeySet();
  private final ReentrantReadWriteLock guard = new ReentrantReadWriteLock();
  private volatile boolean closing;
  private boolean closed;

  /**
   * The first corruption that was found. It fails all later calls, so that the replica also stops
   * if only a snapshot read the damaged block.
   */
  private volatile @Nullable RocksDBException corruption;

  private StateDatabase(Path path, RocksDB db, WriteOptions writeOptions, NativeResources natives) {
    this.path = path;
    this.db = db;
    this.writeOptions = writeOptions;
    this.natives = natives;
  }

  /** Opens or creates the database. */
  static StateDatabase open(Path path, long cacheBytes) {
    var natives = new NativeResources();
    boolean opened = false;
    try {
      Options options = natives.track(new Options());
      LRUCache cache = natives.track(new LRUCache(cacheBytes));
      BloomFilter filter = natives.track(new BloomFilter());
      configure(options);
      options.setTableFormatConfig(
          new BlockBasedTableConfig()
              .setBlockCache(cache)
              .setFilterPolicy(filter)
              // Partition the indexes and filters, so that they are stored in the block cache and
              // their memory use is bounded. Do not enable cacheIndexAndFilterBlocks: files from
              // older releases have unpartitioned filters, which can be too large to cache and
              // would be reread on each lookup.
              .setIndexType(IndexType.kTwoLevelIndexSearch)
              .setPartitionFilters(true)
              .setBlockSize(16 << 10));
      WriteOptions writeOptions = natives.track(new WriteOptions().setDisableWAL(true));
      RocksDB db = natives.track(RocksDB.open(options, path.toString()));
      opened = true;
      return new StateDatabase(path, db, writeOptions, natives);
    } catch (RocksDBException e) {
      throw new StorageFault(
          "cannot open the state database in %s: %s; %s"
              .formatted(path, e.getMessage(), hintFor(e)),
          e);
    } finally {
      if (!opened) {
        natives.free();
      }
    }
  }

  private static void configure(Options options) {
    options
        .setCreateIfMissing(true)
        .setWriteBufferSize(64 << 20)
        // Taking a snapshot forces a memtable flush, which creates many small files. Use high
        // limits so that writes stall only if flushes and compactions fall far behind.
        .setMaxWriteBufferNumber(6)
        .setLevelZeroSlowdownWritesTrigger(40)
        .setLevelZeroStopWritesTrigger(80)
        .setCompressionType(CompressionType.LZ4_COMPRESSION)
        // Skip the flush on shutdown, because unflushed changes are replayed from the replicated
        // log.
        .setAvoidFlushDuringShutdown(true)
        .setMaxBgErrorResumeCount(0)
        .setMaxBackgroundJobs(2)
        .setBytesPerSync(1 << 20)
        .setStatsDumpPeriodSec(0)
        .setStatsPersistPeriodSec(0)
        .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
        .setKeepLogFileNum(1);
  }

  Path path() {
    return path;
  }

  private <T extends @Nullable Object> T runGuarded(String operation, RocksOperation<T> call) {
    guard.readLock().lock();
    try {
      if (closed) {
        throw failure(operation, "the database is closed", null);
      }
      RocksDBException known = corruption;
      if (known != null) {
        throw known;
      }
      return call.run();
    } catch (RocksDBException e) {
      if (corruption == null && RocksErrors.isCorruption(e)) {
        corruption = e;
        StateDirectory.markDamaged(path);
      }
      throw failure(operation, e.getMessage() + "; " + hintFor(e), e);
    } finally {
      guard.readLock().unlock();
    }
  }

  /**
   * Wraps a failure in an {@code IOError}, which halts the replica. An {@code Exception} would be
   * treated as the command's result, which must be the same on all replicas.
   */
  private IOError failure(String operation, String reason, @Nullable Throwable cause) {
    String text = "cannot %s the state database in %s: %s".formatted(operation, path, reason);
    // The StorageFault distinguishes this error from an IOError of the application.
    StorageFault fault = cause == null ? new StorageFault(text) : new StorageFault(text, cause);
    return new IOError(new IOException(text, fault));
  }

  private static String hintFor(RocksDBException e) {
    return RocksErrors.isCorruption(e)
        ? "restart the replica to rebuild the state from the snapshot and log"
        : RocksErrors.hintFor(e);
  }

  byte @Nullable [] get(byte[] key) {
    return this.<byte @Nullable []>runGuarded("read", () -> db.get(key));
  }

  void put(byte[] key, byte[] value) {
    runGuarded(
        "write",
        () -> {
          db.put(writeOptions, key, value);
          return true;
        });
  }

  void delete(byte[] key) {
    runGuarded(
        "write",
        () -> {
          db.delete(writeOptions, key);
          return true;
        });
  }

  /** Returns the approximate total size of the table files and memtables. */
  long sizeBytes() {
    return runGuarded(
        "measure",
        () ->
            db.getLongProperty("rocksdb.total-sst-files-size")
                + db.getLongProperty("rocksdb.cur-size-all-mem-tables"));
  }

  /** Returns the memory used by the block cache and by the indexes and filters outside it. */
  long readMemoryBytes() {
    return runGuarded(
        "measure",
        () ->
            db.getLongProperty("rocksdb.block-cache-usage")
                + db.getLongProperty("rocksdb.estimate-table-readers-mem"));
  }

  /** Visits a consistent view of the entries in key order until the visitor returns false. */
  void scan(byte[] from, RocksState.Visitor visitor) {
    runGuarded(
        "read",
        () -> {
          try (RocksIterator at = db.newIterator()) {
            scan(at, from, visitor);
            return true;
          }
        });
  }

  private void scan(RocksIterator at, byte[] from, RocksState.Visitor visitor)
      throws RocksDBException {
    boolean more = true;
    for (at.seek(from); more && at.isValid(); at.next()) {
      if (closing) {
        throw failure("read", "the database is closed or was replaced by a snapshot", null);
      }
      more = visitor.visit(at.key(), at.value());
    }
    at.status();
  }

  /**
   * A point-in-time view of the state, backed by an iterator that pins the current files and
   * memtables. Unlike a RocksDB snapshot, it does not force compactions to retain overwritten
   * values.
   */
  final class View implements AutoCloseable {
    private final RocksIterator all;

    private View(RocksIterator all) {
      this.all = all;
    }

    /** Visits all entries in key order. */
    void scan(RocksState.Visitor visitor) {
      runGuarded(
          "read",
          () -> {
            StateDatabase.this.scan(all, new byte[0], visitor);
            return true;
          });
    }

    boolean contains(byte[] key) {
      return runGuarded(
          "read",
          () -> {
            all.seek(key);
            all.status();
            return all.isValid() && Arrays.equals(all.key(), key);
          });
    }

    @Override
    public void close() {
      guard.readLock().lock();
      try {
        synchronized (views) {
          if (views.remove(all)) {
            all.close();
          }
        }
      } finally {
        guard.readLock().unlock();
      }
    }
  }

  /**
   * Creates a point-in-time view, which is cheap.
   *
   * @param flush whether to start an asynchronous memtable flush
   */
  View view(boolean flush) {
    return runGuarded(
        "capture",
        () -> {
          View view;
          try (ReadOptions read = new ReadOptions()) {
            read.setFillCache(false).setReadaheadSize(READ_AHEAD_BYTES);
            view = register(db.newIterator(read));
          }
          if (flush) {
            try (FlushOptions begin = new FlushOptions()) {
              db.flush(begin.setWaitForFlush(false).setAllowWriteStall(true));
            }
          }
          return view;
        });
  }

  /** Wraps an iterator, so that closing the database frees it too. */
  private View register(RocksIterator iterator) {
    synchronized (views) {
      views.add(iterator);
    }
    return new View(iterator);
  }

  /** Reads the state as of one moment. Unlike a {@link View}, it uses the cache and the filters. */
  final class Reader implements AutoCloseable {
    private final Snapshot snapshot;
    private final ReadOptions options;

    private Reader(Snapshot snapshot) {
      this.snapshot = snapshot;
      options = new ReadOptions().setSnapshot(snapshot);
    }

    byte @Nullable [] get(byte[] key) {
      return this.<byte @Nullable []>read(() -> db.get(options, key));
    }

    /** Holds no lock while the visitor runs, so that one that blocks cannot delay a restore. */
    void scan(byte[] from, RocksState.Visitor visitor) {
      try (View view = read(() -> register(db.newIterator(options)))) {
        RocksIterator at = view.all;
        Entry entry = this.<@Nullable Entry>read(() -> entryAfter(at, () -> at.seek(from)));
        while (entry != null && visitor.visit(entry.key, entry.value)) {
          entry = this.<@Nullable Entry>read(() -> entryAfter(at, at::next));
        }
      }
    }

    private record Entry(byte[] key, byte[] value) {}

    private static @Nullable Entry entryAfter(RocksIterator at, Runnable move)
        throws RocksDBException {
      move.run();
      if (at.isValid()) {
        return new Entry(at.key(), at.value());
      }
      at.status();
      return null;
    }

    private <T extends @Nullable Object> T read(RocksOperation<T> call) {
      if (!options.isOwningHandle()) {
        throw new IllegalStateException("the view is closed");
      }
      return runGuarded("read", call);
    }

    @Override
    public void close() {
      guard.readLock().lock();
      try {
        if (readers.remove(snapshot)) {
          db.releaseSnapshot(snapshot);
        }
        options.close();
      } finally {
        guard.readLock().unlock();
      }
    }
  }

  /** Creates a reader of the current state, which is cheap. */
  Reader reader() {
    return runGuarded(
        "read",
        () -> {
          Snapshot snapshot = db.getSnapshot();
          readers.add(snapshot);
          return new Reader(snapshot);
        });
  }

  /** Waits for pending flushes. Returns false on timeout or if the database is closing. */
  private boolean awaitFlush() {
    for (int polls = 0; polls < POLLS_MAX && !closing; polls++) {
      if (runGuarded("measure", () -> db.getLongProperty("rocksdb.num-immutable-mem-table")) == 0) {
        return true;
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
    return false;
  }

  /** Passes the current files to the copier, with file deletion disabled until it returns. */
  void copy(FileCopier copier) throws IOException {
    if (!awaitFlush()) {
      throw new IOException("timed out flushing the state database in " + path);
    }
    IOException failed =
        this.<@Nullable IOException>runGuarded(
            "copy",
            () -> {
              db.disableFileDeletions();
              try {
                RocksDB.LiveFiles files = db.getLiveFiles(/* flushMemtable= */ false);
                copier.copy(files.files, files.manifestFileSize);
                return null;
              } catch (IOException e) {
                return e;
              } finally {
                db.enableFileDeletions();
              }
            });
    if (failed != null) {
      throw failed;
    }
  }

  /** Aborts calls in progress and frees all native resources. */
  @Override
  public void close() {
    closing = true;
    guard.writeLock().lock();
    try {
      if (!closed) {
        closed = true;
        synchronized (views) {
          views.forEach(RocksIterator::close);
          views.clear();
        }
        readers.forEach(db::releaseSnapshot);
        readers.clear();
        natives.free();
      }
    } finally {
      guard.writeLock().unlock();
    }
  }
}
