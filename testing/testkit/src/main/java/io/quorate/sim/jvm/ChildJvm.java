// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.jvm;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Builds the command line of a JVM that uses the current JDK. */
public final class ChildJvm {
  private ChildJvm() {}

  /** Returns a JVM with the class path of this one. */
  public static ProcessBuilder of(List<String> flags, Class<?> main, List<String> arguments) {
    ProcessBuilder builder = new ProcessBuilder(command(flags, main.getName(), arguments));
    // The class path is too long to read in a list of processes.
    builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    return builder;
  }

  /** Returns a command line whose class path is among the flags. */
  public static List<String> command(List<String> flags, String main, List<String> arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    // Suppress the warnings about native code and Unsafe, which gRPC and RocksDB use.
    command.add("--enable-native-access=ALL-UNNAMED");
    command.add("--sun-misc-unsafe-memory-access=allow");
    command.addAll(flags);
    command.add(main);
    command.addAll(arguments);
    return command;
  }
}
