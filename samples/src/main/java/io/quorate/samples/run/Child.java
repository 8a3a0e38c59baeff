// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.run;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A child JVM that exits when its parent does. The parent reads its standard output. Its standard
 * error goes to a log file.
 */
public final class Child {
  private static final int LAST_LINES = 10;

  private final String name;
  private final Path log;
  private final Process process;
  private final BufferedReader lines;
  private final PrintStream input;

  private Child(String name, Path log, Process process) {
    this.name = name;
    this.log = log;
    this.process = process;
    this.lines = process.inputReader(StandardCharsets.UTF_8);
    this.input = new PrintStream(process.getOutputStream(), true, StandardCharsets.UTF_8);
  }

  static Child start(
      String name, Path log, Class<?> main, List<String> properties, List<String> arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    // Keep the JVM small and quick to start, because several share this machine.
    command.addAll(List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    command.add("--enable-native-access=ALL-UNNAMED");
    command.add("--sun-misc-unsafe-memory-access=allow");
    command.add("-Dquorate.log=INFO");
    command.addAll(properties);
    command.add(Child.class.getName());
    command.add(Long.toString(ProcessHandle.current().pid()));
    command.add(main.getName());
    command.addAll(arguments);
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()));
    builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    try {
      return new Child(name, log, builder.start());
    } catch (IOException e) {
      throw new UncheckedIOException("failed to start " + name, e);
    }
  }

  /** The child's entry point. Takes the parent's process ID, the main class and its arguments. */
  public static void main(String[] arguments) throws ReflectiveOperationException {
    ProcessHandle parent = ProcessHandle.of(Long.parseLong(arguments[0])).orElseThrow();
    var _ = parent.onExit().thenRun(() -> Runtime.getRuntime().halt(1));
    Class.forName(arguments[1])
        .getMethod("main", String[].class)
        .invoke(null, (Object) Arrays.copyOfRange(arguments, 2, arguments.length));
  }

  /** Returns the display name. */
  public String name() {
    return name;
  }

  /** Waits for the next line of standard output and returns it. */
  public String line() {
    try {
      String line = lines.readLine();
      if (line != null) {
        return line;
      }
    } catch (IOException e) {
      // The process was killed.
    }
    throw new IllegalStateException(name + " exited unexpectedly. Last log lines: " + logTail());
  }

  private String logTail() {
    try {
      List<String> logLines = Files.readAllLines(log);
      return String.join(
          "\n", logLines.subList(Math.max(0, logLines.size() - LAST_LINES), logLines.size()));
    } catch (IOException e) {
      return "nothing";
    }
  }

  /** Writes a line to the process's standard input. */
  public void send(String line) {
    input.println(line);
  }

  /** Returns the process ID. */
  public long pid() {
    return process.pid();
  }

  /** Returns true if the process has not exited. */
  public boolean isAlive() {
    return process.isAlive();
  }

  /** Kills the process with SIGKILL and waits for it to exit. */
  public void kill() {
    var _ = process.destroyForcibly();
    process.onExit().join();
  }

  /**
   * Suspends the process with SIGSTOP. The process cannot handle this signal, so it may be
   * suspended at any point.
   */
  public void pause() {
    signal("-STOP");
  }

  /** Resumes the process with SIGCONT. */
  public void resume() {
    signal("-CONT");
  }

  private void signal(String signal) {
    try {
      Process kill = new ProcessBuilder("kill", signal, Long.toString(process.pid())).start();
      if (kill.onExit().join().exitValue() != 0) {
        throw new IllegalStateException("kill " + signal + " " + process.pid() + " failed");
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot run the 'kill' command", e);
    }
  }
}
