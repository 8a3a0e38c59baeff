// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk.files;

import io.quorate.node.files.OperatingSystem;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Reports the free space on a disk and how much of it is reserved. The reserved space is not
 * available to new commands. It is kept for essential writes such as votes, and for the snapshots
 * that are needed to compact the log.
 *
 * <p>If the file system does not report its size, space is assumed to be available until a write
 * fails.
 */
public final class DiskSpace {
  /**
   * Maximum disk space that is reserved and unavailable to commands. Less is reserved on small
   * disks.
   */
  private static final long RESERVED_BYTES_MAX = 64L << 20;

  /**
   * The maximum disk space kept as headroom for writes that are still in flight when the replica
   * starts rejecting commands. The headroom is smaller on small disks.
   */
  private static final long MARGIN_BYTES_MAX = 16L << 20;

  /**
   * Limits {@link #reservedBytes} and {@link #marginBytes} to {@code 1 / DISK_DIVISOR} of the
   * disk's size each.
   */
  private static final int DISK_DIVISOR = 12;

  private final File directory;
  private volatile long lastReservedBytes;

  /** Creates an instance for the disk that contains the given directory. */
  public DiskSpace(Path directory) {
    this.directory = directory.toFile();
  }

  /** Returns the free bytes, or {@link Long#MAX_VALUE} if unknown. */
  public long freeBytes() {
    long usable = directory.getUsableSpace();
    return usable == 0 && directory.getTotalSpace() <= 0 ? Long.MAX_VALUE : usable;
  }

  /**
   * Returns the number of bytes available for new commands, which is the free space minus the
   * reserved space.
   */
  public long freeBytesForCommands() {
    return Math.max(0, freeBytes() - reservedBytes());
  }

  /** Returns the number of bytes reserved for snapshots and essential writes. */
  public long reservedBytes() {
    // Each query is a system call. Only a small disk needs them, because it may have been enlarged.
    if (lastReservedBytes < RESERVED_BYTES_MAX) {
      lastReservedBytes = Math.min(RESERVED_BYTES_MAX, directory.getTotalSpace() / DISK_DIVISOR);
    }
    return lastReservedBytes;
  }

  /**
   * Returns the minimum free space outside the reserve, in bytes, that is required to accept new
   * commands.
   */
  public long marginBytes() {
    return Math.min(MARGIN_BYTES_MAX, reservedBytes());
  }

  /** Returns true if an operation failed because the disk is full or a quota is exceeded. */
  public static boolean isFull(IOException e) {
    return OperatingSystem.isDiskFull(String.valueOf(e.getMessage()));
  }
}
