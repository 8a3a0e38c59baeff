// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import io.quorate.disk.files.LogFiles;
import java.nio.file.Path;

/**
 * Keeps logs of a kind that needs a library, and is therefore in an artifact of its own; found with
 * {@link java.util.ServiceLoader}.
 */
public interface LogEngine {

  /** The kind of its files. */
  LogKind kind();

  /**
   * Opens the files of a log, or makes them.
   *
   * @throws io.quorate.core.port.LogStore.StorageFault they cannot be used; says why
   */
  LogFiles open(Path folder, LogOptions options);

  /**
   * Opens the files of a log that there is, to look at them; changes nothing.
   *
   * @throws io.quorate.core.port.LogStore.StorageFault they cannot be read; says why
   */
  LogFiles openReadOnly(Path folder);
}
