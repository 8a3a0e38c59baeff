// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.rocksdb;

import io.quorate.core.port.LogStore.StorageFault;
import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URL;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Locale;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;

/**
 * Loads RocksDB's native library once per process.
 *
 * <p>By default RocksDB extracts 17 MB to a new temporary file on every start and deletes it only
 * on a clean exit, so every killed process leaks a file. This class extracts the library once per
 * user and release, into a directory that only that user can write, and checks it against the jar
 * before use. If temporary files cannot be written or executed, as on hardened hosts, it extracts
 * the library next to the log. If that also fails, it falls back to RocksDB's own loader.
 */
final class NativeLibraryLoader {
  private static boolean loaded;
  private static @Nullable String failure;

  private NativeLibraryLoader() {}

  /**
   * Loads the library if it is not loaded yet.
   *
   * @param log the log directory, whose parent is known to be writable
   */
  static synchronized void load(Path log) {
    if (failure != null) {
      // Do not retry, because RocksDB would wait forever for the failed load to finish.
      throw new StorageFault(failure);
    }
    if (!loaded) {
      Path fallbackDirectory = log.resolveSibling("native");
      if (!tryLoadFrom(NativeLibraryLoader::tempDirectory)
          && !tryLoadFrom(crc -> createDirectory(fallbackDirectory))) {
        loadWithDefaultLoader(fallbackDirectory);
      }
      loaded = true;
    }
  }

  private static void loadWithDefaultLoader(Path fallbackDirectory) {
    try {
      RocksDB.loadLibrary();
    } catch (UnsatisfiedLinkError | RuntimeException e) {
      failure =
          ("cannot load RocksDB's native library from %s or %s (%s); allow this "
                  + "process to write and execute files in one of them, or set "
                  + "-Djava.io.tmpdir to such a directory")
              .formatted(System.getProperty("java.io.tmpdir"), fallbackDirectory, e.getMessage());
      throw new StorageFault(failure, e);
    }
  }

  /** Provides an existing directory that is private to the current user. */
  private interface DirectoryProvider {
    Path directory(long crc) throws IOException;
  }

  private static boolean tryLoadFrom(DirectoryProvider provider) {
    Path directory = ensureUnpacked(provider);
    if (directory == null) {
      return false;
    }
    try {
      RocksDB.loadLibrary(List.of(directory.toString()));
      return true;
    } catch (UnsatisfiedLinkError e) {
      return false;
    }
  }

  /** Extracts the library if necessary. Returns its directory, or null on failure. */
  private static @Nullable Path ensureUnpacked(DirectoryProvider provider) {
    try {
      String name = Environment.getJniLibraryFileName("rocksdb");
      URL resource = RocksDB.class.getClassLoader().getResource(name);
      if (resource == null || !(resource.openConnection() instanceof JarURLConnection jar)) {
        return null;
      }
      long size = jar.getJarEntry().getSize();
      long crc = jar.getJarEntry().getCrc();
      Path directory = provider.directory(crc);
      // RocksDB expects this file name for a library outside its jar.
      Path library = directory.resolve(Environment.getJniLibraryFileName("rocksdbjni"));
      if (!matchesChecksum(library, size, crc)) {
        unpack(resource, library);
      }
      return matchesChecksum(library, size, crc) ? directory : null;
    } catch (IOException | UnsupportedOperationException e) {
      return null;
    }
  }

  private static Path tempDirectory(long crc) throws IOException {
    String user = System.getProperty("user.name", "").replaceAll("[^A-Za-z0-9._-]", "_");
    return createDirectory(
        Path.of(System.getProperty("java.io.tmpdir"))
            .resolve(String.format(Locale.ROOT, "quorate-rocksdb-%s-%08x", user, crc)));
  }

  private static Path createDirectory(Path directory) throws IOException {
    if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
      Files.createDirectory(
          directory,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }
    // Verify that the current user owns the directory, by comparing its owner with that of a newly
    // created file.
    Path mine = Files.createTempFile(directory, "owner", ".tmp");
    boolean ours =
        Files.getOwner(directory, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(mine));
    Files.delete(mine);
    String permissions = PosixFilePermissions.toString(Files.getPosixFilePermissions(directory));
    if (!ours || !permissions.endsWith("------")) {
      throw new IOException(
          "cannot extract the native library to "
              + directory
              + " because other users can access it");
    }
    return directory;
  }

  private static boolean matchesChecksum(Path library, long size, long crc) throws IOException {
    if (!Files.isRegularFile(library, LinkOption.NOFOLLOW_LINKS) || Files.size(library) != size) {
      return false;
    }
    CRC32 found = new CRC32();
    byte[] buffer = new byte[1 << 18];
    try (InputStream in = Files.newInputStream(library)) {
      for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
        found.update(buffer, 0, read);
      }
    }
    return found.getValue() == crc;
  }

  /**
   * Extracts the library. Several processes may do this concurrently, because each renames its own
   * identical copy into place.
   */
  private static void unpack(URL resource, Path library) throws IOException {
    Path fresh = Files.createTempFile(library.getParent(), "unpacking", ".tmp");
    URLConnection connection = resource.openConnection();
    connection.setUseCaches(false);
    try (InputStream in = connection.getInputStream()) {
      Files.copy(in, fresh, StandardCopyOption.REPLACE_EXISTING);
      Files.move(fresh, library, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(fresh);
    }
  }
}
