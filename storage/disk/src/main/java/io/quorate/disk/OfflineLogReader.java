// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import io.quorate.core.log.Entry;
import io.quorate.core.log.LogBase;
import io.quorate.core.log.SnapshotRef;
import io.quorate.node.plugin.StoredState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads the entries and snapshots in the data directory of a stopped replica. */
public final class OfflineLogReader implements LogInspector.Visitor {
  private final Consumer<Entry> entries;

  private OfflineLogReader(Consumer<Entry> entries) {
    this.entries = entries;
  }

  /** Passes the undamaged entries to {@code entries}, in order. The result describes any damage. */
  public static LogInspector.InspectionResult read(Path directory, Consumer<Entry> entries) {
    return LogInspector.inspectLogOnly(directory, new OfflineLogReader(entries));
  }

  /** Reads the metadata, and verifies the snapshots. */
  public static StoredState readState(Path path) {
    try (DataDirectory directory = DataDirectory.openExisting(path)) {
      Map<SnapshotRef, Path> files = new TreeMap<>(Comparator.comparingLong(SnapshotRef::slot));
      for (Path file : DiskSnapshotStore.completeFiles(directory.snapshots())) {
        SnapshotRef snapshot = SnapshotFile.readManifest(file);
        SnapshotFile.verifyBlocks(file, snapshot);
        files.put(snapshot, file);
      }
      return new StoredState(
          directory.identity().group(),
          List.copyOf(files.keySet()),
          snapshot ->
              new SnapshotReader(
                  Objects.requireNonNull(files.get(snapshot)), snapshot, () -> {}, damage -> {}),
          new AtomicFile(directory.stateMachineName(), /* sync= */ false).read(),
          new AtomicFile(directory.results(), /* sync= */ false).read());
    } catch (IOException e) {
      throw DataDirectory.toStorageFault(path, "read it", e);
    }
  }

  @Override
  public void onEntry(Entry entry, @Nullable String damage) {
    if (damage == null) {
      entries.accept(entry);
    }
  }

  @Override
  public void onIdentity(DirectoryIdentity identity) {}

  @Override
  public void onHardState(byte @Nullable [] hardState) {}

  @Override
  public void onBase(LogBase base) {}

  @Override
  public void onUnreadable(long firstSlot, long lastSlot, String damage) {}

  @Override
  public void onMarker(long markerGroup, long markerSlot, long logGroup) {}

  @Override
  public void onSnapshot(SnapshotRef snapshot, @Nullable String damage) {}

  @Override
  public void onUnreadableSnapshot(Path file, String damage) {}
}
