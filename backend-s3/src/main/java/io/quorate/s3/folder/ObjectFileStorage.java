// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.folder;

import io.quorate.core.log.Checksums;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.node.files.FileDescriptors;
import io.quorate.node.files.OperatingSystem;
import io.quorate.node.files.OwnerOnly;
import java.io.BufferedInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The files of a directory store. {@code objects/} holds one immutable file per object, and {@code
 * tmp/} holds writes in progress. A file is renamed into place only after it is synced, so it is
 * either complete or absent. After a failed sync, a retry rewrites the whole file. Callers must
 * hold the key's lock.
 */
public final class ObjectFileStorage {
  private static final int ATTEMPTS_MAX = 1000;
  private static final int PAGE_KEYS = 1000;

  private final Path objects;
  private final Path tmp;

  /** Opens a directory and makes all of its existing directory entries durable. */
  public ObjectFileStorage(Path directory) throws IOException {
    objects = directory.resolve("objects");
    tmp = directory.resolve("tmp");
    OwnerOnly.createDirectories(objects);
    OwnerOnly.createDirectories(tmp);
    // The store's directory may hold other files, so it keeps its mode.
    OwnerOnly.restrict(objects);
    OwnerOnly.restrict(tmp);
    sync(directory);
    syncDirectories(objects);
  }

  /**
   * Recursively syncs a directory tree, because a crash or a failed sync may have left directory
   * entries that are not yet durable.
   */
  private static void syncDirectories(Path directory) throws IOException {
    for (String child : listChildren(directory)) {
      if (!child.endsWith(KeyPathMapper.SUFFIX)) {
        syncDirectories(directory.resolve(child));
      }
    }
    try {
      sync(directory);
    } catch (NoSuchFileException e) {
      // Ignore a directory that was removed along with its last object. Syncing the parent
      // directory makes the removal durable.
    }
  }

  /** A file found while listing a directory tree. */
  private record ListedFile(List<String> names, ObjectResult.Item item) {}

  /** Thrown when a sync fails, which leaves the state on disk unknown. */
  public static final class SyncFailedException extends IOException {
    private SyncFailedException(IOException cause) {
      super(cause.getMessage(), cause);
    }
  }

  boolean exists(List<String> names) {
    return Files.exists(path(names));
  }

  /** Returns the object, or null if it does not exist. */
  ObjectResult.@Nullable Found read(List<String> names) throws IOException {
    // Files.readAllBytes would need as much direct memory as the object has bytes.
    try (InputStream in = new BufferedInputStream(Files.newInputStream(path(names)))) {
      byte[] bytes = in.readAllBytes();
      return new ObjectResult.Found(bytes, Checksums.etag(bytes));
    } catch (NoSuchFileException e) {
      return null;
    }
  }

  /**
   * Writes or replaces an object durably.
   *
   * @param lock the index of the caller's lock; the temporary file is named after it, so the next
   *     holder of the lock overwrites any file left by a killed process
   */
  void write(List<String> names, byte[] bytes, int lock) throws IOException {
    Path tempFile = tmp.resolve(Integer.toString(lock));
    boolean written = false;
    try (FileOutputStream out = new FileOutputStream(OwnerOnly.ensureFile(tempFile).toFile())) {
      out.write(bytes);
      force(out.getChannel());
      written = true;
    } finally {
      if (!written) {
        // Delete the partially written file to free its disk space.
        Files.deleteIfExists(tempFile);
      }
    }
    publish(tempFile, names);
  }

