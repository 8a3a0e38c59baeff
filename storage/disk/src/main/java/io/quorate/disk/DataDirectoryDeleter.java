// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.SmallFile;
import io.quorate.disk.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Deletes a replica's files. The identity file is renamed first and deleted last, so that a replica
 * never starts from a part of its data. Files that the replica did not create are kept.
 */
public final class DataDirectoryDeleter {
  /** The name of the identity file while the deletion is in progress. */
  static final String DELETING = "deleting";

  private static final List<String> FILES =
      List.of(
          "snapshots",
          "members",
          "backend",
          "results",
          "results.tmp",
          "state-machine",
          "native",
          "recovering",
          "marker",
          "log");

  private DataDirectoryDeleter() {}

  /** Returns the file that lists the destroyed groups. {@link #delete} keeps it. */
  public static SmallFile tombstoneFile(Path directory) {
    return new AtomicFile(directory.resolve("destroyed"), /* sync= */ true);
  }

  /**
   * Deletes the replica in {@code path}, and then the directory if it is empty.
   *
   * @throws StorageFault if any of the replica's data remains
   */
  public static void delete(Path path, GroupId group, NodeId node) {
    Path identity = path.resolve("identity");
    Path deleting = path.resolve(DELETING);
    if (!Files.exists(identity) && !Files.exists(deleting)) {
      if (FILES.stream().map(path::resolve).allMatch(DataDirectoryDeleter::holdsNothing)) {
        return;
      }
      throw new StorageFault(
          path
              + " has no readable \"identity\" file, so its owner is unknown; check the directory"
              + " and delete it manually");
    }
    try (DataDirectory locked =
        DataDirectory.lock(
            path,
            () -> DataDirectory.readIdentityFile(Files.exists(identity) ? identity : deleting))) {
      DirectoryIdentity owner = locked.identity();
      if (!owner.group().equals(group) || !owner.node().equals(node)) {
        throw new StorageFault(
            "%s belongs to node %s of group %s and was not deleted; correct the configuration"
                .formatted(path, owner.node(), owner.group()));
      }
      if (Files.exists(identity)) {
        DurableFiles.rename(identity, deleting);
      }
      DurableFiles.syncDirectory(path);
      List<String> kept = new ArrayList<>();
      for (String name : FILES) {
        deleteUnlessLinked(path.resolve(name), kept);
        Files.deleteIfExists(path.resolve(name + ".new"));
      }
      DurableFiles.syncDirectory(path);
      requireEmpty(kept);
      Files.delete(deleting);
      DurableFiles.syncDirectory(path);
      Files.delete(path.resolve("lock"));
    } catch (IOException e) {
      throw DataDirectory.toStorageFault(path, "delete it", e);
    }
    // This fails harmlessly for a mount point, and for a directory with other files.
    var _ = !Files.isSymbolicLink(path) && path.toFile().delete();
  }

  /**
   * Deletes another directory of a replica, with the same care for links.
   *
   * @throws StorageFault if a link leads to data
   */
  public static void deleteTree(Path directory) throws IOException {
    // A link to a place within the directory leads nowhere after the first pass.
    deleteUnlessLinked(directory, new ArrayList<>());
    List<String> kept = new ArrayList<>();
    deleteUnlessLinked(directory, kept);
    requireEmpty(kept);
  }

  private static void requireEmpty(List<String> kept) {
    if (!kept.isEmpty()) {
      throw new StorageFault(
          "kept "
              + String.join(", ", kept)
              + ". Delete the files there, or only the link if another replica uses them, and"
              + " try again");
    }
  }

  /**
   * Deletes a file or directory, except for links that lead to data, which it adds to {@code kept}.
   * It does not follow them, because the copy of a data directory links to the original's files.
   */
  private static void deleteUnlessLinked(Path path, List<String> kept) throws IOException {
    int keptBefore = kept.size();
    if (Files.isSymbolicLink(path)) {
      // A target that cannot be reached may hold data too, so toRealPath reports the error.
      if (Files.isDirectory(path) ? !contents(path).isEmpty() : !Files.notExists(path)) {
        kept.add(path.toRealPath() + " (linked from " + path + ")");
      }
    } else if (Files.isDirectory(path)) {
      for (Path child : contents(path)) {
        deleteUnlessLinked(child, kept);
      }
      // This fails harmlessly for a mount point.
      var _ = path.toFile().delete();
      return;
    }
    if (kept.size() == keptBefore) {
      Files.deleteIfExists(path);
    }
  }

  private static boolean holdsNothing(Path path) {
    try {
      return Files.notExists(path) || (Files.isDirectory(path) && contents(path).isEmpty());
    } catch (IOException e) {
      return false;
    }
  }

  private static List<Path> contents(Path directory) throws IOException {
    return DurableFiles.list(directory).stream()
        .filter(file -> !file.endsWith("lost+found"))
        .toList();
  }
}
