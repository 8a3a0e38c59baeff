// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench;

import io.quorate.disk.files.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Manages the temporary data directories of a benchmark run, including those of forked JVMs. */
public final class TempDirectories {
  private static final String PROPERTY = "quorate.bench.run";
  private static final int DELETE_ATTEMPTS = 50;

  /**
   * The directory name prefix. It is the same in all JVMs of a run, so that the parent can clean up
   * after a crashed fork.
   */
  private static final String PREFIX =
      System.getProperty(PROPERTY, "quorate-bench-" + UUID.randomUUID() + "-");

  private TempDirectories() {}

  public static Path parent() {
    return Path.of(System.getProperty("java.io.tmpdir"));
  }

  public static Path create() throws IOException {
    return Files.createTempDirectory(parent(), PREFIX);
  }

  /** Returns the JVM option that passes this run's directory prefix to a forked JVM. */
  public static String forkOption() {
    return "-D" + PROPERTY + "=" + PREFIX;
  }

  /** Deletes all remaining directories of this run. */
  public static void deleteAll() {
    try (DirectoryStream<Path> left = Files.newDirectoryStream(parent(), PREFIX + "*")) {
      left.forEach(TempDirectories::delete);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot list " + parent(), e);
    }
  }

  /**
   * Deletes a directory tree. Retries, because an aborted replica may still be finishing a write.
   */
  public static void delete(Path directory) {
    for (int attempt = 1; Files.exists(directory); attempt++) {
      try {
        DurableFiles.delete(directory);
      } catch (IOException e) {
        if (attempt == DELETE_ATTEMPTS) {
          throw new UncheckedIOException("cannot delete " + directory, e);
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
      }
    }
  }
}
