// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.lock;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * A command and its descendants. They are listed periodically, because a process can no longer be
 * found once its parent has exited. A separate process group would cut the command off from the
 * terminal.
 */
final class ProcessTree implements AutoCloseable {
  private static final long SCAN_MILLIS = 200;
  private static final long STOP_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /**
   * Kills the processes on its last input line when the pipe closes, even if this JVM is killed.
   */
  private static final String WATCHDOG =
      "trap '' HUP INT QUIT TERM; pids=; while read -r line; do pids=$line; done;"
          + " [ -z \"$pids\" ] || kill -9 $pids";

  /** The exit statuses after SIGHUP, SIGINT and SIGTERM. */
  private static final Set<Integer> SIGNALLED = Set.of(129, 130, 143);

  private final Process root;

  /** An idle process that dies of a signal to the whole process group, such as that of Ctrl-C. */
  private final Process witness;

  private final Consumer<String> onSurvivors;
  private final AtomicBoolean reported = new AtomicBoolean();
  private final PrintWriter watchdog;
  private final Set<ProcessHandle> running = new LinkedHashSet<>();
  private final AtomicBoolean terminated = new AtomicBoolean();

  private ProcessTree(
      Process root, Process witness, PrintWriter watchdog, Consumer<String> onSurvivors) {
    this.root = root;
    this.witness = witness;
    this.onSurvivors = onSurvivors;
    this.watchdog = watchdog;
    running.add(root.toHandle());
    watchdog.println(root.pid());
  }

  /** Starts a command. The callback receives the ids of processes that outlive SIGKILL. */
  static ProcessTree start(ProcessBuilder command, Consumer<String> onSurvivors)
      throws IOException {
    Process witness = new ProcessBuilder("/bin/sh", "-c", "trap '' QUIT; read -r line").start();
    Process shell = new ProcessBuilder("/bin/sh", "-c", WATCHDOG).start();
    PrintWriter watchdog = new PrintWriter(shell.getOutputStream(), true, UTF_8);
    try {
      return new ProcessTree(command.start(), witness, watchdog, onSurvivors);
    } catch (IOException e) {
      witness.destroyForcibly();
      watchdog.close();
      throw e;
    }
  }

  /** Waits for the command itself, and returns its exit status. */
  int waitFor() throws InterruptedException {
    while (!root.waitFor(SCAN_MILLIS, TimeUnit.MILLISECONDS)) {
      scan();
    }
    return root.exitValue();
  }

  /** Like {@link #stop}, but does not disturb processes that are already handling a signal. */
  void finish(Duration grace) {
    if (!scan().isEmpty() && wasSignalled()) {
      awaitExit(grace);
    }
    stop(grace);
  }

  private boolean wasSignalled() {
    witness.onExit().completeOnTimeout(witness, SCAN_MILLIS, TimeUnit.MILLISECONDS).join();
    // A command such as timeout(1) leaves the process group, and misses its signals.
    Optional<String> own = ProcessStat.of(ProcessHandle.current()).map(ProcessStat::group);
    return !witness.isAlive()
        && SIGNALLED.contains(witness.exitValue())
        && ProcessStat.of(root.toHandle()).map(ProcessStat::group).or(() -> own).equals(own);
  }

  /**
   * Sends SIGTERM, and SIGKILL after the grace period. Of concurrent calls, the earliest deadline
   * wins. Returns only when all processes have exited, even those of another user.
   */
  void stop(Duration grace) {
    if (!terminated.getAndSet(true)) {
      scan().forEach(ProcessHandle::destroy);
    }
    awaitExit(grace);
    while (!kill()) {
      if (!reported.getAndSet(true)) {
        onSurvivors.accept(pids().isEmpty() ? Long.toString(root.pid()) : pids());
      }
    }
  }

  private boolean kill() {
    scan().forEach(ProcessHandle::destroyForcibly);
    return awaitExit(Duration.ofSeconds(1));
  }

  private boolean awaitExit(Duration timeout) {
    long startNanos = System.nanoTime();
    // A restricted /proc hides a command that has changed its user.
    while (!scan().isEmpty() || root.isAlive()) {
      if (System.nanoTime() - startNanos >= timeout.toNanos()) {
        return false;
      }
      Thread.interrupted(); // The shutdown hook asks for what is already in progress.
      LockSupport.parkNanos(
          reported.get() ? TimeUnit.MILLISECONDS.toNanos(SCAN_MILLIS) : STOP_POLL_NANOS);
    }
    return true;
  }

  /**
   * Returns the running processes. Parents come first, so that they cannot react to a child's exit.
   */
  private synchronized List<ProcessHandle> scan() {
    running.removeIf(process -> !process.isAlive());
    Set<ProcessHandle> found = new LinkedHashSet<>();
    for (ProcessHandle process : running) {
      if (found.add(process)) {
        process.descendants().forEach(found::add);
      }
    }
    running.addAll(found);
    // A container may have no init process that removes zombies.
    running.removeIf(process -> ProcessStat.of(process).filter(ProcessStat::zombie).isPresent());
    watchdog.println(pids());
    return List.copyOf(running);
  }

  private synchronized String pids() {
    return running.stream()
        .map(process -> Long.toString(process.pid()))
        .collect(Collectors.joining(" "));
  }

  @Override
  public void close() {
    witness.destroyForcibly();
    watchdog.close();
  }
}
