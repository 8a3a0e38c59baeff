// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import io.quorate.core.log.ChainHash;
import io.quorate.core.log.CorruptEntry;
import io.quorate.core.log.Entry;
import io.quorate.core.log.LogBase;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.disk.files.LogFiles;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the data directory of a stopped node. It runs the node's startup checks but continues
 * past the first corruption. It modifies only the lock file, and holds the lock so that no node can
 * start during the inspection.
 */
public final class LogInspector {

  /**
   * Receives the findings of an inspection. The methods are called in the order in which they are
   * declared.
   */
  public interface Visitor {
    /** Called with the identity of the replica that owns the directory. */
    default void onIdentity(DirectoryIdentity identity) {}

    /** Called with the protocol's hard state, or with null if none is stored. */
    default void onHardState(byte @Nullable [] hardState) {}

    /** Called with the log's base, which is the position just before the first entry. */
    default void onBase(LogBase base) {}

    /**
     * Called for each entry. {@code damage} describes any corruption, and is null if the entry is
     * valid.
     */
    void onEntry(Entry entry, @Nullable String damage);

    /** Called for each range of slots whose entries cannot be read. */
    default void onUnreadable(long firstSlot, long lastSlot, String damage) {}

    /**
     * Called with the number of the last synced write group according to the sync marker, and the
     * number of the last write group in the log. The marker's values are -1 if the marker is
     * missing or unreadable.
     */
    default void onMarker(long markerGroup, long markerSlot, long logGroup) {}

    /**
     * Called for each complete snapshot. {@code damage} describes any corruption, and is null if
     * the snapshot is valid.
     */
    default void onSnapshot(SnapshotRef snapshot, @Nullable String damage) {}

    /** Called for each snapshot file whose manifest is invalid. */
    default void onUnreadableSnapshot(Path file, String damage) {}
  }

  /**
   * The result of an inspection.
   *
   * @param intact true if nothing is corrupt and no synced data is missing
   * @param text a one-sentence summary
   */
  public record InspectionResult(boolean intact, String text) {}

  private final DataDirectory directory;
  private final Visitor visitor;
  private @Nullable String firstDamage;
  private LogBase base = LogBase.EMPTY;
  private long lastSlot;
  private ChainHash lastHash = ChainHash.ROOT;
  private long markerSlot = -1;
  private @Nullable ChainHash hashAtMarker;

  private LogInspector(DataDirectory directory, Visitor visitor) {
    this.directory = directory;
    this.visitor = visitor;
  }

  /**
   * Reads and verifies the whole directory, blocking until done.
   *
   * @throws StorageFault if the directory is not a replica's data directory or is in use
   */
  public static InspectionResult inspect(Path path, Visitor visitor) {
    try (DataDirectory directory = DataDirectory.openExisting(path)) {
      LogInspector inspector = new LogInspector(directory, visitor);
      visitor.onIdentity(directory.identity());
      InspectionResult verdict = inspector.inspectLog();
      inspector.inspectSnapshots();
      String damage = inspector.firstDamage;
      return damage == null ? verdict : new InspectionResult(false, "damaged: " + damage);
    } catch (IOException e) {
      throw DataDirectory.toStorageFault(path, "read it", e);
    }
  }

  /** Like {@link #inspect}, but does not read the snapshots. */
  static InspectionResult inspectLogOnly(Path path, Visitor visitor) {
    try (DataDirectory directory = DataDirectory.openExisting(path)) {
      LogInspector inspector = new LogInspector(directory, visitor);
      InspectionResult verdict = inspector.inspectLog();
      String damage = inspector.firstDamage;
      return damage == null ? verdict : new InspectionResult(false, damage);
    } catch (IOException e) {
      throw DataDirectory.toStorageFault(path, "read it", e);
    }
  }

  private InspectionResult inspectLog() throws IOException {
    if (LogDeleter.wasInterrupted(directory)) {
      return new InspectionResult(
          true, "sound: a backend switch was interrupted, and will resume at the next start");
    }
    SyncMarker.@Nullable SyncedState markerState = SyncMarker.read(directory.marker());
    markerSlot = markerState == null ? -1 : markerState.slot();
    if (LogDirectory.detectFormat(directory.log()) == null) {
      boolean lost = markerState != null && markerState.group() > 0;
      return new InspectionResult(
          !lost, lost ? "the log is missing" : "sound: nothing was written yet");
    }
    try (LogFiles db = LogDirectory.openReadOnly(directory.log(), markerState)) {
      LogMetadataCodec.Head head = inspectRecords(db);
      inspectEntries(db);
      if (head.slot() != lastSlot || !head.hash().equals(lastHash)) {
        recordDamage(
            "the log ends at slot "
                + lastSlot
                + ", but the last write ended at slot "
                + head.slot());
      }
      visitor.onMarker(
          markerState == null ? -1 : markerState.group(),
          markerState == null ? -1 : markerState.slot(),
          head.group());
      if (db.sequence() < db.syncedSequence()) {
        recordDamage("synced writes are missing from the middle of the log");
      }
      return buildResult(head, markerState);
    }
  }

