// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import io.quorate.core.log.Entry;
import io.quorate.core.log.LogBase;
import io.quorate.core.log.SnapshotRef;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads the entries in the data directory of a stopped replica. */
public final class OfflineLogReader implements LogInspector.Visitor {
  private final Consumer<Entry> entries;

  private OfflineLogReader(Consumer<Entry> entries) {
    this.entries = entries;
  }

  /** Passes the undamaged entries to {@code entries}, in order. The result describes any damage. */
  public static LogInspector.InspectionResult read(Path directory, Consumer<Entry> entries) {
    return LogInspector.inspectLogOnly(directory, new OfflineLogReader(entries));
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
