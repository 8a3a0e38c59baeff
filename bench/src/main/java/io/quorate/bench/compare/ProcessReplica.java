// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import io.quorate.sim.jvm.ChildJvm;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A replica that runs in a child process with the same JVM, flags and class path as the current
 * process. The child reads requests from standard input, logs to a file, and exits when its parent
 * exits.
 */
final class ProcessReplica extends ChildProcessReplica {
  private static final int TIMEOUT_SECONDS = 30;
  private static final int LAST_LINES = 8;

  /**
   * The timeout for a status request. If a paused or overloaded replica does not respond in time,
   * its last known status is used.
   */
  private static final int STATUS_SECONDS_MAX = 2;

  /**
   * JVM flags that are not passed to child processes, because the children would overwrite each
   * other's files or wait for a debugger.
   */
  private static final List<String> PARENT_ONLY_FLAGS =
      List.of(
          "-agent", "-javaagent", "-Xrunjdwp", "-XX:StartFlightRecording", "-Dquorate.terminal");

  private final String name;
  private final Path log;

  /**
   * A future that completes when the process exits. It is created in advance, because creating it
   * after the leader is killed would compete with the leader election for CPU time.
   */
  private final CompletableFuture<Void> exited;

  private final PrintStream requests;
  private final Thread reader;
  private final AtomicLong requestIds = new AtomicLong();
  private final Map<Long, CompletableFuture<String>> pending = new ConcurrentHashMap<>();
  private volatile boolean exitExpected;

  private volatile boolean stalled;
  private volatile Status lastStatus = new Status(false, 0, 0, new TreeMap<>());

  private ProcessReplica(String name, Path log, Process process) {
    super(process);
    this.name = name;
    this.log = log;

    this.exited = process.onExit().thenAccept(gone -> {});
    this.requests = new PrintStream(process.getOutputStream(), true, StandardCharsets.UTF_8);
    this.reader = Thread.ofPlatform().name("responses-" + name).daemon().start(this::readResponses);
  }

  /** Starts the process without waiting for it to be ready. */
  static ProcessReplica start(ClusterUnderTestConfig setup, int node, Path logs) {
    return start(setup, node, logs, ManagementFactory.getRuntimeMXBean().getInputArguments());
  }

  /** Starts the process with the given JVM flags. */
  static ProcessReplica start(
      ClusterUnderTestConfig setup, int node, Path logs, List<String> flags) {
    String name = "n" + node;
    try {
      Files.createDirectories(logs);
      Path file = Path.of(setup.directory(), name + ".json");
      ReplicaMain.JSON.writeValue(file.toFile(), setup);
      Path log = logs.resolve(setup.contender() + "-" + name + ".log").toAbsolutePath();
      List<String> inherited = new ArrayList<>(flags);
      inherited.removeIf(flag -> PARENT_ONLY_FLAGS.stream().anyMatch(flag::startsWith));
      inherited.add("-Dquorate.log=WARN");
      ProcessBuilder builder =
          ChildJvm.of(inherited, ReplicaMain.class, List.of(file.toString(), "" + node))
              .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
      return new ProcessReplica(setup.contender() + " " + name, log, builder.start());
    } catch (IOException e) {
      throw new UncheckedIOException("failed to start replica " + name, e);
    }
  }

  private void readResponses() {
    try (BufferedReader answers = process.errorReader(StandardCharsets.UTF_8)) {
      for (String line = answers.readLine(); line != null; line = answers.readLine()) {
        handleLine(line);
      }
    } catch (IOException e) {
      // The process has exited. Pending requests are failed below.
      exitExpected |= !process.isAlive();
    }
    for (CompletableFuture<String> answer : pending.values()) {
      answer.completeExceptionally(new IOException(name + " has exited"));
    }
  }

  private void handleLine(String line) throws IOException {
    // Other output, such as a JVM warning, is not a response to a request.
    if (!line.startsWith(ReplicaMain.RESPONSE_PREFIX)) {
      Files.write(log, List.of(line), StandardOpenOption.APPEND);
      return;
    }
    String[] parts = line.split(" ", 3);
    CompletableFuture<String> answer = pending.remove(Long.parseLong(parts[1]));
    if (answer != null) {
      answer.complete(parts[2]);
    }
  }

  private String request(String what, int secondsMax) {
    CompletableFuture<String> answer = new CompletableFuture<>();
    long number = requestIds.incrementAndGet();
    pending.put(number, answer);
    synchronized (requests) {
      requests.println(number + " " + what);
    }
    try {
      return answer.orTimeout(secondsMax, TimeUnit.SECONDS).join();
    } finally {
      pending.remove(number);
    }
  }

  /** Waits until the replica is listening or the startup timeout expires. */
  void awaitStart() {
    for (int waited = 0; waited < TIMEOUT_SECONDS; waited += STATUS_SECONDS_MAX) {
      try {
        var _ = request(ReplicaMain.STATUS, STATUS_SECONDS_MAX);
        return;
      } catch (CompletionException e) {
        check();
      }
    }
  }

  @Override
  public Status status() {
    check();
    if (process.isAlive() && !isPaused()) {
      try {
        lastStatus =
            ReplicaMain.JSON.readValue(
                request(ReplicaMain.STATUS, STATUS_SECONDS_MAX), Status.class);
      } catch (CompletionException e) {
        check();
      } catch (IOException e) {
        throw new UncheckedIOException(name + " sent a malformed status", e);
      }
    }
    return lastStatus;
  }

  @Override
  public byte[] clientStats() {
    try {
      return Base64.getDecoder().decode(request(ReplicaMain.CLIENT_STATS, TIMEOUT_SECONDS));
    } catch (CompletionException e) {
      check();
      throw new IllegalStateException(name + " did not report its state: " + e.getCause(), e);
    }
  }

  /**
   * Checks that the process has not exited unexpectedly.
   *
   * @throws RunFailedException if it has; the message includes its last lines of output
   */
  @Override
  public void check() {
    if (process.isAlive() || exitExpected) {
      return;
    }
    String lines;
    try {
      var _ = reader.join(Duration.ofSeconds(STATUS_SECONDS_MAX));
      List<String> all = Files.readAllLines(log);
      lines = String.join("\n", all.subList(Math.max(0, all.size() - LAST_LINES), all.size()));
    } catch (IOException e) {
      lines = "cannot read the replica's output: " + e;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      lines = "interrupted while reading the replica's output";
    }
    throw new RunFailedException(
        "%s exited unexpectedly with status %s. Last lines of %s:%n%s"
            .formatted(name, process.exitValue(), log, lines));
  }

  /** Kills the process with SIGKILL. */
  @Override
  public CompletableFuture<Void> abort() {
    exitExpected = true;
    cpuNanos();
    process.destroyForcibly();
    return exited;
  }

  @Override
  public void stallDisk() {
    stalled = true;
    var _ = request(ReplicaMain.STALL_DISK, TIMEOUT_SECONDS);
  }

  @Override
  public void resumeDisk() {
    if (stalled) {
      var _ = request(ReplicaMain.RESUME_DISK, TIMEOUT_SECONDS);
      stalled = false;
    }
  }

  @Override
  public long compileMillis() {
    try {
      return Long.parseLong(request(ReplicaMain.COMPILE_TIME, TIMEOUT_SECONDS));
    } catch (CompletionException e) {
      check();
      throw new RunFailedException(name + " is not responding. See " + log, e);
    }
  }

  void setWaiting(boolean waiting) {
    var _ = request(waiting ? ReplicaMain.WAIT : ReplicaMain.PROCEED, TIMEOUT_SECONDS);
  }
}
