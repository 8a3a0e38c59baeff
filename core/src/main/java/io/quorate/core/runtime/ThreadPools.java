// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Creates pools of daemon platform threads. Idle threads exit, so a pool need not be shut down.
 *
 * <p>A replica avoids virtual threads because the whole JVM shares their carriers. A few virtual
 * threads that compute or block in native code would keep all others from running.
 */
public final class ThreadPools {
  private static final long KEEP_ALIVE_SECONDS = 2;

  private ThreadPools() {}

  /** Returns a pool that runs up to {@code threadsMax} tasks concurrently and queues the rest. */
  public static ExecutorService bounded(ProcessResources owner, String name, int threadsMax) {
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            threadsMax,
            threadsMax,
            KEEP_ALIVE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            factory(owner, name));
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  /** Returns a pool that starts every task immediately. The caller must limit their number. */
  public static ExecutorService cached(ProcessResources owner, String name) {
    return new ThreadPoolExecutor(
        0,
        Integer.MAX_VALUE,
        KEEP_ALIVE_SECONDS,
        TimeUnit.SECONDS,
        new SynchronousQueue<>(),
        factory(owner, name));
  }

  /** Returns a single-threaded scheduler for tasks that do not block. */
  public static ScheduledExecutorService timer(ProcessResources owner, String name) {
    ScheduledThreadPoolExecutor timer =
        new ScheduledThreadPoolExecutor(
            1, factory(owner, name), new ThreadPoolExecutor.DiscardPolicy());
    timer.setRemoveOnCancelPolicy(true);
    timer.setKeepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS);
    timer.allowCoreThreadTimeOut(true);
    return timer;
  }

  /**
   * Gives the current thread the name and context class loader of the work that it is about to do,
   * so that logs and thread dumps identify that work.
   */
  public static void setContext(String name, @Nullable ClassLoader loader) {
    Thread thread = Thread.currentThread();
    if (!name.equals(thread.getName())) { // Renaming a thread is a system call.
      thread.setName(name);
    }
    thread.setContextClassLoader(loader);
  }

  /** Like {@link #factory}, for threads that keep no state of the thread that creates them. */
  public static ThreadFactory sharedFactory(ProcessResources owner, String name) {
    return owner.own(task -> newSharedThread(name, task));
  }

  private static Thread newSharedThread(String name, Runnable task) {
    Thread thread =
        Thread.ofPlatform()
            .daemon()
            .name(name)
            .inheritInheritableThreadLocals(false)
            .unstarted(task);
    thread.setContextClassLoader(ThreadPools.class.getClassLoader());
    return thread;
  }

  /** Returns a factory of daemon threads that belong to the given owner. */
  public static ThreadFactory factory(ProcessResources owner, String name) {
    return owner.own(Thread.ofPlatform().daemon().name(name + "-", 0).factory());
  }
}
