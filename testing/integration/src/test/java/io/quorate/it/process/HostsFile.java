// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import io.quorate.sim.local.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A hosts file that replaces DNS for child processes. Changes apply to running processes, because
 * the JDK rereads the file for each uncached lookup.
 */
final class HostsFile {
  private final Path directory;
  private final Path file;
  private final Map<String, String> lines = new TreeMap<>();

  HostsFile(Path directory) throws IOException {
    this.directory = directory;
    this.file = directory.resolve("hosts");
    put("localhost", "127.0.0.1");
  }

  /** Adds or replaces the address of a host name. */
  void put(String name, String address) throws IOException {
    lines.put(name, address + " " + name);
    Files.move(
        Files.write(directory.resolve("hosts.new"), lines.values()),
        file,
        StandardCopyOption.ATOMIC_MOVE);
  }

  /** Starts {@code quorate} in a process that resolves names only from this file. */
  TestProcess start(String name, List<String> arguments) {
    return QuorateJvm.current(directory)
        .jvmOptions("-Djdk.net.hosts.file=" + file)
        .arguments(arguments)
        .name(name)
        .start();
  }
}
