// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.exercise;

import io.quorate.sim.cluster.ExceptionFormatter;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

/** Runs a test on its own thread, to report a handler that never returns. */
final class Watchdog {
  private static final int POLLS = 20;

  private Watchdog() {}

  /** Java cannot stop a looping thread, so it keeps running until the process exits. */
  static Optional<Failure> run(Stage.Runner test, GradedBackend backend, long seed, Duration limit)
      throws InterruptedException {
    FutureTask<Optional<Failure>> task = new FutureTask<>(() -> test.run(backend, seed));
    Thread thread = Thread.ofPlatform().daemon().name("exercise").unstarted(task);
    Thread hook = new Thread(() -> failIfExiting(thread));
    Runtime.getRuntime().addShutdownHook(hook);
    thread.start();
    Optional<Failure> failure = await(task, thread, backend, limit);
    Runtime.getRuntime().removeShutdownHook(hook);
    return failure;
  }

  /** A lecturer's script would otherwise take a student's {@code System.exit(0)} for a pass. */
  private static void failIfExiting(Thread thread) {
    if (Arrays.stream(thread.getStackTrace())
        .anyMatch(frame -> frame.getClassName().equals("java.lang.Shutdown"))) {
      System.err.println(
          "quorate: remove the call of System.exit at " + locationInExercise(thread));
      Runtime.getRuntime().halt(1);
    }
  }

  private static Optional<Failure> await(
      FutureTask<Optional<Failure>> task, Thread thread, GradedBackend backend, Duration limit)
      throws InterruptedException {
    // Counting polls instead of time keeps a suspended process from looking like a loop.
    int stuckPolls = 0;
    while (true) {
      long steps = backend.steps();
      try {
        return task.get(limit.toNanos() / POLLS, TimeUnit.NANOSECONDS);
      } catch (ExecutionException e) {
        Throwable cause = Objects.requireNonNull(e.getCause());
        while (cause.getCause() != null) {
          cause = cause.getCause();
        }
        return Optional.of(
            new Failure(
                Property.violatedBy(cause),
                "a server failed: " + ExceptionFormatter.describe(cause),
                List.of()));
      } catch (TimeoutException e) {
        String location = locationInExercise(thread);
        stuckPolls = backend.steps() == steps && !location.isEmpty() ? stuckPolls + 1 : 0;
        if (stuckPolls == POLLS) {
          thread.interrupt();
          return Optional.of(
              new Failure(
                  Property.TERMINATION, "a handler does not return, at " + location, List.of()));
        }
      }
    }
  }

  private static String locationInExercise(Thread thread) {
    return Arrays.stream(thread.getStackTrace())
        .filter(frame -> Submission.LOADER_NAME.equals(frame.getClassLoaderName()))
        .limit(4)
        .map(frame -> frame.getFileName() + ":" + frame.getLineNumber())
        .collect(Collectors.joining(" < "));
  }
}
