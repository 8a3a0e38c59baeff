// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import io.quorate.sim.local.TestProcess;
import java.nio.file.Path;

/** Builds the command lines that run {@code quorate} in a child JVM. */
final class QuorateJvm {
  /** The text that follows the name of a replica in its ready line. */
  static final String READY = " is ready: ";

  /** A heap limit that lets many replicas run at once. */
  static final String SMALL_HEAP = "-Xmx192m";

  private QuorateJvm() {}

  /** Returns the command of the current build. */
  static TestProcess.Builder current(Path directory) {
    return release(ChildClassPath.classPath(), directory)
        .jvmOptions(ChildClassPath.options().toArray(String[]::new));
  }

  /** Returns the command of the release with the given class path. */
  static TestProcess.Builder release(String classPath, Path directory) {
    return TestProcess.java(classPath, "io.quorate.cli.Main")
        .jvmOptions(SMALL_HEAP)
        .directory(directory);
  }

  /** Returns {@code quorate serve}, which runs in the directory of its configuration file. */
  static TestProcess.Builder serve(Path config, String node, String... more) {
    return current(config.toAbsolutePath().getParent())
        .arguments("serve", "--config", config.toString(), "--node", node)
        .arguments(more);
  }
}
