// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench;

import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.disk.DataDirectory;
import io.quorate.disk.DataDirectoryDeleter;
import io.quorate.disk.files.DirectoryLock;
import io.quorate.disk.files.DurableFiles;
import io.quorate.node.QuorateConfig;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/**
 * The locked directory {@code <data-dir>/<group>+state/<node>} of a state machine, which is on the
 * replica's volume. It is not below {@code <group>}, where tools take every directory for a
 * replica. No group has a plus sign in its name.
 *
 * <p>The lock file is beside the directory, because a state machine may clear its directory.
 */
public final class MachineDirectory implements Closeable {
  private static final String LOCK_SUFFIX = "+lock";

  private final Path path;
  private final DirectoryLock lock;

  private MachineDirectory(Path path) throws IOException {
    this.path = path;
    DurableFiles.createDirectories(path);
    lock =
        DirectoryLock.acquire(
            parent(),
            path.getFileName() + LOCK_SUFFIX,
            holder ->
                new StorageFault(path + " is in use by " + holder + ". Stop that replica first"));
  }

  /** Creates and locks the directory of a replica, or throws a {@link StorageFault}. */
  static MachineDirectory open(QuorateConfig replica) {
    try {
      return new MachineDirectory(pathOf(replica));
    } catch (IOException e) {
      throw DataDirectory.toStorageFault(pathOf(replica), "create it", e);
    }
  }

  /** Deletes the directory of a stopped replica, if it has one. */
  public static void delete(QuorateConfig replica) throws IOException {
    if (Files.exists(pathOf(replica))) {
      try (MachineDirectory directory = open(replica)) {
        directory.delete();
      } catch (StorageFault e) {
        throw new IOException(e.getMessage(), e);
      }
    }
  }

  /** Deletes the directory and its lock file, or throws a {@link StorageFault} if data remains. */
  void delete() throws IOException {
    DataDirectoryDeleter.deleteTree(path);
    Files.deleteIfExists(parent().resolve(path.getFileName() + LOCK_SUFFIX));
    // This fails harmlessly if other replicas of the group use the same volume.
    var _ = !Files.isSymbolicLink(parent()) && parent().toFile().delete();
  }

  private static Path pathOf(QuorateConfig replica) {
    Path group = Objects.requireNonNull(replica.dataDirectory().getParent());
    return group.resolveSibling(replica.group() + "+state").resolve(replica.node().value());
  }

  private Path parent() {
    return Objects.requireNonNull(path.getParent());
  }

  Path path() {
    return path;
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }
}
