// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.FreePorts;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Runs bash commands in a working directory. Closing the shell kills any processes that are still
 * running.
 *
 * <p>Every address in a command or file is replaced by a free loopback port, so that no command
 * reaches a server that the test did not start.
 */
final class Shell implements AutoCloseable {
  private static final Duration EXIT_TIMEOUT = Duration.ofMinutes(15);
  private static final Pattern ADDRESS =
      Pattern.compile("(?:(\\d+\\.\\d+\\.\\d+\\.\\d+):|(--port |http=))(\\d+)");

  private final Path directory;
  private final Map<String, Integer> ports = new HashMap<>();
  private final List<Job> jobs = new ArrayList<>();

  Shell(Path directory) {
    this.directory = directory;
  }

  Path directory() {
    return directory;
  }

  /** Writes a file relative to the working directory. */
  void write(String name, String content) throws IOException {
    Path file = directory.resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, withFreePorts(content));
  }

  /** Runs a command to completion, asserts that it exits with status 0, and returns its output. */
  String run(String line) throws IOException {
    Job job = start(line);
    assertThat(job.awaitExit()).as("exit status of %s", job).isZero();
    return job.output();
  }

  /** Starts a command line. */
  Job start(String line) throws IOException {
    Path output = Files.createTempFile(directory, "output-", ".log");
    ProcessBuilder builder =
        new ProcessBuilder("bash", "-ec", withFreePorts(line))
            .directory(directory.toFile())
            .redirectInput(new File("/dev/null"))
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    Map<String, String> environment = builder.environment();
    environment.keySet().removeIf(name -> name.matches("AWS_.*|QUORATE_.*|CLASSPATH"));
    environment.put("JAVA_HOME", System.getProperty("java.home"));
    environment.put("QUORATE_BUILD", "off");
    // Disable the C2 compiler, because these JVMs are too short-lived to benefit from it. Ignore
    // JMH's lock, because several of them may run JMH concurrently.
    environment.put("QUORATE_OPTS", "-XX:TieredStopAtLevel=1 -Djmh.ignoreLock=true");
    environment.put("AWS_EC2_METADATA_DISABLED", "true");
    environment.put("AWS_ACCESS_KEY_ID", "test");
    environment.put("AWS_SECRET_ACCESS_KEY", "test");
    environment.put("AWS_ENDPOINT_URL", withFreePorts("http://127.0.0.1:9000"));
    Job job = new Job(line, builder.start(), output);
    jobs.add(job);
    return job;
  }

  private String withFreePorts(String text) {
    return ADDRESS
        .matcher(text)
        .replaceAll(match -> {
          String host = match.group(1) == null ? "127.0.0.1" : match.group(1);
          int port =
              ports.computeIfAbsent(host + ":" + match.group(3), address -> FreePorts.nextPort());
          return (match.group(1) == null ? match.group(2) : "127.0.0.1:") + port;
        });
  }

  @Override
  public void close() {
    for (Job job : jobs) {
      job.process.descendants().forEach(ProcessHandle::destroyForcibly);
      job.process.destroyForcibly().onExit().join();
    }
  }

  /** A running command whose standard output and standard error are redirected to the same file. */
  record Job(String line, Process process, Path outputFile) {
    String output() {
      try {
        return new String(Files.readAllBytes(outputFile), StandardCharsets.UTF_8);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    /** Waits until the output contains the text; fails if the process exits first. */
    void awaitOutput(String text) {
      Await.until(
          () -> !process.isAlive() || output().contains(text),
          () -> "timed out waiting for \"" + text + "\" from " + this);
      assertThat(output()).as("output of %s", line).contains(text);
    }

    /** Returns the exit status. */
    int awaitExit() {
      Await.until(EXIT_TIMEOUT, () -> !process.isAlive(), () -> "timed out waiting for " + this);
      return process.exitValue();
    }

    /** Sends SIGTERM and returns the exit status. */
    int terminate() {
      process.destroy();
      return awaitExit();
    }

    @Override
    public String toString() {
      return line + "\n" + output();
    }
  }
}
