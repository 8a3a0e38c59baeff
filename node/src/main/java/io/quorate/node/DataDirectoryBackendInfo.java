// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.LogSeal;
import io.quorate.core.lifecycle.StartRefusedException;
import io.quorate.core.lifecycle.StartupPolicy;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.runtime.switching.BackendMetadata;
import io.quorate.node.plugin.StartException;
import io.quorate.node.plugin.StorageEngine;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The backend that a replica's data directory belongs to. After a backend switch, it may differ
 * from the configured backend.
 *
 * @param storedName the name that the storage engine expects, which is still that of the previous
 *     backend if a switch was interrupted
 * @param record the last backend switch recorded in the directory, or null if there was none
 */
record DataDirectoryBackendInfo(
    BackendSpec spec, String storedName, @Nullable BackendMetadata record) {
  /**
   * Determines the backend of a stopped replica's data directory. This call blocks, and may contact
   * the other replicas.
   */
  static DataDirectoryBackendInfo of(QuorateConfig config, ReplicaPlugins plugins) {
    String stored = plugins.storage().storedBackend(config.dataDirectory());
    BackendMetadata record = readRecord(plugins.storage(), config.dataDirectory());
    if (record != null) {
      return new DataDirectoryBackendInfo(
          BackendSettingsFile.applyEdit(config, record).backend(),
          stored == null ? record.backend().name() : stored,
          record);
    }
    String configured = plugins.backend().name();
    if (stored == null || stored.equals(configured)) {
      return new DataDirectoryBackendInfo(BackendSpecs.of(config), configured, null);
    }
    var policy = new StartupPolicy(config.startup(), new PeerProbe(config, plugins));
    try (StorageEngine.Opened files =
        plugins.storage().open(config.dataDirectory(), config.group(), config.node(), stored)) {
      return new DataDirectoryBackendInfo(
          policy.originalBackend(stored, LogSeal.of(files.snapshots().newestFound())),
          stored,
          null);
    } catch (StartRefusedException e) {
      throw new StartException(String.valueOf(e.getMessage()), e);
    }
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
      throw new StartException(
          "the data in " + directory + " cannot be used: " + e.getMessage(), e);
    }
  }

  /** Like {@link BackendSpecs#overlay}, but throws {@link StartException}. */
  static QuorateConfig overlay(QuorateConfig config, BackendSpec spec) {
    try {
      return BackendSpecs.overlay(config, spec);
    } catch (IllegalArgumentException e) {
      throw new StartException(
          "the data in "
              + config.dataDirectory()
              + " requires the "
              + spec.name()
              + " backend, which cannot be used: "
              + e.getMessage()
              + ". Check that the backend is on the class path and is configured correctly",
          e);
    }
  }

  int generation() {
    return record == null ? 0 : record.seal().generation();
  }

  StorageEngine.Opened open(QuorateConfig config, StorageEngine storage) {
    return storage.open(config.dataDirectory(), config.group(), config.node(), storedName);
  }

  /** Returns true if the replica will replace its log when it starts. */
  boolean isSwitchIncomplete(StorageEngine.Opened files) {
    return (record != null && record.pending() != null)
        || LogSeal.generationOf(LogSeal.of(files.snapshots().newestFound())) > generation();
  }
}
