// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import java.io.IOException;
import java.io.UncheckedIOException;

/** A replica that is a child process, which signals can pause. */
public abstract class ChildProcessReplica implements Replica {
  protected final Process process;
  private volatile boolean paused;
  private volatile long cpuNanos;

  protected ChildProcessReplica(Process process) {
    this.process = process;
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
