// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.rocksdb;

import org.rocksdb.InfoLogLevel;
import org.rocksdb.Logger;

/** Discards RocksDB's info log, so that a read-only open creates no file in the directory. */
final class SilentLogger extends Logger {
  SilentLogger() {
    super(InfoLogLevel.FATAL_LEVEL);
  }

  @Override
  protected void log(InfoLogLevel level, String message) {
    // Discard the message. RocksDB also reports errors as exceptions.
  }
}
