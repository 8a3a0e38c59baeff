// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk.files;

import io.quorate.node.files.FileDescriptors;
import io.quorate.node.files.OperatingSystem;
import io.quorate.node.files.OwnerOnly;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;

/**
 * File operations that survive a power loss. Data is written through streams because an interrupt
 * closes a channel, which would look like a disk failure. All operations wait for a free
 * descriptor. New files and directories are {@link OwnerOnly}.
 */
public final class DurableFiles {
  private DurableFiles() {}

  /** Opens a file in a mode of {@link RandomAccessFile}. */
  public static RandomAccessFile open(Path file, String mode) throws IOException {
    return FileDescriptors.open(
        file,
        () ->
            new RandomAccessFile(
                (mode.equals("r") ? file : OwnerOnly.ensureFile(file)).toFile(), mode));
  }

  /** Reads a whole file. */
  public static byte[] read(Path file) throws IOException {
    try (InputStream in = FileDescriptors.open(file, () -> Files.newInputStream(file))) {
      return in.readAllBytes();
    }
  }

  /**
   * Atomically creates or replaces a file. After a crash it has either the old or the new content.
   */
  public static void replace(Path file, byte[] bytes) throws IOException {
    Path fresh = file.resolveSibling(file.getFileName() + ".new");
    try (FileOutputStream out =
        FileDescriptors.open(
            fresh, () -> new FileOutputStream(OwnerOnly.ensureFile(fresh).toFile()))) {
      out.write(bytes);
      out.getFD().sync();
    }
    rename(fresh, file);
  }

  /** Durably renames a file. Its content must already be synced. */
  public static void rename(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    syncDirectory(directoryOf(to));
  }

  /** Durably creates a directory and any missing parents. */
  public static void createDirectories(Path directory) throws IOException {
    if (Files.isDirectory(directory)) {
      return;
    }
    Path above = directory.toAbsolutePath().getParent();
    if (above != null) {
      createDirectories(above);
    }
    OwnerOnly.createDirectories(directory);
    if (above != null) {
      syncDirectory(above);
    }
  }

  /** Lists a directory, sorted by name. */
  @SuppressWarnings("StreamResourceLeak") // The check does not see through the lambda.
  public static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> files = FileDescriptors.open(directory, () -> Files.list(directory))) {
      return files.sorted().toList();
    } catch (UncheckedIOException e) {
      throw new IOException("cannot list " + directory + ": " + e.getCause(), e);
    }
  }

  /** Recursively deletes a file or directory, if it exists. */
  public static void delete(Path path) throws IOException {
    if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
      for (Path child : list(path)) {
        delete(child);
      }
    }
    Files.deleteIfExists(path);
  }

  /** Makes a directory's entries durable. */
  public static void syncDirectory(Path directory) throws IOException {
    OperatingSystem.syncDirectory(directory);
  }

  private static Path directoryOf(Path file) {
    Path directory = file.toAbsolutePath().getParent();
    if (directory == null) {
      throw new IllegalArgumentException(file + " has no parent directory");
    }
    return directory;
  }
}
