// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import io.quorate.bench.WorkerJvm;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/** A replica that runs in a {@link WorkerJvm} with the same flags as the current process. */
public final class ProcessReplica extends ChildProcessReplica {
  private enum Request {
    STATUS,
    CLIENT_STATS,
    COMPILE_TIME,
    STALL_DISK,
    RESUME_DISK,
    WAIT,
    PROCEED
  }

  private static final int TIMEOUT_SECONDS = 30;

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

  private final WorkerJvm worker;
  private volatile boolean stalled;
  private volatile Status lastStatus = new Status(false, 0, 0);

  private ProcessReplica(String name, WorkerJvm worker, Path log) {
    super(name, worker.process(), log);
    this.worker = worker;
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
      WorkerJvm.JSON.writeValue(file.toFile(), setup);
      Path log = logs.resolve(setup.contender() + "-" + name + ".log").toAbsolutePath();
      List<String> inherited = new ArrayList<>(flags);
      inherited.removeIf(flag -> PARENT_ONLY_FLAGS.stream().anyMatch(flag::startsWith));
      inherited.add("-Dquorate.log=WARN");
      var worker =
          new WorkerJvm(inherited, ProcessReplica.class, List.of(file + "", node + ""), log);
      return new ProcessReplica(setup.contender() + " " + name, worker, log);
    } catch (IOException e) {
      throw new UncheckedIOException("failed to start replica " + name, e);
    }
  }

  /** Runs the child. The arguments are a file with its configuration, and the member's number. */
  public static void main(String[] arguments) {
    WorkerJvm.serve(() -> {
      var setup = WorkerJvm.JSON.readValue(new File(arguments[0]), ClusterUnderTestConfig.class);
      long pid = ProcessHandle.current().pid();
      System.err.println(
          "replica n%s of %s, process %s".formatted(arguments[1], setup.contender(), pid));
      Contender contender = ContenderRegistry.named(setup.contender(), setup.mode());
      Replica replica = contender.start(setup, Integer.parseInt(arguments[1]));
      return request -> handle(contender, replica, Request.valueOf(request));
    });
  }

  private static Object handle(Contender contender, Replica replica, Request request) {
    replica.check();
    return switch (request) {
      case STATUS -> replica.status();
      case CLIENT_STATS -> replica.clientStats();
      case COMPILE_TIME -> JvmUtils.compileMillis();
      case WAIT, PROCEED -> contender.setWaiting(request == Request.WAIT);
      case STALL_DISK, RESUME_DISK -> {
        replica.setDiskStalled(request == Request.STALL_DISK);
        yield true;
      }
    };
  }

  private <T> Optional<T> tryCall(Request request, Class<T> type, int secondsMax) {
    try {
      return Optional.of(
          worker.call(request.name(), type).orTimeout(secondsMax, TimeUnit.SECONDS).join());
    } catch (CompletionException e) {
      check();
      return Optional.empty();
    }
  }

  private <T> T call(Request request, Class<T> type) {
    return tryCall(request, type, TIMEOUT_SECONDS)
        .orElseThrow(() -> new RunFailedException(name + " is not responding. See " + log));
  }

  /** Waits until the replica is listening or the startup timeout expires. */
  void awaitStart() {
    var _ = tryCall(Request.STATUS, Status.class, TIMEOUT_SECONDS);
  }

  @Override
  public Status status() {
    check();
    if (process.isAlive() && !isPaused()) {
      lastStatus = tryCall(Request.STATUS, Status.class, STATUS_SECONDS_MAX).orElse(lastStatus);
    }
    return lastStatus;
  }

  @Override
  public byte[] clientStats() {
    return call(Request.CLIENT_STATS, byte[].class);
  }

  @Override
  public void check() {
    if (!process.isAlive()) {
      worker.ended().copy().completeOnTimeout(null, STATUS_SECONDS_MAX, TimeUnit.SECONDS).join();
    }
    super.check();
  }

  @Override
  public void setDiskStalled(boolean stall) {
    if (stall != stalled) {
      stalled = stall;
      var _ = call(stall ? Request.STALL_DISK : Request.RESUME_DISK, Boolean.class);
    }
  }

  @Override
  public long compileMillis() {
    return call(Request.COMPILE_TIME, Long.class);
  }

  void setWaiting(boolean waiting) {
    var _ = call(waiting ? Request.WAIT : Request.PROCEED, Boolean.class);
  }
}
