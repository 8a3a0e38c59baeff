// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import io.quorate.disk.files.LogFiles;
import java.nio.file.Path;

/**
 * A log implementation that needs a third-party library and therefore ships as a separate artifact.
 * Engines are discovered with {@link java.util.ServiceLoader}.
 */
public interface LogEngine {

  /** Returns the log format that this engine implements. */
  LogStorageType kind();

  /**
   * Opens or creates a log.
   *
   * @throws io.quorate.core.port.LogStore.StorageFault if the files cannot be used
   */
  LogFiles open(Path directory, LogOptions options);

  /**
   * Opens an existing log without modifying it.
   *
   * @throws io.quorate.core.port.LogStore.StorageFault if the files cannot be read
   */
  LogFiles openReadOnly(Path directory);
}
