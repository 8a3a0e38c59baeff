// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.rocksdb;

import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.runtime.ReplicaLogger;
import io.quorate.disk.DataDirectory;
import io.quorate.disk.files.DirectoryLock;
import io.quorate.disk.files.DurableFiles;
import io.quorate.node.files.OwnerOnly;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The directory of one {@code RocksState}.
 *
 * <pre>
 * state-lock            held by the process that uses the directory
 * live                  the database, recreated on every start
 * live/damaged          created when corruption is found; the next start deletes the checkpoints
 * kept/NUMBER-DIGEST    checkpoints: hard links to the database's files at the time of a snapshot
 * </pre>
 *
 * <p>A checkpoint gets its final name once it is fully durable. The latest two are kept, because
 * the snapshot that belongs to the newer checkpoint may not be complete yet.
 */
final class StateDirectory implements AutoCloseable {
  private static final Logger LOG = ReplicaLogger.of(StateDirectory.class);
  private static final String LOCK = "state-lock";
  private static final String DAMAGED = "damaged";
  private static final String INCOMPLETE_SUFFIX = ".making";
  private static final int CHECKPOINTS_RETAINED = 2;

  private final Path path;
  private final Path checkpointDirectory;
  private final DirectoryLock lock;

  private StateDirectory(Path path, DirectoryLock lock) {
    this.path = path;
    this.checkpointDirectory = path.resolve("kept");
    this.lock = lock;
  }

  /** Locks the directory, creating it if necessary. */
  static StateDirectory open(Path directory) {
    try {
      DurableFiles.createDirectories(directory);
      Path path = directory.toRealPath();
      rejectUnrelatedFiles(path);
      List.of(path, path.resolve("kept")).forEach(OwnerOnly::restrict);
      var opened =
          new StateDirectory(
              path, DirectoryLock.acquire(path, LOCK, holder -> inUseFault(path, holder)));
      try {
        opened.deleteUnusable();
        return opened;
      } catch (IOException e) {
        opened.close();
        throw e;
      }
    } catch (IOException e) {
      throw DataDirectory.toStorageFault(directory, "open it", e);
    }
  }

  private static void rejectUnrelatedFiles(Path path) throws IOException {
    if (Files.exists(path.resolve(LOCK))) {
      return;
    }
    for (Path other : DurableFiles.list(path)) {
      if (!other.endsWith("lost+found")) {
        throw new StorageFault(
            "%s is not a state directory: it contains %s. Use an empty or new directory"
                .formatted(path, other.getFileName()));
      }
    }
  }

  private static StorageFault inUseFault(Path path, String by) {
    return new StorageFault(
        "the state database in %s is in use by %s; give each replica its own directory"
            .formatted(path, by));
  }

  /** Records that the live database is corrupt, and so are the checkpoints that share its files. */
  static void markDamaged(Path live) {
    try {
      Files.write(live.resolve(DAMAGED), new byte[0]);
    } catch (IOException e) {
      LOG.warn(
          "cannot mark the state as damaged: {}. Delete {} before restarting", e, live.getParent());
    }
  }

  private void deleteUnusable() throws IOException {
    boolean damaged = Files.exists(livePath().resolve(DAMAGED));
    for (Path each : checkpoints()) {
      if (damaged || each.toString().endsWith(INCOMPLETE_SUFFIX)) {
        DurableFiles.delete(each);
      }
    }
  }

  /** Returns the path of the live database. */
  Path livePath() {
    return path.resolve("live");
  }

  /** Empties the directory of the live database. RocksDB would create one that others can read. */
  void clearLive() throws IOException {
    DurableFiles.delete(livePath());
    OwnerOnly.createDirectories(livePath());
  }

  /** Lists the checkpoints, oldest first. */
  private List<Path> checkpoints() throws IOException {
    return Files.isDirectory(checkpointDirectory)
        ? DurableFiles.list(checkpointDirectory)
        : List.of();
  }

  private static String checkpointSuffix(byte[] digest) {
    return "-" + HexFormat.of().formatHex(digest);
  }

