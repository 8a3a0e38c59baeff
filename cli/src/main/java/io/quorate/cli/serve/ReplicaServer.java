// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.serve;

import io.quorate.api.Role;
import io.quorate.bench.UserMachines;
import io.quorate.cli.support.ArgumentUtils;
import io.quorate.cli.support.CommandException;
import io.quorate.cli.support.ErrorHandler;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.core.protocol.StopReason;
import io.quorate.core.runtime.ProcessResources;
import io.quorate.grpc.EventLoops;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import io.quorate.node.plugin.StartException;
import java.io.PrintWriter;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs one replica until the process is shut down, or the replica halts or is removed. */
final class ReplicaServer {
  private static final long STARTUP_POLL_MILLIS = 10;
  private static final long WATCH_MILLIS = 50;
  private static final long LOG_LEVEL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final QuorateConfig config;
  private final PrintWriter out;
  private final PrintWriter err;
  private final CountDownLatch stopping = new CountDownLatch(1);
  private volatile @Nullable Started started;

  private record Started(QuorateNode replica, UserMachines.Instance machine) {
    void close() {
      try (machine) {
        replica.close();
      }
    }
  }

  /** Whether the command returns its own exit status, which the shutdown hook must keep. */
  private volatile boolean ended;

  ReplicaServer(QuorateConfig config, PrintWriter out, PrintWriter err) {
    this.config = config;
    this.out = out;
    this.err = err;
  }

  int run(
      Supplier<UserMachines> machines, LogLevelReloader log, @Nullable MonitoringServer monitoring)
      throws InterruptedException {
    Thread hook = new Thread(this::shutDown, "quorate-stop");
    Runtime.getRuntime().addShutdownHook(hook);
    Started running;
    try {
      running = start(machines.get());
      started = running;
    } catch (StartException e) {
      // A service manager restarts the replica after status 1, but not after status 2.
      throw e.isRetryable() ? CommandException.failed(String.valueOf(e.getMessage())) : e;
    } finally {
      ended = started == null;
    }
    QuorateNode replica = running.replica();
    if (monitoring != null) {
      monitoring.attach(replica, () -> stopping.getCount() == 0);
    }
    String fault = monitor(replica, log);
    if (replica.belonging() == QuorateNode.Belonging.REMOVED) {
      out.println(ReplicaMessages.removedLine(replica));
      ended = true;
      running.close();
      return 0;
    }
    if (fault != null) {
      ended = true;
      throw CommandException.failed(config.node() + " halted: " + fault);
    }
    hook.join();
    return 0;
  }

  private Started start(UserMachines machines) {
    UserMachines.Instance machine = ArgumentUtils.parse("", () -> machines.create(config));
    try {
      QuorateNode replica = QuorateNode.start(config, machine.machine());
      machine.deleteWith(replica);
      return new Started(replica, machine);
    } catch (RuntimeException e) {
      machine.close();
      throw e;
    }
  }

  /**
   * Monitors the replica and prints a line when it is ready. Returns the reason if it halts or is
   * removed, or null on shutdown.
   */
  private @Nullable String monitor(QuorateNode replica, LogLevelReloader log)
      throws InterruptedException {
    long startNanos = System.nanoTime();
    long logLevelRead = startNanos;
    boolean ready = false;
    boolean warned = false;
    do {
      if (System.nanoTime() - logLevelRead >= LOG_LEVEL_NANOS) {
        logLevelRead = System.nanoTime();
        log.reloadIfChanged();
      }
      // Keep polling after startup, so that the readiness check detects a lost leader.
      boolean caughtUp = replica.isReady();
      ReplicaReport report = replica.status();
      ReplicaStatus status = report.protocol();
      // An empty directory has nothing that an operator could inspect or readmit.
      boolean isEmptyAndExcluded =
          report.stopReason().equals(Optional.of(StopReason.DATA_LOST))
              && !report.identity().isKnown();
      if (status.role() == Role.HALTED
          || isEmptyAndExcluded
          || replica.belonging() == QuorateNode.Belonging.REMOVED) {
        return status.roleReason() + ReplicaMessages.stopReasonSuffix(report);
      }
      if (!ready && caughtUp && report.isServed()) {
        ready = true;
        out.println(ReplicaMessages.readyLine(replica, report));
      } else if (!ready
          && !warned
          && System.nanoTime() - startNanos > ReplicaMessages.SLOW_START_NANOS) {
        warned = true;
        err.println(ReplicaMessages.notReadyMessage(report, replica));
      }
    } while (!stopping.await(ready ? WATCH_MILLIS : STARTUP_POLL_MILLIS, TimeUnit.MILLISECONDS));
    return null;
  }

  /**
   * The shutdown hook. Drains the replica, then exits with status 0 instead of the signal's status.
   */
  private void shutDown() {
    Started replica = started;
    stopping.countDown();
    try {
      if (replica != null) { // If the replica is still starting, exit without draining it.
        replica.close();
      }
    } catch (RuntimeException e) {
      err.println("quorate: " + config.node() + ": " + ErrorHandler.describe(e));
      NonBlockingOutputStream.drain();
      Runtime.getRuntime().halt(1);
    }
    if (!ended) {
      out.println(config.node() + " has stopped");
      NonBlockingOutputStream.drain();
      Runtime.getRuntime().halt(0);
    }
    if (replica != null) {
      EventLoops.of(ProcessResources.SHARED).shutDown();
    }
    NonBlockingOutputStream.drain();
  }
}
