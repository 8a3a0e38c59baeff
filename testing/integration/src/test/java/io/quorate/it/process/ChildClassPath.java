// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import io.quorate.sim.local.TestProcess;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Provides the class path and a class data sharing archive for child JVMs. The tests start dozens
 * of JVMs, and the archive halves their startup time.
 */
public final class ChildClassPath {
  /** The arguments of a short command that loads nearly all classes. */
  public static final String TRAINING_RUN =
      "compare --replicas 1 --fault none --warmup 0s --duration 100ms --clients 4";

  private static final @Nullable Path ARCHIVE = createArchive();

  private ChildClassPath() {}

  /**
   * Returns the JVM options that enable the archive, if there is one. The JVM's notices about the
   * archive are disabled, because it writes them to standard error before {@code main} runs.
   */
  public static List<String> options() {
    return ARCHIVE == null
        ? List.of()
        : List.of("-XX:SharedArchiveFile=" + ARCHIVE, "-Xlog:cds*=off,aot*=off:stderr");
  }

  /**
   * Returns the class path without this module's classes. Paths are absolute, because the child has
   * a different working directory.
   */
  public static String classPath() {
    Path own = Path.of("").toAbsolutePath();
    List<String> parts = new ArrayList<>();
    for (String each : System.getProperty("java.class.path").split(File.pathSeparator)) {
      Path part = Path.of(each).toAbsolutePath();
      if (!(part.startsWith(own) && Files.isDirectory(part))) {
        parts.add(part.toString());
      }
    }
    return String.join(File.pathSeparator, parts);
  }

  /**
   * Creates the archive. Returns null if the class path contains directories, as in an IDE, because
   * only jars can be archived.
   */
  private static @Nullable Path createArchive() {
    for (String part : classPath().split(File.pathSeparator)) {
      if (Files.isDirectory(Path.of(part))) {
        return null;
      }
    }
    try {
      Path directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "classes-");
      Path archive = directory.resolve("quorate.jsa");
      try (TestProcess trial =
          QuorateJvm.release(classPath(), directory)
              .jvmOptions("-XX:ArchiveClassesAtExit=" + archive)
              .arguments(TRAINING_RUN.split(" "))
              .start()) {
        return trial.awaitExit() == 0 && Files.exists(archive) ? archive : null;
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot create the class archive for child JVMs", e);
    }
  }
}
