// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.port.LogStore;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.SmallFile;
import io.quorate.disk.files.DiskSpace;
import io.quorate.disk.files.DurableFiles;
import io.quorate.node.plugin.StorageEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The on-disk state of one replica: its locked data directory, log and snapshots. */
public final class DiskStorage implements StorageEngine.Opened {
  private final DataDirectory directory;
  private final LogOptions options;
  private final LogDeleter discarder;
  private final DiskSnapshotStore snapshots;
  private final AtomicFile members;
  private final AtomicFile results;
  private final AtomicFile stateMachineName;
  private final AtomicFile backendFile;
  private volatile DurableLog log;
  private boolean closed;

  private DiskStorage(DataDirectory directory, LogOptions options) {
    this.directory = directory;
    this.options = options;
    this.snapshots = DiskSnapshotStore.open(directory);
    this.discarder = new LogDeleter(directory);
    if (LogDeleter.wasInterrupted(directory)) {
      discarder.discard();
    }
    discarder.deleteInBackground();
    this.log = DurableLog.open(directory, options);
    this.stateMachineName = new AtomicFile(directory.stateMachineName(), /* sync= */ true);
    this.backendFile =
        new AtomicFile(DataDirectory.backendFile(directory.path()), /* sync= */ true);
    this.members = new AtomicFile(directory.members(), /* sync= */ true, directory.identity().id());
    // Do not sync the file of result hashes, which is replaced every second and protected by a
    // checksum. Losing it only means that replayed results must be checked against other replicas
    // instead.
    this.results = new AtomicFile(directory.results(), /* sync= */ false);
  }

  /**
   * Opens a replica's files, creating them on first start. This method blocks.
   *
   * @param backend the backend that must own the files, or null to accept any
   * @throws StorageFault if the files cannot be used; the message gives the cause and the fix
   */
  public static DiskStorage open(
      Path path, GroupId group, NodeId node, @Nullable String backend, LogOptions options) {
    DataDirectory directory = DataDirectory.open(path, group, node, backend);
    boolean opened = false;
    try {
      DiskStorage storage = new DiskStorage(directory, options);
      opened = true;
      return storage;
    } finally {
      if (!opened) {
        directory.close();
      }
    }
  }

  /**
   * Creates the files of a replica that has lost its disk. This method blocks.
   *
   * @param initializer writes the state that the replica needs on its first start
   * @throws io.quorate.core.port.LogStore.StorageFault if the directory already contains replica
   *     files or cannot be used; the message gives the fix
   */
  public static void replaceLost(
      Path path,
      GroupId group,
      NodeId node,
      @Nullable String backend,
      LogOptions options,
      Consumer<DiskStorage> initializer) {
    DataDirectory.replaceLost(
            path,
            node,
            draft -> {
              try (DiskStorage files = open(draft, group, node, backend, options)) {
                initializer.accept(files);
              }
            })
        .close();
  }

  @Override
  public long freeBytes() {
    return new DiskSpace(directory.path()).freeBytes();
  }

  @Override
  public SmallFile results() {
    return results;
  }

  @Override
  public SmallFile stateMachineName() {
    return stateMachineName;
  }

  @Override
  public void deleteResults() {
    try {
      Files.deleteIfExists(directory.results());
      DurableFiles.syncDirectory(directory.path());
    } catch (IOException e) {
      throw DataDirectory.toStorageFault(directory.results(), "delete it", e);
    }
  }

  @Override
  public SmallFile members() {
    return members;
  }

  @Override
  public DurableLog log() {
    return log;
  }

  @Override
  public SmallFile backendFile() {
    return backendFile;
  }

  /** The new log has the same format. The caller must first record the switch. */
  @Override
  public synchronized void replaceLog(String backend, Consumer<LogStore> initializer) {
    if (closed) {
      throw new StorageFault("cannot replace the log because " + directory.path() + " is closed");
    }
    LogStorageType kind = LogDirectory.detectFormat(directory.log());
    LogOptions sameFormat = kind == null ? options : options.withKind(kind);
    log.close();
    // Update the identity file first, so that the old backend never starts with the empty log.
    directory.assignTo(backend);
    discarder.discard();
    try (DurableLog empty = DurableLog.open(directory, sameFormat)) {
      initializer.accept(empty);
    }
    log = DurableLog.open(directory, sameFormat);
    discarder.deleteInBackground();
  }

  @Override
  public DiskSnapshotStore snapshots() {
    return snapshots;
  }

  /** Closes all files and unlocks the directory. This method is idempotent. */
  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    try {
      log.close();
    } finally {
      snapshots.close();
      members.close();
      results.close();
      stateMachineName.close();
      backendFile.close();
      discarder.close();
      directory.close();
    }
  }
}
