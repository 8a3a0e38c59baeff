// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.rocksdb;

import io.quorate.core.port.LogStore.StorageFault;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.rocksdb.RocksDB;

/**
 * Loads RocksDB's native library once per process.
 *
 * <p>By default RocksDB deletes its extracted copy only on a clean exit, so every killed process
 * would leak 17 MB. This class gives RocksDB's loader a new private directory, and deletes it as
 * soon as the library is loaded. The directory cannot be shared, because that loader overwrites its
 * file.
 */
final class NativeLibraryLoader {
  private static boolean loaded;

  private NativeLibraryLoader() {}

  /**
   * Loads the library if it is not loaded yet.
   *
   * @param log the log directory, whose parent is known to be writable
   */
  static synchronized void load(Path log) {
    if (loaded) {
      return;
    }
    String temporary = System.getProperty("java.io.tmpdir");
    try {
      loadVia(Path.of(temporary));
    } catch (IOException | UnsatisfiedLinkError | RuntimeException first) {
      // Hardened hosts do not allow temporary files to be written or executed.
      Path fallback = log.resolveSibling("native");
      try {
        loadVia(Files.createDirectories(fallback));
      } catch (IOException | UnsatisfiedLinkError | RuntimeException e) {
        e.addSuppressed(first);
        throw new StorageFault(
            ("cannot load RocksDB's native library from %s or %s (%s); allow this "
                    + "process to write and execute files in one of them, or set "
                    + "-Djava.io.tmpdir to such a directory")
                .formatted(temporary, fallback, e.getMessage()),
            e);
      }
    }
    RocksDB.loadLibrary(); // Finds the library loaded, and completes RocksDB's initialization.
    loaded = true;
  }

  private static void loadVia(Path parent) throws IOException {
    File directory = Files.createTempDirectory(parent, "quorate-rocksdb-").toFile();
    try {
      org.rocksdb.NativeLibraryLoader.getInstance().loadLibrary(directory.getPath());
    } finally {
      // Best effort, because Windows cannot delete a loaded library.
      for (File file : Objects.requireNonNullElse(directory.listFiles(), new File[0])) {
        file.delete();
      }
      directory.delete();
    }
  }
}
