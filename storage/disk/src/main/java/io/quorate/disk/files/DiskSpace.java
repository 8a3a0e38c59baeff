// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk.files;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;

/**
 * How much room the disk below a folder has, and how much of it commands leave alone: for
 * snapshots, which make room, and for the little that a group without room still writes.
 *
 * <p>A disk that tells nothing of itself has room until a write says otherwise.
 */
public final class DiskSpace {
  /** Left alone by commands; less on small disks. */
  private static final long KEPT_BYTES_MAX = 64L << 20;

  /** What may be under way when commands begin to be refused; less on small disks. */
  private static final long MARGIN_BYTES_MAX = 16L << 20;

  /** No more than this part of a disk for each of the two. */
  private static final int PART = 12;

  private final File folder;

  /** The disk that a folder is on. */
  public DiskSpace(Path folder) {
    this.folder = folder.toFile();
  }

  /** Bytes that can be written now; {@link Long#MAX_VALUE} if nobody can tell. */
  public long free() {
    return folder.getTotalSpace() <= 0 ? Long.MAX_VALUE : folder.getUsableSpace();
  }

  /** Bytes that commands may still take; 0 when they have taken all of theirs. */
  public long forCommands() {
    return Math.max(0, free() - kept());
  }

  /** Bytes that commands leave alone. */
  public long kept() {
    return Math.min(KEPT_BYTES_MAX, folder.getTotalSpace() / PART);
  }

  /** Bytes that must be there for commands, or further ones are refused. */
  public long margin() {
    return Math.min(MARGIN_BYTES_MAX, folder.getTotalSpace() / PART);
  }

  /** Whether an operation failed because the disk, or a user's part of it, is full. */
  public static boolean isFull(IOException e) {
    String message = String.valueOf(e.getMessage());
    return message.contains("No space left") || message.contains("quota exceeded");
  }
}
