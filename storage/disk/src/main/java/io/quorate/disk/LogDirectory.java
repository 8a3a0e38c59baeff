// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.disk.files.LogFiles;
import io.quorate.disk.segments.SegmentFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;

/** Detects the format of a log directory from its contents and opens it. */
final class LogDirectory {
  private LogDirectory() {}

  /** Returns the log's format, or null if there is no log yet. */
  static @Nullable LogStorageType detectFormat(Path path) {
    if (Files.exists(path.resolve("CURRENT"))) {
      return LogStorageType.ROCKSDB;
    }
    return SegmentFiles.exists(path) ? LogStorageType.SEGMENTS : null;
  }

  /**
   * Opens or creates a log.
   *
   * @param markerState the last state known to be synced, or null if unknown
   */
  static LogFiles open(
      Path path, LogOptions options, SyncMarker.@Nullable SyncedState markerState) {
    @Nullable LogStorageType found = detectFormat(path);
    @Nullable LogStorageType kind = options.kind();
    if (kind == null) {
      kind = found == null ? LogStorageType.SEGMENTS : found;
    }
    if (found != null && found != kind) {
      throw new StorageFault(
          ("the log in %s was created with 'disk.log = %s', but the configuration has"
                  + " 'disk.log = %s'. Set 'disk.log = %s', or use a different data directory or"
                  + " group name")
              .formatted(path, displayName(found), displayName(kind), displayName(found)));
    }
    return kind == LogStorageType.SEGMENTS
        ? SegmentFiles.open(path, options.segments(), sequenceOf(markerState))
        : findEngine(path, kind).open(path, options);
  }

  /** Opens an existing log without modifying it. */
  static LogFiles openReadOnly(Path path, SyncMarker.@Nullable SyncedState markerState) {
    return detectFormat(path) == LogStorageType.SEGMENTS
        ? SegmentFiles.openReadOnly(path, sequenceOf(markerState))
        : findEngine(path, LogStorageType.ROCKSDB).openReadOnly(path);
  }

  private static LogEngine findEngine(Path path, LogStorageType kind) {
    return ServiceLoader.load(LogEngine.class, LogDirectory.class.getClassLoader()).stream()
        .map(ServiceLoader.Provider::get)
        .filter(engine -> engine.kind() == kind)
        .findFirst()
        .orElseThrow(() ->
            new StorageFault(
                ("the log in %s requires RocksDB, which is not on the class path; add the "
                        + "artifact io.quorate:quorate-storage-rocksdb")
                    .formatted(path)));
  }

  private static long sequenceOf(SyncMarker.@Nullable SyncedState markerState) {
    return markerState == null ? 0 : markerState.sequence();
  }

  private static String displayName(LogStorageType kind) {
    return kind.name().toLowerCase(Locale.ROOT);
  }
}
