// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.lock;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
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

  private final Process root;
  private final PrintWriter watchdog;
  private final Set<ProcessHandle> running = new LinkedHashSet<>();
  private final AtomicBoolean terminated = new AtomicBoolean();

  private ProcessTree(Process root, PrintWriter watchdog) {
    this.root = root;
    this.watchdog = watchdog;
    running.add(root.toHandle());
    watchdog.println(root.pid());
  }

  static ProcessTree start(ProcessBuilder command) throws IOException {
    Process shell = new ProcessBuilder("/bin/sh", "-c", WATCHDOG).start();
    PrintWriter watchdog = new PrintWriter(shell.getOutputStream(), true, UTF_8);
    try {
      return new ProcessTree(command.start(), watchdog);
    } catch (IOException e) {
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

  /**
   * Sends SIGTERM, and SIGKILL after the grace period. Of concurrent calls, the earliest deadline
   * wins.
   */
  void stop(Duration grace) {
    long startNanos = System.nanoTime();
    if (!terminated.getAndSet(true)) {
      scan().forEach(ProcessHandle::destroy);
    }
    while (!scan().isEmpty() && System.nanoTime() - startNanos < grace.toNanos()) {
      LockSupport.parkNanos(STOP_POLL_NANOS);
    }
    kill();
  }

  private synchronized void kill() {
    scan().forEach(ProcessHandle::destroyForcibly);
    running.clear();
    watchdog.println();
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
    watchdog.println(
        running.stream()
            .map(process -> Long.toString(process.pid()))
            .collect(Collectors.joining(" ")));
    return List.copyOf(running);
  }

  @Override
  public void close() {
    watchdog.close();
  }
}
