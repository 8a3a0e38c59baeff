// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.serve;

import io.quorate.bench.UserMachines;
import io.quorate.cli.support.ArgumentUtils;
import io.quorate.cli.support.CommandException;
import io.quorate.coordination.CoordinationStateMachine;
import io.quorate.samples.kv.KvStateMachine;
import picocli.CommandLine.Option;

/** Options that select the state machine of a command. */
public final class MachineOptions {
  private static final String BUILT_IN = KvStateMachine.class.getName();

  @Option(
      names = "--machine",
      paramLabel = "<class>",
      description =
          "The state machine class to run instead of the key-value store, or 'coordination' for"
              + " locks, elections, counters and maps. Its constructor may take a Path: the"
              + " directory <data-dir>/<group>+state/<node> in 'serve', and otherwise a temporary"
              + " one. It must start empty, even if the directory has files. It is closed at the"
              + " end if it is AutoCloseable.")
  private String machine = BUILT_IN;

  @Option(
      names = "--jars",
      paramLabel = "<path>",
      description = "Class path of the state machine: jars, or directories that contain jars.")
  private String jars = "";

  String machine() {
    return machine;
  }

  String jars() {
    return jars;
  }

  boolean isBuiltIn() {
    return machine.equals(BUILT_IN);
  }

  /** Loads the selected class. */
  public UserMachines load() {
    if (isBuiltIn() && !jars.isEmpty()) {
      throw CommandException.usageError(
          "--jars requires --machine with your state machine's class");
    }
    return load(machine, jars);
  }

  /**
   * Loads a state machine by its fully qualified class name, or by the name {@code coordination}.
   */
  static UserMachines load(String name, String jars) {
    String type = name.equals("coordination") ? CoordinationStateMachine.class.getName() : name;
    return ArgumentUtils.parse("", () -> UserMachines.load(type, jars));
  }
}
