// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.core.identity.Membership;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.SmallFile;
import io.quorate.node.files.DirectoryLockedException;
import io.quorate.node.plugin.StartException;
import io.quorate.node.plugin.StorageEngine;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The open data directory of a replica that is not running. Every tool that changes or reads such a
 * replica opens it this way, so that all follow backend switches and report the same errors.
 *
 * @param stored the backend to which the directory belongs
 */
record StoppedReplica(
    QuorateConfig config, DataDirectoryBackendInfo stored, StorageEngine.Opened files)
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
    DataDirectoryBackendInfo stored = DataDirectoryBackendInfo.of(config, plugins);
    return new StoppedReplica(config, stored, stored.open(config, plugins.storage()));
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
      throw unusable(config, e);
    }
  }

  static StartException unusable(QuorateConfig config, StorageFault cause) {
    return new StartException(
        "the data in " + config.dataDirectory() + " cannot be used: " + cause.getMessage(), cause);
  }

  @Override
  public void close() {
    files.close();
  }
}
