// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.rocksdb;

import io.quorate.disk.files.ErrorHints;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Classifies RocksDB errors and suggests fixes for them. */
final class RocksErrors {
  private RocksErrors() {}

  static boolean isDiskFull(RocksDBException e) {
    @Nullable Status status = e.getStatus();
    return status != null && status.getSubCode() == Status.SubCode.NoSpace;
  }

  static boolean isCorruption(RocksDBException e) {
    @Nullable Status status = e.getStatus();
    return status != null && status.getCode() == Status.Code.Corruption;
  }

  static String hintFor(RocksDBException e) {
    String message = String.valueOf(e.getMessage());
    if (message.contains("lock hold by") || message.contains("While lock file")) {
      return "stop the process that is using the database";
    }
    if (isDiskFull(e)) {
      return ErrorHints.SPACE;
    }
    @Nullable String remedy = ErrorHints.ofText(message);
    if (remedy != null) {
      return remedy;
    }
    if (isCorruption(e)) {
      return ErrorHints.REPLACE;
    }
    return "check the disk";
  }
}
