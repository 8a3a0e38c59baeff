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
 * The {@code quorate} command in a JVM of its own, with the class path of this one. What it prints
 * goes to files, for assertions and for the message of a failure. None outlives this JVM.
 *
 * <p>Files and not pipes: with a pipe the last words of a process can be lost between the reader
 * and the JVM's own clearing up after the process.
 */
final class ChildJvm implements AutoCloseable {
  /** The class of the {@code quorate} command. */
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

  /** Starts {@code quorate} with these arguments, in a folder that also gets what it prints. */
  static ChildJvm start(String name, Path folder, List<String> arguments) {
    return start(
        name, folder, ProductClasses.options(), ProductClasses.classPath(), MAIN, arguments);
  }

  /**
   * The same on another machine.
   *
   * @param options of the JVM
   */
  static ChildJvm startOn(
      Machine machine, String name, Path folder, List<String> options, List<String> arguments) {
    return start(machine, name, folder, options, ProductClasses.classPath(), MAIN, arguments);
  }

  /**
   * What a process finds around it.
   *
   * @param language {@code LC_ALL}; null for that of the tests
   * @param err where standard error goes; null for a file of the process
   */
  record Machine(@Nullable String language, @Nullable Path err) {}

  /** Starts another program, or another release of {@code quorate}. */
  static ChildJvm start(
      String name, Path folder, String classPath, String main, List<String> arguments) {
    return start(name, folder, List.of(), classPath, main, arguments);
  }

  static ChildJvm start(
      String name,
      Path folder,
      List<String> options,
      String classPath,
      String main,
      List<String> arguments) {
    return start(new Machine(null, null), name, folder, options, classPath, main, arguments);
  }

  private static ChildJvm start(
      Machine machine,
      String name,
      Path folder,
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
    Path out = folder.resolve(name + "-" + number + ".out");
    Path err = machine.err == null ? folder.resolve(name + "-" + number + ".err") : machine.err;
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectOutput(out.toFile())
            .redirectError(err.toFile());
    builder.environment().remove("JAVA_TOOL_OPTIONS"); // the JVM would say so on the screen
    builder.environment().remove("JDK_JAVA_OPTIONS");
    if (machine.language != null) {
      builder.environment().put("LC_ALL", machine.language);
    }
    try {
      return new ChildJvm(name, builder.start(), out, err);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start a JVM for " + name, e);
    }
  }

  /** Waits for a line on standard output and returns it; fails if the process ends before. */
  String awaitLine(Predicate<String> wanted) {
    Await.until(
        () -> !isAlive() || out().lines().anyMatch(wanted),
        () -> name + " did not print what was waited for" + output());
    Optional<String> line = out().lines().filter(wanted).findFirst();
    return line.orElseThrow(() -> new AssertionError(name + " ended too early" + output()));
  }

  /** Waits for the end of the process; returns its exit code. */
  int awaitExit() {
    try {
      if (!process.waitFor(Await.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
        throw new AssertionError(name + " does not end" + output());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while waiting for " + name, e);
    }
    RUNNING.remove(process);
    return process.exitValue();
  }

  /** SIGTERM. */
  void terminate() {
    process.destroy();
  }

  /** SIGKILL; does not wait. */
  void kill() {
    process.destroyForcibly();
  }

  boolean isAlive() {
    return process.isAlive();
  }

  /** What it has printed on standard output. */
  String out() {
    return read(out);
  }

  /** What it has printed on standard error. */
  String err() {
    return read(err);
  }

  private static String read(Path file) {
    try {
      return Files.isRegularFile(file) ? Files.readString(file) : ""; // nothing ends a pipe
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** All that it has printed, for messages. */
  String output() {
    return "\n--- " + name + ", standard output\n" + out() + "--- standard error\n" + err();
  }

  /** Kills it if it still runs. */
  @Override
  public void close() {
    kill();
    int unused = awaitExit();
  }
}
