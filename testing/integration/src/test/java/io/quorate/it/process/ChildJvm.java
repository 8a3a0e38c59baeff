// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import io.quorate.sim.contract.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs the {@code quorate} command in a child JVM with this JVM's class path. All children are
 * killed when this JVM exits.
 *
 * <p>Output is redirected to files for assertions and failure messages. With pipes, the last lines
 * could be lost when the JVM cleans up the exited process.
 */
final class ChildJvm implements AutoCloseable {
  /** The main class of the {@code quorate} command. */
  static final String MAIN = "io.quorate.cli.Main";

  private static final AtomicInteger STARTED = new AtomicInteger();
  private static final Set<Process> RUNNING = ConcurrentHashMap.newKeySet();

  static {
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(() -> RUNNING.forEach(Process::destroyForcibly), "kill-child-jvms"));
  }

  private final String name;
  private final Process process;
  private final Path out;
  private final Path err;

  private ChildJvm(String name, Process process, Path out, Path err) {
    this.name = name;
    this.process = process;
    this.out = out;
    this.err = err;
    RUNNING.add(process);
  }

  /**
   * Starts {@code quorate} in the given working directory, which also receives the output files.
   */
  static ChildJvm start(String name, Path directory, List<String> arguments) {
    return start(
        name, directory, ChildClassPath.options(), ChildClassPath.classPath(), MAIN, arguments);
  }

  /**
   * Starts {@code quorate} in a custom environment.
   *
   * @param options additional JVM options
   */
  static ChildJvm startOn(
      ProcessEnvironment environment,
      String name,
      Path directory,
      List<String> options,
      List<String> arguments) {
    return start(
        environment, name, directory, options, ChildClassPath.classPath(), MAIN, arguments);
  }

  /**
   * The environment of a child process.
   *
   * @param locale the value of {@code LC_ALL}, or null to inherit it
   * @param err the target of standard error, or null for a new file
   */
  record ProcessEnvironment(@Nullable String locale, @Nullable Path err) {}

  /** Starts another program, or another release of {@code quorate}. */
  static ChildJvm start(
      String name, Path directory, String classPath, String main, List<String> arguments) {
    return start(name, directory, List.of(), classPath, main, arguments);
  }

  static ChildJvm start(
      String name,
      Path directory,
      List<String> options,
      String classPath,
      String main,
      List<String> arguments) {
    return start(
        new ProcessEnvironment(null, null), name, directory, options, classPath, main, arguments);
  }

  private static ChildJvm start(
      ProcessEnvironment environment,
      String name,
      Path directory,
      List<String> options,
      String classPath,
      String main,
      List<String> arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-Xmx192m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    command.addAll(List.of("-Xlog:disable", "-Xlog:all=error:stderr"));
    command.add("--enable-native-access=ALL-UNNAMED");
    if (Runtime.version().feature() >= 24) {
      command.add("--sun-misc-unsafe-memory-access=allow");
    }
    command.addAll(options);
    command.addAll(List.of("-cp", classPath, main));
    command.addAll(arguments);
    int number = STARTED.incrementAndGet();
    Path out = directory.resolve(name + "-" + number + ".out");
    Path err =
        environment.err == null ? directory.resolve(name + "-" + number + ".err") : environment.err;
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectOutput(out.toFile())
            .redirectError(err.toFile());
    builder.environment().remove("JAVA_TOOL_OPTIONS"); // Suppress the JVM's "Picked up" message.
    builder.environment().remove("JDK_JAVA_OPTIONS");
    if (environment.locale != null) {
      builder.environment().put("LC_ALL", environment.locale);
    }
    try {
      return new ChildJvm(name, builder.start(), out, err);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start a JVM for " + name, e);
    }
  }

  /**
   * Returns the first matching line of standard output, waiting if necessary. Fails if the process
   * exits first.
   */
  String awaitLine(Predicate<String> wanted) {
    Await.until(
        () -> !isAlive() || out().lines().anyMatch(wanted),
        () -> name + " did not print the expected line" + output());
    Optional<String> line = out().lines().filter(wanted).findFirst();
    return line.orElseThrow(() -> new AssertionError(name + " exited unexpectedly" + output()));
  }

  /** Waits for the process to exit, and returns its exit status. */
  int awaitExit() {
    try {
      if (!process.waitFor(Await.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
        throw new AssertionError(name + " did not exit in time" + output());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while waiting for " + name, e);
    }
    RUNNING.remove(process);
    return process.exitValue();
  }

  /** Sends SIGTERM without waiting for the process to exit. */
  void terminate() {
    process.destroy();
  }

  /** Sends SIGKILL without waiting for the process to exit. */
  void kill() {
    process.destroyForcibly();
  }

  boolean isAlive() {
    return process.isAlive();
  }

  /** Returns the standard output so far. */
  String out() {
    return read(out);
  }

  /** Returns the standard error output so far. */
  String err() {
    return read(err);
  }

  private static String read(Path file) {
    try {
      // Read only regular files, because reading from a pipe would block.
      return Files.isRegularFile(file) ? Files.readString(file) : "";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns both output streams, for failure messages. */
  String output() {
    return "\n--- " + name + ", standard output\n" + out() + "--- standard error\n" + err();
  }

  /** Kills the process if it is still running. */
  @Override
  public void close() {
    kill();
    int unused = awaitExit();
  }
}