  /** Returns the checkpoint with the given digest, or null if there is none. */
  synchronized @Nullable Path findCheckpoint(byte[] digest) throws IOException {
    for (Path copy : checkpoints()) {
      if (copy.toString().endsWith(checkpointSuffix(digest))) {
        return copy;
      }
    }
    return null;
  }

  /**
   * Creates a checkpoint from the database's files. A failure is only logged, because a missing
   * checkpoint merely slows down a restart.
   *
   * @return the new checkpoint, or null if it could not be created or already existed
   */
  synchronized @Nullable Path createCheckpoint(StateDatabase database, byte[] digest) {
    try {
      if (findCheckpoint(digest) != null) {
        return null;
      }
      List<Path> earlier = checkpoints();
      Path copy = checkpointDirectory.resolve(nextNumber(earlier) + checkpointSuffix(digest));
      Path making = checkpointDirectory.resolve(copy.getFileName() + INCOMPLETE_SUFFIX);
      DurableFiles.createDirectories(making);
      try {
        database.copy(
            (files, manifestBytes) -> link(database.path(), files, manifestBytes, making));
        DurableFiles.syncDirectory(making);
        DurableFiles.rename(making, copy);
      } finally {
        DurableFiles.delete(making);
      }
      for (Path old : earlier.subList(0, Math.max(0, earlier.size() + 1 - CHECKPOINTS_RETAINED))) {
        DurableFiles.delete(old);
      }
      return copy;
    } catch (IOException | UnsupportedOperationException e) {
      LOG.warn(
          "failed to create a RocksDB checkpoint; the next restart will restore from the snapshot"
              + " instead: {}",
          e.toString());
      return null;
    }
  }

  private static String nextNumber(List<Path> earlier) {
    long last = 0;
    if (!earlier.isEmpty()) {
      String name = earlier.getLast().getFileName().toString();
      last = Long.parseLong(name.substring(0, name.indexOf('-')));
    }
    return String.format(Locale.ROOT, "%012d", last + 1);
  }

  /**
   * Clones a database into another directory. Table files are immutable, so they are hard-linked.
   * The manifest is copied only up to {@code manifestBytes}, because it may have grown since the
   * files were listed.
   */
  private static void link(Path from, List<String> files, long manifestBytes, Path to)
      throws IOException {
    for (String listed : files) {
      String name = listed.substring(listed.lastIndexOf('/') + 1);
      if (name.endsWith(".sst")) {
        Files.createLink(to.resolve(name), from.resolve(name));
      } else if (name.startsWith("MANIFEST")) {
        copy(from.resolve(name), manifestBytes, to.resolve(name));
        DurableFiles.replace(
            to.resolve("CURRENT"), (name + "\n").getBytes(StandardCharsets.US_ASCII));
      }
    }
  }

  private static void copy(Path from, long bytes, Path to) throws IOException {
    try (InputStream in = new FileInputStream(from.toFile());
        FileOutputStream out = new FileOutputStream(to.toFile())) {
      out.write(in.readNBytes(Math.toIntExact(bytes)));
      out.getFD().sync();
    }
  }

  /** Replaces the live database with a clone of a checkpoint. */
  void restoreCheckpoint(Path copy) throws IOException {
    clearLive();
    for (Path file : DurableFiles.list(copy)) {
      Path to = livePath().resolve(file.getFileName());
      if (file.toString().endsWith(".sst")) {
        Files.createLink(to, file);
      } else {
        Files.copy(file, to);
      }
    }
  }

  /** Deletes an unusable checkpoint. */
  synchronized void deleteCheckpoint(Path copy) {
    try {
      DurableFiles.delete(copy);
    } catch (IOException e) {
      LOG.debug("failed to delete {}", copy, e);
    }
  }

  /** Releases the lock. */
  @Override
  public void close() {
    try {
      lock.close();
    } catch (IOException e) {
      LOG.debug("failed to release the lock on {}", path, e);
    }
  }
}
