// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import io.quorate.core.check.Check;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.Entry;
import io.quorate.core.log.FaultySlot;
import io.quorate.core.log.LogBase;
import io.quorate.core.log.LogHead;
import io.quorate.core.log.Memory;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.DiskRoom;
import io.quorate.core.port.LogStore;
import io.quorate.disk.files.DiskSpace;
import io.quorate.disk.files.ErrorHints;
import io.quorate.disk.files.LogFiles;
import io.quorate.disk.files.LogWriteBatch;
import io.quorate.disk.files.MetadataRecord;
import io.quorate.disk.files.ReopenableFile;
import io.quorate.node.files.OwnerOnly;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;

/**
 * The log and hard state of one replica. Each batch of writes is stored in the underlying {@link
 * LogFiles} as one atomic, synced <em>write group</em>. A separate {@link SyncMarker} is used to
 * distinguish entries that were synced and then lost from entries that were never written.
 *
 * <p>Only one thread may call {@link #write}. When it returns, the whole write group is durable. If
 * it throws, none of the group may be relied on, and after a {@code StorageFault} the store rejects
 * all further writes.
 */
public final class DurableLog implements LogStore {
  /** The free space threshold below which the replica writes only hard state, such as votes. */
  private static final long MIN_RESERVE_BYTES = 192 << 10;

  /**
   * The slot just before the first entry. Only the writer thread updates it and {@code lastSlot},
   * and {@link #read} uses both to check the requested range.
   */
  private volatile long baseSlot;

  private volatile long lastSlot;

  private final DataDirectory directory;
  private final LogOptions options;
  private final LogFiles files;
  private final SyncMarker marker;
  private final SyncMarker.@Nullable SyncedState markerAtOpen;

  /**
   * The slots that were found to be corrupt at startup. Corruption found later is not cached, so
   * each read detects it again.
   */
  private final ConcurrentSkipListSet<Long> faulty = new ConcurrentSkipListSet<>();

  private final DiskSpace space;
  private final LogMetrics metrics = new LogMetrics();
  private volatile LogSizeTracker size = new LogSizeTracker(0);
  private LogBase base = LogBase.EMPTY;
  private ChainHash lastHash = ChainHash.ROOT;
  private long group;
  private Memory memory = Memory.WHOLE;
  private long committed;
  private byte @Nullable [] hardState;
  private boolean closed;
  private volatile boolean recovered;
  private @Nullable StorageFault failure;

  private DurableLog(
      DataDirectory directory,
      LogOptions options,
      LogFiles files,
      SyncMarker marker,
      SyncMarker.@Nullable SyncedState markerAtOpen) {
    this.directory = directory;
    this.options = options;
    this.files = files;
    this.marker = marker;
    this.markerAtOpen = markerAtOpen;
    this.space = new DiskSpace(directory.path());
  }

  /**
   * Opens the log in a data directory, creating it on first start.
   *
   * @param directory must stay open at least as long as the log
   * @throws StorageFault if the log cannot be opened or belongs to another directory
   */
  public static DurableLog open(DataDirectory directory, LogOptions options) {
    SyncMarker.@Nullable SyncedState markerState;
    @Nullable SyncMarker marker = null;
    @Nullable LogFiles files = null;
    boolean opened = false;
    try {
      markerState = SyncMarker.read(directory.marker());
      boolean markerExists = Files.exists(directory.marker());
      if (LogDirectory.detectFormat(directory.log()) == null) {
        if (markerExists && (markerState == null || markerState.group() > 0)) {
          throw new StorageFault(
              ("the log in %s is missing, although this replica has previously written log"
                      + " data; %s")
                  .formatted(directory.log(), ErrorHints.REPLACE));
        }
        if (!markerExists) {
          // Create the sync marker before the log, so that a log without a marker always means that
          // the marker was lost.
          SyncMarker.create(directory.marker());
          markerState = SyncMarker.SyncedState.EMPTY;
        }
      }
      files = LogDirectory.open(directory.log(), options, markerState);
      OwnerOnly.restrict(directory.log()); // RocksDB creates it with the default mode.
      checkNothingDropped(files, markerState);
      checkOwner(directory, files);
      marker = SyncMarker.open(directory.marker());
      DurableLog store = new DurableLog(directory, options, files, marker, markerState);
      opened = true;
      return store;
    } catch (NoSpace e) {
      throw new StorageFault(String.valueOf(e.getMessage()), e);
    } catch (IOException e) {
      throw DataDirectory.toStorageFault(directory.marker(), "open it", e);
    } finally {
      if (!opened) {
        closeAll(files, marker);
      }
    }
  }

