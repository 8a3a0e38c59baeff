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

/**
 * Owns the pools, timers, connections and budgets that groups share. Thread-safe.
 *
 * <p>Components receive their owner as a constructor argument. The module of a plugin can inject
 * it.
 */
public final class ProcessResources {
  /** The owner for tools, and for the applications that create none. It is never closed. */
  public static final ProcessResources SHARED =
      new ProcessResources(
          Runtime.getRuntime().availableProcessors(), Runtime.getRuntime().maxMemory());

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

  public int processors() {
    return processors;
  }

  public long heapBytes() {
    return heapBytes;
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
    T value = resource.factory.apply(this);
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

  /** Returns a factory of threads for which {@link #close} waits. */
  public ThreadFactory own(ThreadFactory factory) {
    return task -> {
      Thread thread = factory.newThread(task);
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
