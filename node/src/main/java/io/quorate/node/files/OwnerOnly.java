// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.files;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import org.slf4j.LoggerFactory;

/**
 * Creates files and directories that only their owner can read. The mode is set at creation,
 * because another user could otherwise open a file before it is restricted. On file systems without
 * POSIX modes, they inherit the permissions of their directory.
 */
public final class OwnerOnly {
  private static final Set<PosixFilePermission> FILE = PosixFilePermissions.fromString("rw-------");
  private static final Set<PosixFilePermission> DIRECTORY =
      PosixFilePermissions.fromString("rwx------");

  private OwnerOnly() {}

  /** Creates a directory and its missing parents. Existing directories keep their modes. */
  public static Path createDirectories(Path directory) throws IOException {
    return Files.createDirectories(directory, attributes(directory, DIRECTORY));
  }

  /** Creates an empty file, and fails if it exists. */
  public static Path createFile(Path file) throws IOException {
    return Files.createFile(file, attributes(file, FILE));
  }

  /** Creates an empty file unless it exists, and returns its path. */
  public static Path ensureFile(Path file) throws IOException {
    try {
      return Files.exists(file) ? file : createFile(file);
    } catch (FileAlreadyExistsException e) {
      return file;
    }
  }

  /**
   * Closes a file or directory to other users, if it exists. A directory then hides the files of an
   * earlier release, and those that RocksDB creates. A failure is only logged, because the root of
   * a volume often belongs to another user, and some file systems have fixed modes.
   */
  public static void restrict(Path path) {
    try {
      if (hasModes(path) && Files.exists(path)) {
        Set<PosixFilePermission> mode = Files.getPosixFilePermissions(path);
        if (mode.retainAll(DIRECTORY)) {
          Files.setPosixFilePermissions(path, mode);
        }
      }
    } catch (IOException e) {
      LoggerFactory.getLogger(OwnerOnly.class)
          .warn(
              "other users can open {}, because its mode cannot be changed: {}",
              path,
              e.toString());
    }
  }

  private static FileAttribute<?>[] attributes(Path path, Set<PosixFilePermission> mode) {
    return hasModes(path)
        ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(mode)}
        : new FileAttribute<?>[0];
  }

  private static boolean hasModes(Path path) {
    return path.getFileSystem().supportedFileAttributeViews().contains("posix");
  }
}
