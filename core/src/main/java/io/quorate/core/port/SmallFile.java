// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.port;

import io.quorate.core.port.LogStore.StorageFault;
import org.jspecify.annotations.Nullable;

/** A small file next to a replica's log that is replaced atomically. Its methods block. */
public interface SmallFile {

  /**
   * Returns the content, or null if the file was never written.
   *
   * @throws StorageFault if the file cannot be read
   */
  byte @Nullable [] read();

  /**
   * Replaces the content. A crash leaves either the old or the new content. Once this returns, the
   * new content survives a power loss.
   *
   * @throws StorageFault if the file cannot be written; the old content is kept
   */
  void replace(byte[] bytes);

  /**
   * Returns the random id of the data directory that contains this file, or 0 if it has none. The
   * id must survive the deletion of this file, which is a step in restoring copies of directories.
   */
  default long directoryId() {
    return 0;
  }
}
