// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.node.config.ConfigSection;
import io.quorate.node.config.DataSize;

/**
 * Settings for snapshot frequency and retention.
 *
 * @param everyLogBytes the log growth since the last snapshot that triggers the next one
 * @param keep the number of complete snapshots to keep on disk
 */
public record SnapshotSettings(DataSize everyLogBytes, int keep) {
  static SnapshotSettings read(ConfigSection section) {
    return new SnapshotSettings(
        section.size(
            "every-log-bytes",
            DataSize.ofMebibytes(256),
            DataSize.ofKibibytes(64), // Less would cause constant snapshotting.
            DataSize.ofMebibytes(1 << 20)),
        section.number("keep", 2, 1, 100));
  }
}
