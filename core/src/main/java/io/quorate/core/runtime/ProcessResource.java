// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime;

import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/** A kind of object of which each {@link ProcessResources} has one, created on first use. */
public final class ProcessResource<T> {
  final Function<ProcessResources, T> factory;
  final Consumer<? super T> closer;

  /** Defines a resource that needs no closing. */
  public ProcessResource(Function<ProcessResources, T> factory) {
    this(factory, _ -> {});
  }

  /** Defines a resource whose threads exit after {@code closer} was called. */
  public ProcessResource(Function<ProcessResources, T> factory, Consumer<? super T> closer) {
    this.factory = factory;
    this.closer = closer;
  }

  /** Defines a {@link WorkerPool}. */
  public static ProcessResource<WorkerPool> workers(String name, int threads, Duration stuckAfter) {
    return new ProcessResource<>(
        owner -> new WorkerPool(owner, name, threads, stuckAfter), WorkerPool::releaseThreads);
  }

  /** Defines a {@linkplain ThreadPools#cached pool that starts every task immediately}. */
  public static ProcessResource<ExecutorService> cached(String name) {
    // A shutdown would reject the last tasks of a replica that hung while it was closed.
    return new ProcessResource<>(
        owner -> ThreadPools.cached(owner, name),
        pool -> ((ThreadPoolExecutor) pool).setKeepAliveTime(0, TimeUnit.SECONDS));
  }

  /** Defines a {@linkplain ThreadPools#timer timer}. */
  public static ProcessResource<ScheduledExecutorService> timer(String name) {
    return new ProcessResource<>(
        owner -> ThreadPools.timer(owner, name), ExecutorService::shutdownNow);
  }
}
