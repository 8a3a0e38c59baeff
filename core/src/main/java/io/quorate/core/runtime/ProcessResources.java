// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Owns the pools, timers, connections and budgets that groups share. Thread-safe.
 *
 * <p>The plugin interfaces have no parameter for an owner, so code finds it through its thread: a
 * replica or client is created within {@link #call}, and the threads of an owner belong to it. An
 * object that application threads call must keep the owner that created it.
 */
public final class ProcessResources {
  /** The owner for all threads that have no other. It is never closed. */
  public static final ProcessResources SHARED =
      new ProcessResources(
          Runtime.getRuntime().availableProcessors(), Runtime.getRuntime().maxMemory());

  private static final ThreadLocal<@Nullable ProcessResources> CURRENT = new ThreadLocal<>();

  private final int processors;
  private final long heapBytes;
  private final Map<ProcessResource<?>, Object> created = new ConcurrentHashMap<>();
  private final List<Runnable> closers = new ArrayList<>(); // Guarded by itself.
  private final Set<Thread> threads =
      Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));
  private boolean closed; // Guarded by closers.

  /** Creates an owner that sizes its pools and budgets for the given share of the machine. */
  public ProcessResources(int processors, long heapBytes) {
    this.processors = processors;
    this.heapBytes = heapBytes;
  }

  /** Returns the owner for which the calling thread works. */
  public static ProcessResources current() {
    ProcessResources owner = CURRENT.get();
    return owner == null ? SHARED : owner;
  }

  public int processors() {
    return processors;
  }

  public long heapBytes() {
    return heapBytes;
  }

  /** Runs a task on the calling thread, with this as the current owner. */
  public <T> T call(Supplier<T> task) {
    ProcessResources previous = CURRENT.get();
    CURRENT.set(this);
    try {
      return task.get();
    } finally {
      CURRENT.set(previous);
    }
  }

  /** Like {@link #call}, without a result. */
  public void run(Runnable task) {
    var _ =
        call(() -> {
          task.run();
          return true;
        });
  }

  /** Returns this owner's object of a kind. */
  @SuppressWarnings("unchecked") // The map holds what each key's factory has returned.
  public <T> T get(ProcessResource<T> resource) {
    Object known = created.get(resource);
    if (known != null) {
      return (T) known;
    }
    // A factory may be slow, and may need other resources.
    synchronized (resource) {
      known = created.get(resource);
      return known == null ? create(resource) : (T) known;
    }
  }

  private <T> T create(ProcessResource<T> resource) {
    T value = call(resource.factory);
    created.put(resource, value);
    synchronized (closers) {
      if (!closed) {
        closers.add(() -> resource.closer.accept(value));
        return value;
      }
    }
    resource.closer.accept(value);
    return value;
  }

  /** Returns a factory whose threads belong to this owner. */
  public ThreadFactory own(ThreadFactory factory) {
    return task -> {
      Thread thread = factory.newThread(() -> run(task));
      threads.add(thread);
      return thread;
    };
  }

  /** Closes the resources, waits for their threads, and returns the names of those that remain. */
  public List<String> close(Duration timeout) throws InterruptedException {
    List<Runnable> due;
    synchronized (closers) {
      closed = true;
      due = List.copyOf(closers.reversed());
    }
    due.forEach(Runnable::run);
    long deadlineNanos = System.nanoTime() + timeout.toNanos();
    List<Thread> alive = liveThreads();
    while (!alive.isEmpty() && System.nanoTime() - deadlineNanos < 0) {
      // Thread.join(Duration) would throw for a thread that is alive, but still being started.
      NANOSECONDS.timedJoin(alive.getFirst(), deadlineNanos - System.nanoTime());
      alive = liveThreads();
    }
    return liveThreads().stream().map(Thread::getName).toList();
  }

  private List<Thread> liveThreads() {
    return new ArrayList<>(threads)
        .stream()
            .filter(thread -> thread.isAlive() && !thread.equals(Thread.currentThread()))
            .toList();
  }
}
