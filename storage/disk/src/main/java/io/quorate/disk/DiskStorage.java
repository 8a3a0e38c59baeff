// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.port.SmallFile;
import io.quorate.disk.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** All that one replica keeps on disk: its directory, locked, with the log and the snapshots. */
public final class DiskStorage implements AutoCloseable {
  private final DataDirectory directory;
  private final DurableLog log;
  private final DiskSnapshotStore snapshots;
  private boolean closed;

  private DiskStorage(DataDirectory directory, DurableLog log, DiskSnapshotStore snapshots) {
    this.directory = directory;
    this.log = log;
    this.snapshots = snapshots;
  }

  /**
   * Opens the files of a replica, creates them at its first start. Blocks.
   *
   * @throws io.quorate.core.port.LogStore.StorageFault they cannot be used; says why and what would
   *     mend it
   */
  public static DiskStorage open(Path path, GroupId group, NodeId node, LogOptions options) {
    return open(path, group, node, null, options);
  }

  /**
   * The same for the replica of a protocol: what another one wrote is refused.
   *
   * @param backend name of the protocol; null if it does not matter
   */
  public static DiskStorage open(
      Path path, GroupId group, NodeId node, @Nullable String backend, LogOptions options) {
    DataDirectory directory = DataDirectory.open(path, group, node, backend);
    boolean opened = false;
    try {
      DiskSnapshotStore snapshots = DiskSnapshotStore.open(directory);
      DiskStorage storage =
          new DiskStorage(directory, DurableLog.open(directory, options), snapshots);
      opened = true;
      return storage;
    } finally {
      if (!opened) {
        directory.close();
      }
    }
  }

  /** Names the files of a replica in a directory; empty: one can be made there. */
  public static List<String> filesOfReplica(Path path) {
    return DataDirectory.filesOfReplica(path);
  }

  /**
   * Makes the files of a replica that takes the place of one whose disk is lost. Blocks.
   *
   * @param fill writes into the stores what the replica must find at its first start
   * @throws io.quorate.core.port.LogStore.StorageFault the directory holds files of a replica, or
   *     cannot be used; says what to do
   */
  public static void replaceLost(
      Path path,
      GroupId group,
      NodeId node,
      @Nullable String backend,
      LogOptions options,
      Consumer<DiskStorage> fill) {
    DataDirectory.replaceLost(
            path,
            node,
            draft -> {
              try (DiskStorage files = open(draft, group, node, backend, options)) {
                fill.accept(files);
              }
            })
        .close();
  }

  /** The directory, locked until {@link #close}. */
  public DataDirectory directory() {
    return directory;
  }

  /** Returns the file with the hashes of the latest results. */
  public SmallFile results() {
    // It is replaced every second, has a checksum, and losing it only weakens the replay check.
    return new AtomicFile(directory.results(), /* sync= */ false);
  }

  /** Durably deletes the file of {@link #results}, if it exists. */
  public void deleteResults() {
    try {
      Files.deleteIfExists(directory.results());
      DurableFiles.syncDirectory(directory.path());
    } catch (IOException e) {
      throw DataDirectory.cannotUse(directory.results(), "delete it", e);
    }
  }

  /** What the replica remembers of its group. */
  public SmallFile members() {
    return new AtomicFile(directory.members(), /* sync= */ true);
  }

  /** The log and the hard state. */
  public DurableLog log() {
    return log;
  }

  /** The snapshots. */
  public DiskSnapshotStore snapshots() {
    return snapshots;
  }

  /** Closes both stores and releases the directory; twice is harmless. */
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
      directory.close();
    }
  }
}
