// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Starts Quorate's classes again, in a child process or from the user's shell. */
public final class Launcher {
  private Launcher() {}

  /** Returns the script that a user runs to get this class path. */
  public static String command() {
    return System.getProperty("quorate.command", "./quorate");
  }

  /** Returns a child JVM with this JVM's JDK, class path and working directory. */
  public static ProcessBuilder jvm(List<String> flags, Class<?> main, List<String> arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.add("--enable-native-access=ALL-UNNAMED");
    command.addAll(flags);
    command.add(main.getName());
    command.addAll(arguments);
    ProcessBuilder builder = new ProcessBuilder(command);
    // The class path is too long to read in a list of processes.
    builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    return builder;
  }
}
