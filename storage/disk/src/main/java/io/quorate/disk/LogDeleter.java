// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import io.quorate.disk.files.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Discards a log together with its sync marker. The files are moved to a subdirectory and deleted
 * in the background, because deleting large files is slow. The log directory itself stays in place,
 * since it may be a mount point or a link to another disk. This class is not thread-safe.
 */
final class LogDeleter implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LogDeleter.class);

  /**
   * The name of the subdirectory to which the log's files are moved. The log counts as discarded as
   * soon as this subdirectory exists.
   */
  private static final String MOVING = "discarding";

  /** The prefix of the directories that are waiting to be deleted. */
  private static final String MOVED = "discarded-";

  private final DataDirectory directory;
  private @Nullable Thread deleter;

  LogDeleter(DataDirectory directory) {
    this.directory = directory;
  }

  /** Returns true if a crash has left a partly discarded log. */
  static boolean wasInterrupted(DataDirectory directory) {
    return Files.exists(directory.log().resolve(MOVING));
  }

  /**
   * Discards the log, which must be closed. If a crash interrupted an earlier call, this call
   * completes its work.
   */
  void discard() {
    Path log = directory.log();
    Path moving = log.resolve(MOVING);
    try {
      DurableFiles.createDirectories(moving);
      Files.deleteIfExists(directory.marker());
      DurableFiles.syncDirectory(directory.path());
      for (Path file : DurableFiles.list(log)) {
        if (!Files.isDirectory(file)) {
          Files.move(file, moving.resolve(file.getFileName()), StandardCopyOption.ATOMIC_MOVE);
        }
      }
      DurableFiles.syncDirectory(log);
      DurableFiles.rename(moving, log.resolve(MOVED + UUID.randomUUID()));
    } catch (IOException e) {
      throw DataDirectory.toStorageFault(log, "discard the old log", e);
    }
  }

  /** Starts deleting the files of discarded logs, if there are any. */
  void deleteInBackground() {
    close();
    List<Path> discarded;
    try {
      discarded =
          Files.isDirectory(directory.log())
              ? DurableFiles.list(directory.log()).stream()
                  .filter(path -> String.valueOf(path.getFileName()).startsWith(MOVED))
                  .toList()
              : List.of();
    } catch (IOException e) {
      throw DataDirectory.toStorageFault(directory.log(), "list it", e);
    }
    if (!discarded.isEmpty()) {
      deleter =
          Thread.ofPlatform()
              .daemon()
              .name("quorate-log-deleter")
              .start(() -> discarded.forEach(LogDeleter::delete));
    }
  }

  private static void delete(Path path) {
    try {
      DurableFiles.delete(path);
    } catch (IOException | UncheckedIOException e) {
      LOG.warn("cannot delete {}, will retry at the next start: {}", path, e.toString());
    }
  }

  /** Waits for a deletion that is in progress. */
  @Override
  public void close() {
    try {
      if (deleter != null) {
        deleter.join();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
