// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.apply;

import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.SmallFile;
import io.quorate.core.runtime.ReplicaLogger;
import io.quorate.core.verify.ResultHashCheckpoint;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Persists a {@link ResultHashCheckpoint}, so that the results of replayed commands can be checked
 * after a restart. The replica also works without this file.
 */
public final class ResultHashFile {
  private static final Logger LOG = ReplicaLogger.of(ResultHashFile.class);

  private final @Nullable SmallFile file;
  private boolean warned;

  /**
   * Creates an instance that stores result hashes in the given file.
   *
   * @param file the file, or null if the storage does not provide one
   */
  public ResultHashFile(@Nullable SmallFile file) {
    this.file = file;
  }

  /**
   * Returns the result hashes saved before the last restart, or null if they are missing or
   * unreadable.
   */
  @Nullable ResultHashCheckpoint load() {
    try {
      byte[] bytes = file == null ? null : file.read();
      ResultHashCheckpoint checkpoint = bytes == null ? null : ResultHashCheckpoint.decode(bytes);
      if (bytes != null && checkpoint == null) {
        LOG.warn(
            "ignoring the damaged 'results' file. Replayed commands will be verified only against"
                + " other replicas");
      }
      return checkpoint;
    } catch (StorageFault e) {
      LOG.warn(
          "cannot read the saved command results, so replayed commands are verified only"
              + " against other replicas: {}",
          e.getMessage());
      return null;
    }
  }

  void save(ResultHashCheckpoint checkpoint) {
    try {
      if (file != null) {
        file.replace(checkpoint.encodePadded());
      }
      warned = false;
    } catch (StorageFault e) {
      if (!warned) {
        LOG.warn(
            "failed to save the latest command results for verification after a restart: {}",
            e.getMessage());
      }
      warned = true;
    }
  }
}
