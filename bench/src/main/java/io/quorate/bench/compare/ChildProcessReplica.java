// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A replica that is a child process, which signals can pause. */
public abstract class ChildProcessReplica implements Replica {
  private static final int LAST_LINES = 8;

  final String name;
  final Process process;
  final Path log;

  /**
   * A future that completes when the process exits. It is created in advance, because creating it
   * after the leader is killed would compete with the leader election for CPU time.
   */
  private final CompletableFuture<Void> exited;

  private volatile boolean exitExpected;
  private volatile boolean paused;
  private volatile long cpuNanos;

  protected ChildProcessReplica(String name, Process process, Path log) {
    this.name = name;
    this.process = process;
    this.log = log;
    this.exited = process.onExit().thenAccept(gone -> {});
  }

  /** Fails with the last lines of the log if the process has exited unexpectedly. */
  @Override
  public void check() {
    if (process.isAlive() || exitExpected) {
      return;
    }
    String lines;
    try {
      List<String> all = Files.readAllLines(log);
      lines = String.join("\n", all.subList(Math.max(0, all.size() - LAST_LINES), all.size()));
    } catch (IOException e) {
      lines = "cannot read the replica's output: " + e;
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

  /** Pauses the process with SIGSTOP. Its connections remain open. */
  @Override
  public final void pause() {
    paused = true;
    signal("-STOP");
  }

  /** Resumes the process with SIGCONT. */
  @Override
  public final void resume() {
    if (paused) {
      signal("-CONT");
      paused = false;
    }
  }

  final boolean isPaused() {
    return paused;
  }

  /** Returns the CPU time of the process, or the last value that was read before it exited. */
  @Override
  public final long cpuNanos() {
    if (process.isAlive()) {
      process.info().totalCpuDuration().ifPresent(used -> cpuNanos = used.toNanos());
    }
    return cpuNanos;
  }

  @Override
  public final long processId() {
    return process.pid();
  }

  /** Sends a signal that {@link Process} has no method for. */
  private void signal(String signal) {
    try {
      int status =
          new ProcessBuilder("kill", signal, Long.toString(process.pid())).start().waitFor();
      if (status != 0) {
        throw new IllegalStateException(
            "kill " + signal + " of " + process.pid() + " failed: " + status);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot run the 'kill' command", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while signalling " + process.pid(), e);
    }
  }
}