  /**
   * Atomically and durably moves a file into place, replacing any existing object.
   *
   * @param tempFile a synced file on the same file system
   */
  public void publish(Path tempFile, List<String> names) throws IOException {
    Path file = path(names);
    // Retry if necessary, because a concurrent delete of another key may remove the parent
    // directory while it is still empty.
    for (int attempt = 1; ; attempt++) {
      try {
        OwnerOnly.createDirectories(parent(file));
        Files.move(
            tempFile, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        break;
      } catch (NoSuchFileException e) {
        if (attempt == ATTEMPTS_MAX) {
          throw e;
        }
      }
    }
    // Sync every ancestor: another writer may have created one and not yet synced it.
    for (Path directory = parent(file); !directory.equals(objects); directory = parent(directory)) {
      sync(directory);
    }
    sync(objects);
  }

  /** Deletes an object if it exists, and any directories that become empty. */
  public void delete(List<String> names) throws IOException {
    Path file = path(names);
    if (!Files.deleteIfExists(file)) {
      return;
    }
    Path directory = parent(file);
    while (!directory.equals(objects)) {
      try {
        Files.deleteIfExists(directory);
      } catch (DirectoryNotEmptyException e) {
        break;
      }
      directory = parent(directory);
    }
    try {
      sync(directory);
    } catch (NoSuchFileException e) {
      // A concurrent delete has removed this directory and is responsible for syncing its parent.
      sync(objects);
    }
  }

  /**
   * Lists one page of the objects whose keys start with a prefix, in the order of their file names.
   *
   * @param continuation the path of the last file of the previous page, or null for the first page
   */
  ObjectResult.Listed list(String prefix, @Nullable String continuation) throws IOException {
    List<String> directories = KeyPathMapper.toPathSegments(prefix);
    directories.removeLast();
    List<String> after =
        continuation == null
            ? List.of()
            : Stream.of(continuation.split("/")).skip(directories.size()).toList();
    List<ListedFile> found = new ArrayList<>();
    walk(directories, after, prefix, found);
    return new ObjectResult.Listed(
        found.stream().limit(PAGE_KEYS).map(ListedFile::item).toList(),
        found.size() > PAGE_KEYS ? String.join("/", found.get(PAGE_KEYS - 1).names) : null);
  }

  /** Finds one file more than fits on a page, which shows that there is another page. */
  private void walk(List<String> names, List<String> after, String prefix, List<ListedFile> found)
      throws IOException {
    String first = after.isEmpty() ? "" : after.get(0);
    for (String child : listChildren(path(names))) {
      int order = child.compareTo(first);
      if (order < 0) {
        continue;
      }
      names.add(child);
      if (!child.endsWith(KeyPathMapper.SUFFIX)) {
        List<String> deeper = order == 0 ? after.subList(1, after.size()) : List.of();
        walk(names, deeper, prefix, found);
      } else if (order > 0 && KeyPathMapper.toKey(names).startsWith(prefix)) {
        try {
          var item = new ObjectResult.Item(KeyPathMapper.toKey(names), Files.size(path(names)));
          found.add(new ListedFile(List.copyOf(names), item));
        } catch (NoSuchFileException e) {
          // Skip the file, which was deleted after its directory was listed.
        }
      }
      names.removeLast();
      if (found.size() > PAGE_KEYS) {
        return;
      }
    }
  }

  private static List<String> listChildren(Path directory) throws IOException {
    List<String> names = new ArrayList<>();
    try (DirectoryStream<Path> stream = Files.newDirectoryStream(directory)) {
      for (Path child : stream) {
        names.add(String.valueOf(child.getFileName()));
      }
    } catch (NoSuchFileException e) {
      return new ArrayList<>();
    }
    names.sort(null);
    return names;
  }

  /** Returns the path of an object, whether or not it exists. */
  public Path path(List<String> names) {
    return objects.resolve(String.join("/", names));
  }

  private static Path parent(Path path) {
    Path parent = path.getParent();
    if (parent == null) {
      throw new IllegalArgumentException(path + " has no parent directory");
    }
    return parent;
  }

  /** Syncs a file or a directory. */
  public static void sync(Path path) throws IOException {
    if (!OperatingSystem.canSyncDirectories() && Files.isDirectory(path)) {
      return;
    }
    // Giving up after a rename would leave an object that is visible but not durable.
    try (FileChannel channel = FileDescriptors.open(path, () -> FileChannel.open(path))) {
      force(channel);
    }
  }

  private static void force(FileChannel channel) throws SyncFailedException {
    try {
      channel.force(true);
    } catch (IOException e) {
      throw new SyncFailedException(e);
    }
  }

  /** Returns true if the exception indicates a full disk or an exceeded quota. */
  public static boolean isDiskFull(Exception e) {
    return OperatingSystem.isDiskFull(errorMessage(e));
  }

  /** Returns the exception's message, or its class name if it has none. */
  public static String errorMessage(Throwable e) {
    String message = e.getMessage();
    return message == null ? e.getClass().getSimpleName() : message;
  }
}
