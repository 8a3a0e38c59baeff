// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.backup;

/** Receives progress updates for a backup operation. Implementations must not block. */
@FunctionalInterface
public interface BackupProgress {
  /** A listener that ignores all updates. */
  BackupProgress NONE = (doneBytes, totalBytes) -> {};

  /** Reports the number of content bytes processed so far. */
  void at(long doneBytes, long totalBytes);

  /** Reports the start of a potentially long step with no byte count, such as taking a snapshot. */
  default void begins(String what) {}
}
