// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.rocksdb;

import io.quorate.disk.LogEngine;
import io.quorate.disk.LogOptions;
import io.quorate.disk.LogStorageType;
import io.quorate.disk.files.LogFiles;
import java.nio.file.Path;

/**
 * Stores logs in RocksDB.
 *
 * @hidden
 */
public final class RocksEngine implements LogEngine {
  @Override
  public LogStorageType kind() {
    return LogStorageType.ROCKSDB;
  }

  @Override
  public LogFiles open(Path directory, LogOptions options) {
    return RocksLogFiles.open(directory, options);
  }

  @Override
  public LogFiles openReadOnly(Path directory) {
    return RocksLogFiles.openReadOnly(directory);
  }
}
