// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.FreePorts;
import io.quorate.sim.jvm.ChildJvm;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * A child process of a test. It is killed with its descendants when it is closed, or when this JVM
 * exits. Every failed wait reports the output of the process.
 *
 * <p>Output is redirected to files. A full pipe would block the process, and killing the process
 * would discard the unread lines.
 */
public final class TestProcess implements AutoCloseable {
  private static final Set<TestProcess> OPEN = ConcurrentHashMap.newKeySet();

  /** Keeps the AWS SDK off the network. The keys are those of the tests' local Ceph gateway. */
  private static final Map<String, String> AWS_ENVIRONMENT =
      Map.of(
          "AWS_ACCESS_KEY_ID",
          "probe",
          "AWS_SECRET_ACCESS_KEY",
          "probesecret",
          "AWS_ENDPOINT_URL",
          "http://" + FreePorts.address());

  static {
    Runtime.getRuntime()
        .addShutdownHook(new Thread(() -> OPEN.forEach(TestProcess::close), "kill-test-processes"));
  }

  private final String name;
  private final Duration timeout;
  private final Path out;
  private final Path err;
  private final Process process;

  private TestProcess(Builder builder) throws IOException {
    name = builder.name;
    timeout = builder.timeout;
    out = createOutputFile();
    err = createOutputFile();
    builder.process.environment().put("AWS_EC2_METADATA_DISABLED", "true");
    process = builder.process.redirectOutput(out.toFile()).redirectError(err.toFile()).start();
  }

  /** Returns a builder for any program. */
  public static Builder command(String... command) {
    return new Builder(List.of(command));
  }

  /** Returns a builder for a program of the current JDK, such as {@code keytool}. */
  public static Builder jdkTool(String tool, String... arguments) {
    return command(Path.of(System.getProperty("java.home"), "bin", tool).toString())
        .arguments(arguments);
  }

  /** Returns a builder for a JVM with the class path of this JVM. */
  public static Builder java(Class<?> main, String... arguments) {
    return java(System.getProperty("java.class.path"), main.getName()).arguments(arguments);
  }

  /** Returns a builder for a JVM that is tuned to start quickly and to print no warnings. */
  public static Builder java(String classPath, String main) {
    return new Builder(ChildJvm.command(List.of("-cp", classPath), main, List.of()))
        .name(main)
        .jvmOptions("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1")
        .jvmOptions("-Xlog:disable", "-Xlog:all=error:stderr")
        .unset("JAVA_TOOL_OPTIONS|JDK_JAVA_OPTIONS");
  }

  /** Writes text to standard input, and then closes it. */
  public void input(String text) throws IOException {
    try (OutputStream in = process.getOutputStream()) {
      in.write(text.getBytes(StandardCharsets.UTF_8));
    }
  }

  /** Waits for a line of standard output that contains the text, and returns the first one. */
  public String awaitLine(String text) {
    Supplier<Optional<String>> first =
        () -> lines().stream().filter(line -> line.contains(text)).findFirst();
    awaitOutput('"' + text + '"', () -> first.get().isPresent());
    return first.get().orElseThrow();
  }

  /** Waits until standard output has at least {@code count} lines. */
  public void awaitLines(int count) {
    awaitOutput(count + " lines", () -> lines().size() >= count);
  }

  private void awaitOutput(String expected, BooleanSupplier printed) {
    Await.until(
        () -> !isAlive() || printed.getAsBoolean(),
        () -> "timed out waiting for " + expected + output());
    assertThat(printed.getAsBoolean())
        .withFailMessage(() -> "the process exited without printing " + expected + output())
        .isTrue();
  }

  /** Waits for the process to exit, and returns its exit status. */
  public int awaitExit() {
    Await.until(timeout, () -> !isAlive(), () -> "the process did not exit in time" + output());
    return process.exitValue();
  }

  /**
   * Waits for the process to exit, asserts that its status is 0, and returns its standard output.
   */
  public String awaitSuccess() {
    int status = awaitExit();
    assertThat(status).withFailMessage(() -> "exit status " + status + output()).isZero();
    return out();
  }