  private LogMetadataCodec.Head inspectRecords(LogFiles db) {
    try {
      visitor.onHardState(LogVerifier.readHardState(db));
    } catch (StorageFault e) {
      recordDamage("the hard state is unreadable");
    }
    try {
      base = LogVerifier.readBase(db);
    } catch (StorageFault e) {
      recordDamage("the log's start position is unreadable");
    }
    visitor.onBase(base);
    lastSlot = base.slot();
    lastHash = base.hash();
    captureMarkerHash();
    try {
      return LogVerifier.readHead(db);
    } catch (StorageFault e) {
      recordDamage("the log's end position is unreadable");
      return LogMetadataCodec.Head.NONE;
    }
  }

  private void inspectEntries(LogFiles db) {
    long from = base.slot() + 1;
    LogFiles.DamagedRange damage;
    do {
      damage =
          db.visitUntilDamage(
              from,
              Long.MAX_VALUE - 1,
              /* readAhead= */ true,
              (slot, frame) -> accept(db, slot, frame));
      if (damage != null) {
        acceptUnreadable(db, damage);
        from = damage.lastSlot() + 1;
      }
    } while (damage != null);
  }

  /**
   * Reports the slots of a corrupt range as unreadable. If a slot has been repaired, its repaired
   * entry is reported instead.
   */
  private void acceptUnreadable(LogFiles db, LogFiles.DamagedRange damage) {
    String cause = damage.cause();
    long first = damage.firstSlot();
    for (long slot = first; slot <= damage.lastSlot(); slot++) {
      @Nullable Entry repaired =
          LogVerifier.readRepaired(db, slot, RedundantHeaderReader.readSingle(db, slot));
      if (repaired != null) {
        if (first < slot) {
          onUnreadable(first, slot - 1, cause);
        }
        acceptEntry(slot, repaired);
        first = slot + 1;
      }
    }
    if (first <= damage.lastSlot()) {
      onUnreadable(first, damage.lastSlot(), cause);
    }
  }

  private boolean accept(LogFiles db, long slot, byte[] frame) {
    if (slot > lastSlot + 1) {
      onUnreadable(lastSlot + 1, slot - 1, "missing");
    }
    @Nullable Entry repaired =
        LogVerifier.readRepaired(db, slot, RedundantHeaderReader.readSingle(db, slot));
    if (repaired != null) {
      acceptEntry(slot, repaired);
      return true;
    }
    Entry entry;
    try {
      entry = Entry.decode(frame);
    } catch (CorruptEntry e) {
      onUnreadable(slot, slot, String.valueOf(e.getMessage()));
      return true;
    }
    acceptEntry(slot, entry);
    return true;
  }

  private void acceptEntry(long slot, Entry entry) {
    @Nullable String damage = damageOf(entry, slot);
    if (damage != null) {
      recordDamage("slot " + slot + ": " + damage);
    }
    visitor.onEntry(entry, damage);
    lastSlot = entry.slot();
    lastHash = entry.hash();
    captureMarkerHash();
  }

  private @Nullable String damageOf(Entry entry, long slot) {
    try {
      entry.verifyBody();
      entry.verifyHashes();
    } catch (CorruptEntry e) {
      return e.getMessage();
    }
    if (entry.slot() != slot) {
      return "contains the entry for slot " + entry.slot();
    }
    return entry.parentHash().equals(lastHash)
        ? null
        : "breaks the hash chain after slot " + (slot - 1);
  }

  private void onUnreadable(long first, long last, String damage) {
    recordDamage(
        first == last ? "slot " + first + ": " + damage : "slots " + first + " to " + last);
    visitor.onUnreadable(first, last, damage);
    lastSlot = last;
  }

  private void captureMarkerHash() {
    if (lastSlot == markerSlot) {
      hashAtMarker = lastHash;
    }
  }

  private InspectionResult buildResult(
      LogMetadataCodec.Head head, SyncMarker.@Nullable SyncedState markerState) {
    TailRecoveryPlan tail = TailRecoveryPlan.of(head, base, null, hashAtMarker, markerState);
    String range =
        lastSlot == base.slot() ? "no entries" : "slots " + (base.slot() + 1) + " to " + lastSlot;
    if (tail.memory().isWhole()) {
      return new InspectionResult(true, "sound: " + range);
    }
    String reason =
        markerState == null ? "the sync marker is unreadable" : "the tail of the log was lost";
    return new InspectionResult(
        false,
        range
            + ", but "
            + reason
            + ". This node will not vote or lead until it has recovered its log from the "
            + "other replicas");
  }

  private void inspectSnapshots() throws IOException {
    for (Path file : DiskSnapshotStore.completeFiles(directory.snapshots())) {
      try {
        SnapshotRef ref = SnapshotFile.readManifest(file);
        @Nullable String damage = null;
        try {
          SnapshotFile.verifyBlocks(file, ref);
        } catch (SnapshotFile.CorruptSnapshotException e) {
          damage = e.getMessage();
          recordDamage(ref + ": " + damage);
        }
        visitor.onSnapshot(ref, damage);
      } catch (SnapshotFile.CorruptSnapshotException e) {
        recordDamage(String.valueOf(e.getMessage()));
        visitor.onUnreadableSnapshot(file, String.valueOf(e.getMessage()));
      }
    }
  }

  private void recordDamage(String damage) {
    if (firstDamage == null) {
      firstDamage = damage;
    }
  }
}
