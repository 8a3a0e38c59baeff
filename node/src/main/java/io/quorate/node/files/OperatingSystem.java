// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.files;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;

/** Hides the differences between operating systems from code that writes files. */
public final class OperatingSystem {
  private static final boolean WINDOWS = System.getProperty("os.name", "").startsWith("Windows");
  private static final List<String> DISK_FULL_MESSAGES =
      List.of("No space left", "quota exceeded", "Quota exceeded", "not enough space on the disk");

  private OperatingSystem() {}

  /** Returns false on Windows, where Java cannot open a directory in order to sync it. */
  public static boolean canSyncDirectories() {
    return !WINDOWS;
  }

  /** Makes a directory's entries durable, if the operating system supports it. */
  public static void syncDirectory(Path directory) throws IOException {
    if (canSyncDirectories()) {
      try (FileChannel channel =
          FileDescriptors.open(
              directory, () -> FileChannel.open(directory, StandardOpenOption.READ))) {
        channel.force(true);
      }
    }
  }

  /**
   * Returns true if an error message reports a full disk or an exceeded quota. The JDK exposes no
   * error code, only the C library's message in the language of the process. A quota error is
   * recognized only in English.
   *
   * <p>Checking the free space instead would be unreliable: the failed operation may already have
   * released its space, and an I/O error on a nearly full disk must remain fatal.
   */
  public static boolean isDiskFull(String message) {
    return DISK_FULL_MESSAGES.stream().anyMatch(message::contains)
        || localizedDiskFullMessage().filter(message::contains).isPresent();
  }

  /**
   * Obtains the localized "disk full" error message by writing to Linux's {@code /dev/full}, where
   * every write fails with ENOSPC.
   */
  private static Optional<String> localizedDiskFullMessage() {
    try (OutputStream device =
        Files.newOutputStream(Path.of("/dev/full"), StandardOpenOption.WRITE)) {
      return writeError(device);
    } catch (IOException noSuchDevice) {
      return Optional.empty();
    }
  }

  private static Optional<String> writeError(OutputStream device) {
    try {
      device.write(0);
      return Optional.empty();
    } catch (IOException e) {
      return Optional.ofNullable(e.getMessage());
    }
  }
}
