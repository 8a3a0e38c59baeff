// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.lock;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** What Linux reports about a process, and {@link ProcessHandle} does not. */
record ProcessStat(boolean zombie, String group) {
  /** Returns empty if the process is gone, or the system has no {@code /proc}. */
  static Optional<ProcessStat> of(ProcessHandle process) {
    try {
      String line = Files.readString(Path.of("/proc/" + process.pid() + "/stat"), ISO_8859_1);
      // The fields after the name are the state, parent and group. The 18th counts the threads.
      String[] fields = line.substring(line.lastIndexOf(')') + 1).strip().split(" ", -1);
      return fields.length < 18
          ? Optional.empty()
          : Optional.of(
              new ProcessStat(fields[0].equals("Z") && Long.parseLong(fields[17]) <= 1, fields[2]));
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
