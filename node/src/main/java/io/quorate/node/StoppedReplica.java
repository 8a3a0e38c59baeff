// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.LogSeal;
import io.quorate.core.identity.Membership;
import io.quorate.core.lifecycle.StartRefusedException;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.SmallFile;
import io.quorate.core.runtime.switching.BackendMetadata;
import io.quorate.node.files.DirectoryLockedException;
import io.quorate.node.plugin.StartException;
import io.quorate.node.plugin.StorageEngine;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The open data directory of a replica that is not running. Every tool that changes or reads such a
 * replica opens it this way, so that all follow backend switches and report the same errors.
 *
 * @param backend the backend to which the directory belongs. After a backend switch, it may differ
 *     from the configured one
 * @param lastSwitch the last backend switch recorded in the directory, or null if there was none
 */
record StoppedReplica(
    QuorateConfig config,
    BackendSpec backend,
    @Nullable BackendMetadata lastSwitch,
    StorageEngine.Opened files)
    implements AutoCloseable {

  /** Returns true if the replica has files on this machine. */
  static boolean exists(QuorateConfig config, ReplicaPlugins plugins) {
    return !plugins.storage().filesOfReplica(config.dataDirectory()).isEmpty();
  }

  /** Throws {@link StartException} unless the replica {@linkplain #exists exists}. */
  static void requireExists(QuorateConfig config, ReplicaPlugins plugins) {
    if (!exists(config, plugins)) {
      throw new StartException(
          ("%s contains no replica data. Run this command on the machine that hosts %s, with that"
                  + " replica's 'data-dir' setting")
              .formatted(config.dataDirectory(), config.node()));
    }
  }

  /**
   * Opens and locks the directory. This call blocks, and may contact the other replicas.
   *
   * @throws StartException if the directory is in use, is damaged or belongs to another replica
   */
  static StoppedReplica open(QuorateConfig config, ReplicaPlugins plugins) {
    StorageEngine storage = plugins.storage();
    // After an interrupted switch, the storage engine still expects the previous backend.
    String stored = storage.storedBackend(config.dataDirectory());
    BackendMetadata record = BackendSettingsFile.readRecord(storage, config.dataDirectory());
    String expected = record == null ? plugins.backend().name() : record.backend().name();
    BackendSpec backend;
    if (record != null) {
      backend = BackendSettingsFile.applyEdit(config, record).backend();
    } else if (stored == null || stored.equals(expected)) {
      backend = BackendSpecs.of(config);
    } else {
      try (StorageEngine.Opened files = plugins.openFiles(config, stored)) {
        backend =
            plugins
                .policy(config)
                .originalBackend(stored, LogSeal.of(files.snapshots().newestFound()));
      } catch (StartRefusedException e) {
        throw new StartException(String.valueOf(e.getMessage()), e);
      }
    }
    return new StoppedReplica(
        config, backend, record, plugins.openFiles(config, stored == null ? expected : stored));
  }

  /** Like {@link #open}, but also throws unless the replica {@linkplain #exists exists}. */
  static StoppedReplica openExisting(QuorateConfig config) {
    ReplicaPlugins plugins = ReplicaPlugins.of(config);
    requireExists(config, plugins);
    return open(config, plugins);
  }

  int generation() {
    return lastSwitch == null ? 0 : lastSwitch.seal().generation();
  }

  /** Returns true if the replica will replace its log when it starts. */
  boolean isSwitchIncomplete() {
    return (lastSwitch != null && lastSwitch.pending() != null)
        || LogSeal.generationOf(LogSeal.of(files.snapshots().newestFound())) > generation();
  }

  /** Returns the cause of a failure to {@link #open} if it is a lock, and null otherwise. */
  static @Nullable DirectoryLockedException lockOf(StartException failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof DirectoryLockedException locked) {
        return locked;
      }
    }
    return null;
  }

  /**
   * Reads the members file.
   *
   * @throws StartException if it is damaged
   */
  Membership membership() {
    SmallFile file = files.members();
    try {
      return file == null
          ? Membership.unknown(config.node(), 0)
          : Membership.read(file, config.node(), List.copyOf(config.members().keySet()), 0);
    } catch (StorageFault e) {
      throw unusable(config.dataDirectory(), e);
    }
  }

  static StartException unusable(Path directory, StorageFault cause) {
    return new StartException(
        "the data in " + directory + " cannot be used: " + cause.getMessage(), cause);
  }

  @Override
  public void close() {
    files.close();
  }
}