  /** Sends SIGTERM without waiting for the process to exit. */
  public TestProcess terminate() {
    process.destroy();
    return this;
  }

  /** Sends SIGKILL without waiting, so that a test can crash several processes at once. */
  public TestProcess kill() {
    process.destroyForcibly();
    return this;
  }

  /** Sends a signal such as {@code STOP} or {@code CONT}. */
  public void signal(String signal) {
    command("sh", "-c", "kill -" + signal + " " + pid()).run();
  }

  public boolean isAlive() {
    return process.isAlive();
  }

  public long pid() {
    return process.pid();
  }

  /** Returns the name of the process in failure messages, which defaults to its command line. */
  public String name() {
    return name;
  }

  /** Returns the standard output so far. */
  public String out() {
    return read(out);
  }

  /** Returns the lines of standard output so far, without an unfinished last line. */
  public List<String> lines() {
    String text = out();
    return text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
  }

  /** Returns the standard error output so far. */
  public String err() {
    return read(err);
  }

  /** Returns the name and both output streams, for failure messages. */
  public String output() {
    return "\n--- " + name + ", standard output\n" + out() + "--- standard error\n" + err();
  }

  /** Kills the process and its descendants, and waits for it to exit. Its output stays readable. */
  @Override
  public void close() {
    if (isAlive()) {
      List<ProcessHandle> descendants = process.descendants().toList();
      kill();
      descendants.forEach(ProcessHandle::destroyForcibly);
      process.onExit().join();
    }
    OPEN.remove(this);
  }

  private static Path createOutputFile() throws IOException {
    Path file = Files.createTempFile("quorate-test-", ".log");
    file.toFile().deleteOnExit();
    return file;
  }

  private static String read(Path file) {
    try {
      // Files.readString would reject a character that is only partly written.
      return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The command line and environment of a process. AWS variables are never inherited. */
  public static final class Builder {
    private final ProcessBuilder process;
    private String name;
    private Duration timeout = Await.TIMEOUT;

    private Builder(List<String> command) {
      process = new ProcessBuilder(new ArrayList<>(command));
      name = String.join(" ", command);
      unset("AWS_.*");
      process.environment().putAll(AWS_ENVIRONMENT);
    }

    public Builder name(String name) {
      this.name = name;
      return this;
    }

    /** Appends arguments to the command line. */
    public Builder arguments(String... arguments) {
      return arguments(List.of(arguments));
    }

    /** Appends arguments to the command line. */
    public Builder arguments(List<String> arguments) {
      process.command().addAll(arguments);
      return name(name + " " + String.join(" ", arguments));
    }

    /** Adds options to a JVM. They override the options that were added earlier. */
    public Builder jvmOptions(String... options) {
      process.command().addAll(process.command().indexOf("-cp"), List.of(options));
      return this;
    }

    /** Runs the command through another one, which receives it as its last arguments. */
    public Builder wrapper(String... command) {
      process.command().addAll(0, List.of(command));
      return this;
    }

    public Builder directory(Path directory) {
      process.directory(directory.toFile());
      return this;
    }

    /** Sets an environment variable. */
    public Builder set(String variable, String value) {
      process.environment().put(variable, value);
      return this;
    }

    /** Removes the environment variables whose names match a regular expression. */
    public Builder unset(String regex) {
      process.environment().keySet().removeIf(variable -> variable.matches(regex));
      return this;
    }

    /** Redirects standard error to standard output. */
    public Builder mergeOutput() {
      process.redirectErrorStream(true);
      return this;
    }

    /** Sets how long to wait for the process to exit. The default is {@link Await#TIMEOUT}. */
    public Builder timeout(Duration timeout) {
      this.timeout = timeout;
      return this;
    }

    /** Starts the process. The caller must close it. */
    public TestProcess start() {
      try {
        TestProcess started = new TestProcess(this);
        OPEN.add(started);
        return started;
      } catch (IOException e) {
        throw new UncheckedIOException("cannot start " + name, e);
      }
    }

    /** Runs the process, asserts that it exits with status 0, and returns its standard output. */
    public String run() {
      try (TestProcess started = start()) {
        return started.awaitSuccess();
      }
    }
  }
}
