// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.core.group.BackendSpec;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.RemoteLogManager;
import io.quorate.core.port.SmallFile;
import io.quorate.core.runtime.switching.BackendMetadata;
import io.quorate.node.plugin.StorageEngine;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The {@code backend} file of a replica, which follows edits of the group-wide backend settings.
 *
 * <p>After a switch, a configuration that differs from the recorded settings is either outdated or
 * was edited on purpose. The file therefore also records what the configuration contained.
 */
final class BackendSettingsFile implements SmallFile {
  private final SmallFile file;
  private final BackendSpec configured;

  BackendSettingsFile(SmallFile file, BackendSpec configured) {
    this.file = file;
    this.configured = configured;
  }

  /**
   * Returns the last backend switch recorded in a data directory, or null if there was none. This
   * method can be called while the replica is running.
   */
  static @Nullable BackendMetadata readRecord(StorageEngine storage, Path directory) {
    byte[] bytes = storage.readBackendFile(directory);
    try {
      return bytes == null ? null : BackendMetadata.decode(bytes);
    } catch (StorageFault e) {
      throw StoppedReplica.unusable(directory, e);
    }
  }

  /** Records any edit of the configuration. Must be called before the replica starts. */
  static void update(QuorateConfig config, @Nullable SmallFile file) {
    byte[] stored = file == null ? null : file.read();
    if (file != null && stored != null) {
      BackendMetadata record = BackendMetadata.decode(stored);
      BackendMetadata updated = applyEdit(config, record);
      try {
        if (!Arrays.equals(updated.encode(), stored)) {
          file.replace(updated.encode());
        }
      } catch (StorageFault e) {
        // A full disk must not prevent a start with unchanged settings.
        if (!updated.backend().equals(record.backend())) {
          throw e;
        }
      }
    }
  }

  /** Returns the record with the configured settings if they take effect. Performs no I/O. */
  static BackendMetadata applyEdit(QuorateConfig config, BackendMetadata record) {
    BackendSpec current = BackendSpecs.of(config);
    BackendSpec previous = record.configured();
    BackendSpec active = record.backend();
    if (previous == null || BackendSpecs.isEquivalent(current, active)) {
      return record.withSettings(active, current);
    }
    // The first update after a switch may have changed only the backend's name. That must not reset
    // the settings of the switch, such as quorum sizes, to their defaults.
    boolean edited =
        current.name().equals(active.name())
            && !BackendSpecs.isEquivalent(current, previous)
            && (BackendSpecs.isEquivalent(previous, active)
                || !BackendSpecs.omitsSettingsOf(current, active));
    return edited && hasSameLog(config, active) ? record.withSettings(current, current) : record;
  }

  private static boolean hasSameLog(QuorateConfig config, BackendSpec active) {
    return remoteLog(config)
        .flatMap(log -> remoteLog(BackendSpecs.overlay(config, active)).map(log::hasSameLocation))
        .orElse(true);
  }

  private static Optional<RemoteLogManager> remoteLog(QuorateConfig config) {
    return QuorateStorage.sharedLog(config).flatMap(log -> log.remoteLog(config.group()));
  }

  @Override
  public byte @Nullable [] read() {
    return file.read();
  }

  @Override
  public void replace(byte[] bytes) {
    BackendMetadata next = BackendMetadata.decode(bytes);
    byte[] stored = file.read();
    BackendMetadata last = stored == null ? null : BackendMetadata.decode(stored);
    BackendSpec seen =
        last != null && last.backend().equals(next.backend()) ? last.configured() : configured;
    file.replace(next.withSettings(next.backend(), seen).encode());
  }
}
