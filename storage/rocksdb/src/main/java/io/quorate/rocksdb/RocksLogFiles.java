// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.rocksdb;

import io.quorate.core.port.LogStore.NoSpace;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.disk.DataDirectory;
import io.quorate.disk.LogOptions;
import io.quorate.disk.files.DiskSpace;
import io.quorate.disk.files.ErrorHints;
import io.quorate.disk.files.LogFiles;
import io.quorate.disk.files.LogWriteBatch;
import io.quorate.disk.files.MetadataRecord;
import io.quorate.node.files.FileDescriptors;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.WALRecoveryMode;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * A log stored in a RocksDB database. To protect native memory, {@link #close} waits for calls in
 * progress, and later calls fail instead of accessing freed memory.
 *
 * <p>Compacted entries are removed by deleting whole table files, because range tombstones would
 * force RocksDB to rewrite files instead of moving them. If the end of the log is truncated within
 * a damaged table file, RocksDB's next compaction fails and the replica halts.
 */
final class RocksLogFiles implements LogFiles {
  private static final int READ_AHEAD_BYTES = 2 << 20;
  private static final int PROBES_MAX = 10_000;
  private static final int CHECKS_PER_MEMTABLE = 64;

  /** The weight of a write's records, whose memtable is much smaller than that of the entries. */
  private static final int RECORDS_WEIGHT_BYTES = 4 << 10;

  /** A call into RocksDB. */
  interface RocksOperation<T extends @Nullable Object> {
    T run() throws RocksDBException;
  }

  private final Path path;
  private final RocksDB db;
  private final ColumnFamilyHandle records;
  private final ColumnFamilyHandle entries;
  // The column family of the header copies. It is null if the log is opened read-only and was
  // written by an older release without header copies.
  private final @Nullable ColumnFamilyHandle headers;
  private final @Nullable ColumnFamilyHandle repaired;
  private final ConcurrentSkipListSet<Long> repairedSlots = new ConcurrentSkipListSet<>();
  private final WriteOptions writeOptions;
  private final WriteBatch batch;
  private final long syncedSequence;
  private final NativeResources natives;
  private final DiskSpace space;
  private final ReentrantReadWriteLock guard = new ReentrantReadWriteLock();
  private boolean closed;
  private final long checkIntervalBytes;
  private long uncheckedBytes;

  private RocksLogFiles(
      Path path,
      RocksDB db,
      List<ColumnFamilyHandle> families,
      WriteOptions writeOptions,
      NativeResources natives,
      long syncedSequence,
      long memtableBytes) {
    this.checkIntervalBytes = memtableBytes / CHECKS_PER_MEMTABLE;
    this.path = path;
    this.space = new DiskSpace(path);
    this.db = db;
    this.records = families.get(0);
    this.entries = families.get(1);
    this.headers = families.size() > 2 ? families.get(2) : null;
    this.repaired = families.size() > 3 ? families.get(3) : null;
    this.writeOptions = writeOptions;
    this.batch = natives.track(new WriteBatch());
    this.natives = natives;
    this.syncedSequence = syncedSequence;
  }

  /** Opens or creates the database. */
  static RocksLogFiles open(Path path, LogOptions options) {
    return open(path, options, false);
  }

  /** Opens an existing database without modifying it. */
  static RocksLogFiles openReadOnly(Path path) {
    return open(path, LogOptions.DEFAULT, true);
  }

  private static RocksLogFiles open(Path path, LogOptions options, boolean readOnly) {
    NativeLibraryLoader.load(path);
    var natives = new NativeResources();
    boolean opened = false;
    try {
      long begun = WalScanner.lastBatchSequence(path);
      DBOptions dbOptions = natives.track(databaseOptions(options));
      if (readOnly) {
        dbOptions.setLogger(natives.track(new SilentLogger()));
      }
      ColumnFamilyOptions recordOptions = natives.track(tableOptions(1L << 20));
      ColumnFamilyOptions entryOptions = natives.track(tableOptions(options.memtableBytes()));
      List<ColumnFamilyDescriptor> families = new ArrayList<>();
      families.add(new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, recordOptions));
      families.add(new ColumnFamilyDescriptor(RocksKeys.ENTRIES, entryOptions));
      if (!readOnly || hasHeaders(path)) {
        families.add(new ColumnFamilyDescriptor(RocksKeys.HEADERS, entryOptions));
        families.add(new ColumnFamilyDescriptor(RocksKeys.REPAIRED, recordOptions));
      }
      List<ColumnFamilyHandle> handles = new ArrayList<>();
      RocksDB db =
          readOnly
              ? RocksDB.openReadOnly(dbOptions, path.toString(), families, handles)
              : RocksDB.open(dbOptions, path.toString(), families, handles);
      natives.track(db);
      for (ColumnFamilyHandle handle : handles) {
        natives.track(handle);
      }
      WriteOptions write = natives.track(new WriteOptions().setSync(options.sync()));
      RocksLogFiles database =
          new RocksLogFiles(path, db, handles, write, natives, begun - 1, options.memtableBytes());
      database.loadRepairedSlots();
      opened = true;
      return database;
    } catch (IOException e) {
      throw DataDirectory.toStorageFault(path, "read it", e);
    } catch (RocksDBException e) {
      throw new StorageFault(
          "cannot open the log in %s: %s; %s"
              .formatted(path, e.getMessage(), RocksErrors.hintFor(e)),
          e);
    } finally {
      if (!opened) {
        natives.free();
      }
    }
  }

  /**
   * Returns true if the log stores redundant copies of entry headers. If an earlier release created
   * the log, the copies are added when it is opened for writing.
   */
  private static boolean hasHeaders(Path path) throws RocksDBException {
    try (Options options = new Options()) {
      for (byte[] family : RocksDB.listColumnFamilies(options, path.toString())) {
        if (Arrays.equals(family, RocksKeys.REPAIRED)) {
          return true;
        }
      }
      return false;
    }
  }

  private void loadRepairedSlots() throws RocksDBException {
    ColumnFamilyHandle family = repaired;
    if (family == null) {
      return;
    }
    try (RocksIterator at = db.newIterator(family)) {
      for (at.seekToFirst(); at.isValid(); at.next()) {
        repairedSlots.add(RocksKeys.slotOfRepaired(at.key()));
      }
      at.status();
    }
  }

  private static DBOptions databaseOptions(LogOptions options) {
    return new DBOptions()
        .setCreateIfMissing(true)
        .setCreateMissingColumnFamilies(true)
        // Use point-in-time recovery, the only mode that allows WAL files to be recycled. It may
        // silently drop synced data, which the sync marker detects. The other modes can refuse to
        // open the log after an ordinary power loss.
        .setWalRecoveryMode(WALRecoveryMode.PointInTimeRecovery)
        .setRecycleLogFileNum(options.recycledLogFiles())
        // Flush the write-ahead log to new, synced files on open. After a failed sync, its tail may
        // exist only in the page cache.
        .setAvoidFlushDuringRecovery(false)
        // Flush the column families together, so that none of them pins an old write-ahead log.
        .setAtomicFlush(true)
        .setAllowConcurrentMemtableWrite(false)
        .setEnableWriteThreadAdaptiveYield(false)
        // Do not resume automatically: a disk that has failed once is no longer trusted.
        .setMaxBgErrorResumeCount(0)
        .setMaxOpenFiles(-1)
        .setMaxBackgroundJobs(2)
        .setBytesPerSync(1 << 20)
        .setSkipStatsUpdateOnDbOpen(true)
        .setStatsDumpPeriodSec(0)
        .setStatsPersistPeriodSec(0)
        .setMaxManifestFileSize(1 << 20)
        .setManifestPreallocationSize(64 << 10)
        .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
        .setMaxLogFileSize(1 << 20)
        .setKeepLogFileNum(2);
  }

  static ColumnFamilyOptions tableOptions(long memtableBytes) {
    return new ColumnFamilyOptions()
        .setWriteBufferSize(memtableBytes)
        .setMaxWriteBufferNumber(4)
        // Compact level 0 immediately, because log truncation can delete whole files only from
        // deeper levels. This is cheap: keys are written in ascending order, so files never overlap
        // and are moved without being rewritten.
        .setLevelZeroFileNumCompactionTrigger(1)
        .setTargetFileSizeBase(2 * memtableBytes)
        .setMaxBytesForLevelBase(1L << 40)
        .setTtl(0)
        .setPeriodicCompactionSeconds(0)
        .setCompressionType(CompressionType.NO_COMPRESSION)
        .setTableFormatConfig(
            new BlockBasedTableConfig()
                // Otherwise, a read loads a block of every later file in level 0, and damage there
                // makes intact entries unreadable.
                .setIndexType(IndexType.kBinarySearchWithFirstKey)
                .setBlockSize(32 << 10)
                .setNoBlockCache(true));
  }

  @Override
  public Path path() {
    return path;
  }

  /**
   * Runs a RocksDB operation under a lock that prevents {@link #close} from freeing native
   * resources concurrently.
   */
  <T extends @Nullable Object> T runGuarded(String operation, RocksOperation<T> call) {
    guard.readLock().lock();
    try {
      if (closed) {
        throw new StorageFault("cannot " + operation + ": the log in " + path + " is closed");
      }
      return call.run();
    } catch (RocksDBException e) {
      throw fault(operation, e);
    } finally {
      guard.readLock().unlock();
    }
  }

  private StorageFault fault(String operation, RocksDBException e) {
    return new StorageFault(
        "failed to %s in %s: %s; %s"
            .formatted(operation, path, e.getMessage(), RocksErrors.hintFor(e)),
        e);
  }

  @Override
  public byte @Nullable [] record(MetadataRecord record) {
    return this.<byte @Nullable []>runGuarded("read a record", () -> db.get(records, record.key()));
  }

  @Override
  public byte @Nullable [] entry(long slot) {
    return this.<byte @Nullable []>runGuarded(
        "read slot " + slot, () -> db.get(entries, RocksKeys.key(slot)));
  }

  @Override
  public byte @Nullable [] header(long slot) {
    return tryRead(headers, RocksKeys.key(slot));
  }

  @Override
  public byte @Nullable [] repairedHeader(long slot) {
    return repairedSlots.contains(slot)
        ? tryRead(repaired, RocksKeys.repairedHeaderKey(slot))
        : null;
  }

  @Override
  public boolean isRepaired(long slot) {
    return repairedSlots.contains(slot);
  }

  @Override
  public byte @Nullable [] repaired(long slot) {
    return repairedSlots.contains(slot) ? tryRead(repaired, RocksKeys.repairedKey(slot)) : null;
  }

  private byte @Nullable [] tryRead(@Nullable ColumnFamilyHandle family, byte[] key) {
    if (family == null) {
      return null;
    }
    return this.<byte @Nullable []>runGuarded(
        "read a header copy or repaired entry",
        () -> {
          try {
            return db.get(family, key);
          } catch (RocksDBException e) {
            if (RocksErrors.isCorruption(e)) {
              return null;
            }
            throw e;
          }
        });
  }

  @Override
  public void visitSlots(long from, long through, boolean readAhead, SlotVisitor visitor) {
    GapReportingVisitor walk = new GapReportingVisitor(from, visitor);
    while (walk.next <= through && !walk.stopped) {
      // An iterator stops at the first corrupt block, so start a new one after that block.
      @Nullable DamagedRange damage = visitUntilDamage(walk.next, through, readAhead, walk);
      if (damage == null) {
        walk.skip(through, "the entry is missing");
      } else {
        walk.skip(damage.lastSlot(), damage.cause());
      }
    }
  }

  /** An adapter that also reports the missing slots between entries. */
  private static final class GapReportingVisitor implements Visitor {
    private final SlotVisitor visitor;
    private long next;
    private boolean stopped;

    GapReportingVisitor(long from, SlotVisitor visitor) {
      this.next = from;
      this.visitor = visitor;
    }

    @Override
    public boolean visit(long slot, byte[] frame) {
      skip(slot - 1, "the entry is missing (the next one is at slot " + slot + ")");
      if (!stopped) {
        next = slot + 1;
        stopped = !visitor.visit(slot, frame, null);
      }
      return !stopped;
    }

    void skip(long last, String damage) {
      while (next <= last && !stopped) {
        stopped = !visitor.visit(next++, null, damage);
      }
    }
  }

  /**
   * Visits the entries in {@code [from, through]} in a consistent view of the database until one is
   * unreadable. Returns the unreadable range, or null if there is none.
   */
  @Override
  public @Nullable DamagedRange visitUntilDamage(
      long from, long through, boolean readAhead, Visitor visitor) {
    return visitUntilDamage(entries, from, through, readAhead, visitor);
  }

  @Override
  public @Nullable DamagedRange visitHeaders(long from, long through, Visitor visitor) {
    ColumnFamilyHandle family = headers;
    return family == null ? null : visitUntilDamage(family, from, through, false, visitor);
  }

  private @Nullable DamagedRange visitUntilDamage(
      ColumnFamilyHandle family, long from, long through, boolean readAhead, Visitor visitor) {
    return this.<@Nullable DamagedRange>runGuarded(
        "read the log from slot " + from,
        () -> {
          long next = from;
          try (Slice end = new Slice(RocksKeys.key(through + 1));
              ReadOptions read = new ReadOptions()) {
            read.setIterateUpperBound(end).setFillCache(false).setVerifyChecksums(true);
            if (readAhead) {
              read.setReadaheadSize(READ_AHEAD_BYTES);
            }
            try (RocksIterator at = db.newIterator(family, read)) {
              boolean more = true;
              for (at.seek(RocksKeys.key(from)); more && at.isValid(); at.next()) {
                long slot = RocksKeys.slotOf(at.key());
                next = slot + 1;
                more = visitor.visit(slot, at.value());
              }
              at.status();
              return null;
            }
          } catch (RocksDBException e) {
            if (RocksErrors.isCorruption(e)) {
              return new DamagedRange(
                  next, lastUnreadable(family, next, through), String.valueOf(e.getMessage()));
            }
            throw e;
          }
        });
  }

  /**
   * Returns the last slot of the unreadable range that starts at {@code first}. A corrupt block in
   * a table file makes all of its entries unreadable.
   */
  private long lastUnreadable(ColumnFamilyHandle family, long first, long through) {
    long last = first;
    while (last < through && last - first < PROBES_MAX && isUnreadable(family, last + 1)) {
      last++;
    }
    return last;
  }

  private boolean isUnreadable(ColumnFamilyHandle family, long slot) {
    try (ReadOptions read = new ReadOptions()) {
      db.get(family, read, RocksKeys.key(slot));
      return false;
    } catch (RocksDBException e) {
      return RocksErrors.isCorruption(e);
    }
  }

  @Override
  public long sequence() {
    return runGuarded("read the sequence number", db::getLatestSequenceNumber);
  }

  /** Returns RocksDB's flush, compaction and stall statistics for the entries. */
  @Override
  public SortedMap<String, String> statistics() {
    return runGuarded(
        "read the statistics", () -> new TreeMap<>(db.getMapProperty(entries, "rocksdb.cfstats")));
  }

  @Override
  public long freeBytesForCommands() {
    return space.freeBytesForCommands() - Math.min(space.freeBytesForCommands(), memtableBytes());
  }

  @Override
  public long freeBytes() {
    return space.freeBytes() - Math.min(space.freeBytes(), memtableBytes());
  }

  /** Returns the size of the memtables. Flushing them needs this much additional disk space. */
  private long memtableBytes() {
    return runGuarded(
        "check the free space",
        () -> db.getAggregatedLongProperty("rocksdb.cur-size-all-mem-tables"));
  }

  /**
   * Returns the last synced sequence number, found by scanning the write-ahead logs before RocksDB
   * opened them.
   */
  @Override
  public long syncedSequence() {
    return syncedSequence;
  }

  /** Adds the changes of one write group to a reusable RocksDB write batch. */
  private final class Batch implements LogWriteBatch {
    private interface Put {
      void run() throws RocksDBException;
    }

    private void put(Put put) {
      try {
        put.run();
      } catch (RocksDBException e) {
        throw fault("write", e);
      }
    }

    @Override
    public void putRecord(MetadataRecord record, byte[] value) {
      put(() -> batch.put(records, record.key(), value));
    }

    @Override
    public void putEntry(long slot, byte[] frame) {
      put(() -> batch.put(entries, RocksKeys.key(slot), frame));
    }

    @Override
    public void putHeader(long slot, byte[] copy) {
      put(() -> batch.put(requireWritable(headers), RocksKeys.key(slot), copy));
    }

    @Override
    public void putRepaired(long slot, byte[] frame) {
      put(() -> batch.put(requireWritable(repaired), RocksKeys.repairedKey(slot), frame));
      repairedSlots.add(slot);
    }

    @Override
    public void putRepairedHeader(long slot, byte[] copy) {
      put(() -> batch.put(requireWritable(repaired), RocksKeys.repairedHeaderKey(slot), copy));
      repairedSlots.add(slot);
    }

    @Override
    public void truncate(long from, long through) {
      for (long slot = from; slot <= through; slot++) {
        byte[] key = RocksKeys.key(slot);
        put(() -> batch.delete(entries, key));
        put(() -> batch.delete(requireWritable(headers), key));
      }
      deleteRepairs(from, through);
    }

    /**
     * Deletes the repair records up to {@code slot}. The original entries are no longer read, but
     * remain until their file is dropped.
     */
    @Override
    public void compactThrough(long slot) {
      deleteRepairs(0, slot);
    }

    private void deleteRepairs(long from, long through) {
      for (long slot : repairedSlots.subSet(from, true, through, true)) {
        put(() -> batch.delete(requireWritable(repaired), RocksKeys.repairedKey(slot)));
        put(() -> batch.delete(requireWritable(repaired), RocksKeys.repairedHeaderKey(slot)));
        repairedSlots.remove(slot);
      }
    }
  }

  @Override
  public long write(BatchBuilder builder) {
    return runGuarded(
        "write",
        () -> {
          checkDescriptors();
          batch.clear();
          if (!builder.fill(new Batch())) {
            return -1L;
          }
          try {
            db.write(writeOptions, batch);
          } catch (RocksDBException e) {
            if (RocksErrors.isDiskFull(e)) {
              // RocksDB now rejects all writes until it is reopened, but still serves reads. Report
              // a full disk instead of a fatal fault, because it is harmless for the caller to
              // retry.
              throw new NoSpace(
                  "the disk containing %s is full; %s".formatted(path, ErrorHints.SPACE), e);
            }
            throw e;
          }
          long bytes = batch.getDataSize();
          uncheckedBytes += bytes + RECORDS_WEIGHT_BYTES;
          return bytes;
        });
  }

  /**
   * Stops filling the memtables while descriptors are short. RocksDB opens files when a memtable is
   * full, and rejects all further writes if that fails.
   */
  private void checkDescriptors() {
    if (uncheckedBytes >= checkIntervalBytes) {
      try {
        FileDescriptors.requireSpare();
      } catch (FileDescriptors.ExhaustedException e) {
        throw new NoSpace(
            "cannot write to " + path + ": too many open files; " + FileDescriptors.HINT, e);
      }
      uncheckedBytes = 0;
    }
  }

  private static ColumnFamilyHandle requireWritable(@Nullable ColumnFamilyHandle family) {
    if (family == null) {
      throw new IllegalStateException("the log was opened read-only");
    }
    return family;
  }

  @Override
  public void dropThrough(long slot) {
    runGuarded(
        "delete truncated log files",
        () -> {
          List<byte[]> range = List.of(RocksKeys.key(0), RocksKeys.key(slot + 1));
          db.deleteFilesInRanges(entries, range, /* includeEnd= */ false);
          db.deleteFilesInRanges(requireWritable(headers), range, /* includeEnd= */ false);
          return true;
        });
  }

  /** Waits for calls in progress and frees all native resources. */
  @Override
  public void close() {
    guard.writeLock().lock();
    try {
      if (!closed) {
        closed = true;
        natives.free();
      }
    } finally {
      guard.writeLock().unlock();
    }
  }
}