  /**
   * Fails if the log has lost synced writes that are newer than the sync marker. RocksDB stops
   * replaying its write-ahead log at the first corrupt record. If that drops synced writes which
   * the marker does not cover, the replica cannot determine what it has lost.
   */
  private static void checkNothingDropped(
      LogFiles files, SyncMarker.@Nullable SyncedState markerState) {
    long found = files.sequence();
    long markerSequence = markerState == null ? 0 : markerState.sequence();
    long synced = files.syncedSequence();
    if (found < synced && markerSequence < synced) {
      throw new StorageFault(
          "the log in %s is damaged after sequence number %s, but was synced up to %s; %s"
              .formatted(files.path(), found, synced, ErrorHints.REPLACE));
    }
  }

  private static void checkOwner(DataDirectory directory, LogFiles files) {
    byte[] owner = directory.identity().incarnation().getBytes(StandardCharsets.UTF_8);
    byte @Nullable [] found = files.record(MetadataRecord.OWNER);
    if (found != null && !Arrays.equals(found, owner)) {
      throw new StorageFault(
          ("the log in %s belongs to another data directory (incarnation %s, expected "
                  + "%s); restore the log that belongs to this data directory")
              .formatted(
                  directory.log(),
                  new String(found, StandardCharsets.UTF_8),
                  directory.identity().incarnation()));
    }
    if (found == null) {
      files.write(changes -> {
        changes.putRecord(MetadataRecord.OWNER, owner);
        return true;
      });
    }
  }

  private static void closeAll(@Nullable LogFiles files, @Nullable SyncMarker marker) {
    if (files != null) {
      files.close();
    }
    if (marker != null) {
      try {
        marker.close();
      } catch (IOException ignored) {
        // Ignore the error, because a failure to close the sync marker does not lose data.
      }
    }
  }

  @Override
  public DurableState recover(@Nullable SnapshotRef snapshot, long tailBytesMax) {
    Check.that(!recovered, "the log in " + directory.log() + " has already been recovered");
    long markerSlot = markerAtOpen == null ? -1 : markerAtOpen.slot();
    LogVerifier.VerifiedLog verified = LogVerifier.verify(files, tailBytesMax, markerSlot);
    TailRecoveryPlan plan = TailRecoveryPlan.of(verified, markerAtOpen);
    loadRecoveredState(verified, plan);
    if (plan.repairs()) {
      recordLoss(plan);
      repair(plan);
      verified = LogVerifier.verify(files, tailBytesMax, markerSlot);
      size = verified.size();
    }
    for (FaultySlot slot : verified.faulty()) {
      faulty.add(slot.slot());
    }
    recovered = true;
    updateMarker();
    syncMarker();
    return new DurableState(
        hardState,
        base,
        verified.faulty().isEmpty() && verified.tail().isEmpty()
            ? LogHead.behind(base, snapshot)
            : verified.end(),
        verified.epochs(),
        verified.tail(),
        verified.faulty(),
        verified.configurations(),
        snapshot,
        memory,
        committed);
  }

  @Override
  public byte @Nullable [] peekHardState() {
    try {
      return LogVerifier.readHardState(files);
    } catch (StorageFault e) {
      return null; // Recovery reports the damage.
    }
  }

  private void loadRecoveredState(LogVerifier.VerifiedLog verified, TailRecoveryPlan plan) {
    base = verified.base();
    baseSlot = base.slot();
    lastSlot = verified.head().slot();
    lastHash = verified.head().hash();
    size = verified.size();
    group = plan.group();
    memory = plan.memory();
    committed = markerAtOpen == null ? 0 : markerAtOpen.committed();
    hardState = plan.hardState();
  }

  /**
   * Records the data loss in the sync marker before the log is repaired. The repair advances the
   * log's write group number to match the marker, so the loss could not otherwise be detected after
   * a crash.
   */
  private void recordLoss(TailRecoveryPlan plan) {
    if (markerAtOpen != null && markerAtOpen.memory() != plan.memory()) {
      writeMarker(markerAtOpen.withMemory(plan.memory()));
      syncMarker();
    }
  }

  /**
   * Writes the hard state from the sync marker back to the log, and repeats any truncation that was
   * lost with the log's tail.
   */
  private void repair(TailRecoveryPlan plan) {
    long keep = plan.keepThrough();
    DurableWrite write =
        new DurableWrite(0, hardState, keep < lastSlot ? keep + 1 : 0, null, List.of());
    commit(List.of(write));
  }

  @Override
  public void write(List<DurableWrite> writes) {
    Check.that(recovered, "write() called before recover()");
    if (failure != null) {
      throw new StorageFault(
          "the log in %s rejects writes after an earlier failure: %s"
              .formatted(directory.log(), failure.getMessage()),
          failure);
    }
    try {
      marker.file().keepOpen();
      byte @Nullable [] before = hardState;
      boolean changed = commit(writes);
      for (DurableWrite write : writes) {
        committed = Math.max(committed, write.committed());
        if (write.hardState() != null) {
          // Clear the data loss flag, because the protocol has now recorded any loss in its hard
          // state.
          memory = Memory.WHOLE;
        }
      }
      updateMarker();
      if (changed) {
        if (!Arrays.equals(before, hardState) || metrics.isMarkerSyncDue()) {
          syncMarker();
        }
      }
      if (ReopenableFile.isOverBudget()) {
        releaseResources();
      }
    } catch (ClosedChannelException e) {
      throw new StorageFault("cannot write: the log in " + directory.log() + " is closed", e);
    } catch (StorageFault e) {
      failure = e;
      throw e;
    }
  }

