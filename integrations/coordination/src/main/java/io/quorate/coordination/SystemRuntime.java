// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.quorate.api.watch.Event;
import io.quorate.api.watch.Watch;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Uses platform threads, so that an application that occupies all carriers cannot delay renewals.
 * They exit when they are idle, because a lease may be closed after its {@link Coordination}.
 */
final class SystemRuntime implements ClientRuntime {
  private static final long FIRST_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** Replaces {@code completeOnTimeout}, whose one thread the application can block. */
  private static final ScheduledThreadPoolExecutor TIMEOUTS =
      newLoop(Thread.ofPlatform().daemon().name("quorate-coordination-timeout").factory());

  private final ScheduledThreadPoolExecutor loop;
  private final Executor workers;

  SystemRuntime() {
    ThreadFactory threads = Thread.ofPlatform().daemon().name("quorate-coordination-", 1).factory();
    workers =
        new ThreadPoolExecutor(
            0, Integer.MAX_VALUE, 1, TimeUnit.SECONDS, new SynchronousQueue<>(), threads);
    loop = newLoop(threads);
  }

  private static ScheduledThreadPoolExecutor newLoop(ThreadFactory threads) {
    var loop = new ScheduledThreadPoolExecutor(1, threads);
    loop.setMaximumPoolSize(1); // Otherwise, a thread that times out can get two successors.
    loop.setKeepAliveTime(1, TimeUnit.SECONDS);
    loop.allowCoreThreadTimeOut(true);
    loop.setRemoveOnCancelPolicy(true);
    return loop;
  }

  @Override
  public long nanos() {
    return System.nanoTime();
  }

  @Override
  public Runnable schedule(long delayNanos, Runnable task) {
    Future<?> timer =
        loop.schedule(() -> GroupClient.runLogged("a lease task", task), delayNanos, NANOSECONDS);
    return () -> timer.cancel(false);
  }

  @Override
  public void whenDone(CompletableFuture<?> call, Runnable task) {
    ClientRuntime.super.whenDone(call, task);
    poll(call, FIRST_POLL_NANOS);
  }

  /** The application may block the log's callback executor, but {@code get} does not need it. */
  private void poll(CompletableFuture<?> call, long delayNanos) {
    var _ =
        schedule(
            delayNanos,
            () -> {
              try {
                call.get(0, NANOSECONDS);
              } catch (TimeoutException | InterruptedException e) {
                poll(call, delayNanos * 3 / 2);
              } catch (ExecutionException | CancellationException e) {
                // The task handles the failure.
              }
            });
  }

  @Override
  public CompletableFuture<Void> start(String what, Runnable task) {
    return CompletableFuture.runAsync(() -> GroupClient.runLogged(what, task), workers);
  }

  @Override
  public void follow(Watch watch, Consumer<Event> onEvent, Consumer<Throwable> onEnd) {
    workers.execute(() -> {
      try {
        while (true) {
          onEvent.accept(watch.next());
        }
      } catch (RuntimeException | InterruptedException | Error e) {
        onEnd.accept(e);
      }
    });
  }

  /** Limits the wait for cleanup work, which continues after the timeout. */
  static CompletableFuture<?> atMost(CompletableFuture<?> work, Duration timeout) {
    var ended = work.handle((result, failure) -> true);
    var timer = TIMEOUTS.schedule(() -> ended.complete(false), timeout.toNanos(), NANOSECONDS);
    return ended.thenRun(() -> timer.cancel(false));
  }
}
