// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.node.config.DataSize;
import io.quorate.node.config.Require;

/**
 * Settings for snapshot frequency and retention.
 *
 * @param everyLogBytes the log growth since the last snapshot that triggers the next one
 * @param keep the number of complete snapshots to keep on disk
 */
public record SnapshotSettings(DataSize everyLogBytes, int keep) {
  /** The minimum of {@code everyLogBytes}, which prevents constant snapshotting. */
  public static final DataSize LOG_BYTES_MIN = DataSize.ofKibibytes(64);

  /** Checks that {@code everyLogBytes} is 64 KiB to 1 TiB and {@code keep} is 1 to 100. */
  public SnapshotSettings {
    Require.between(
        everyLogBytes,
        LOG_BYTES_MIN,
        DataSize.ofMebibytes(1 << 20),
        "quorate.snapshot.every-log-bytes");
    Require.between(keep, 1, 100, "quorate.snapshot.keep");
  }
}