  @Override
  public void releaseResources() {
    files.releaseResources();
    marker.file().markIdle();
  }

  /** Stores the given writes as one atomic batch. Returns false if there was nothing to write. */
  private boolean commit(List<DurableWrite> writes) {
    WriteGroupBuilder next = new WriteGroupBuilder(files, base, lastSlot, lastHash);
    long bytes =
        files.write(changes -> {
          for (DurableWrite write : writes) {
            next.add(changes, write);
          }
          if (!next.isEmpty()) {
            putRecords(changes, next);
          }
          return !next.isEmpty();
        });
    if (bytes < 0) {
      return false;
    }
    if (options.sync()) {
      metrics.recordSync();
    }
    publish(next, writes);
    return true;
  }

  private void putRecords(LogWriteBatch changes, WriteGroupBuilder next) {
    byte @Nullable [] hard = next.hardState();
    if (hard != null) {
      changes.putRecord(MetadataRecord.HARD_STATE, LogMetadataCodec.withChecksum(hard));
    }
    if (!next.base().equals(base)) {
      changes.putRecord(MetadataRecord.BASE, LogMetadataCodec.encode(next.base()));
    }
    LogMetadataCodec.Head head =
        new LogMetadataCodec.Head(group + 1, next.lastSlot(), next.lastHash());
    changes.putRecord(MetadataRecord.HEAD, LogMetadataCodec.encode(head));
  }

  private void publish(WriteGroupBuilder written, List<DurableWrite> writes) {
    boolean baseMoved = !written.base().equals(base);
    group++;
    byte @Nullable [] hard = written.hardState();
    if (hard != null) {
      hardState = hard;
    }
    for (DurableWrite write : writes) {
      size.update(write);
      for (Entry entry : write.repair()) {
        faulty.remove(entry.slot());
      }
      if (write.truncateFrom() > 0) {
        faulty.tailSet(write.truncateFrom(), true).clear();
      }
    }
    base = written.base();
    baseSlot = base.slot();
    lastSlot = written.lastSlot();
    lastHash = written.lastHash();
    if (baseMoved) {
      files.dropThrough(base.slot());
    }
  }

  /** Records the latest synced state in the sync marker. */
  private void updateMarker() {
    writeMarker(
        new SyncMarker.SyncedState(
            group, lastSlot, lastHash, files.sequence(), memory, hardState, true, committed));
  }

  private void writeMarker(SyncMarker.SyncedState markerState) {
    try {
      marker.write(markerState);
    } catch (IOException e) {
      throw DataDirectory.toStorageFault(directory.marker(), "write it", e);
    }
  }

  private void syncMarker() {
    if (!options.sync()) {
      return;
    }
    try {
      marker.sync();
      metrics.recordMarkerSync();
    } catch (IOException e) {
      throw DataDirectory.toStorageFault(directory.marker(), "sync it", e);
    }
  }

  @Override
  public DiskRoom room() {
    if (files.freeBytesForCommands() >= space.marginBytes()) {
      return DiskRoom.ENOUGH;
    }
    return new DiskRoom(
        files.freeBytes() < MIN_RESERVE_BYTES ? DiskRoom.Level.NONE : DiskRoom.Level.SCARCE,
        "the disk containing "
            + directory.path()
            + " is full ("
            + (space.freeBytes() >> 10)
            + " KiB left); free some space. Until then, only commands that delete data are"
            + " accepted");
  }

  @Override
  public List<Entry> read(long fromSlot, long throughSlot, int bytesMax) {
    Check.that(recovered, "read() called before recover()");
    if (fromSlot <= baseSlot || fromSlot > lastSlot || throughSlot < fromSlot) {
      return new ArrayList<>();
    }
    LogRangeReader read = new LogRangeReader(files, faulty, bytesMax);
    files.visitSlots(
        fromSlot, Math.min(throughSlot, lastSlot), /* readAhead= */ bytesMax > 256 << 10, read);
    return read.result();
  }

  @Override
  public long sizeBytes() {
    return size.bytes();
  }

  /** Returns the counters accumulated since this store was opened. Thread-safe. */
  public LogMetrics metrics() {
    return metrics;
  }

  /** Returns the engine-specific statistics of the underlying files. */
  public SortedMap<String, String> statistics() {
    return files.statistics();
  }

  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    try {
      // There is nothing to sync if the directory has been deleted.
      if (recovered && failure == null && Files.exists(directory.marker())) {
        syncMarker();
      }
    } catch (NoSpace ignored) {
      // No descriptor is free. The log itself is synced, so this is no worse than a crash.
    } finally {
      closeAll(files, marker);
    }
  }
}
