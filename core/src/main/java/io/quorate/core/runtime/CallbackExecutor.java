// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime;

import io.quorate.core.apply.ThreadState;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The default executor for callbacks. One thread runs a whole batch of tasks, but a task that
 * blocks delays the others by only about 10 ms, or by 1 ms if tasks block often.
 *
 * <p>One runner is <em>on duty</em>. If it leaves tasks in the queue, it adds a probe behind them.
 * If the probe is overdue, each runner passes the duty to a new one before it runs a task, until
 * the probe has run.
 *
 * <p>Runners are platform threads, because the application may occupy all carriers of virtual
 * threads. Only runners beyond {@link #THREADS_MAX} are virtual. They cannot wait for a free
 * thread, because the blocked callbacks may be waiting for the queued ones.
 */
public final class CallbackExecutor implements Executor {
  static final int THREADS_MAX = 256;

  private static final String THREAD_NAME = "quorate-callback";

  // Each probe wakes the timer's thread, so they are frequent only after one has been overdue.
  private static final long PROBE_NANOS = 10_000_000;
  private static final long QUICK_PROBE_NANOS = 1_000_000;
  private static final int QUICK_PROBES = 50;

  /** The number of tasks after which a runner shares its batch with another processor. */
  private static final int BATCH_TASKS = 256;

  private static final ProcessResource<CallbackExecutor> INSTANCE =
      new ProcessResource<>(CallbackExecutor::new, CallbackExecutor::close);

  /**
   * Passes each task to the executor of {@link ProcessResources#SHARED}, which starts on demand.
   */
  public static final Executor SHARED = task -> of(ProcessResources.SHARED).execute(task);

  private static final ScopedValue<CallbackExecutor> RUNNING = ScopedValue.newInstance();

  /** Marks the current thread as running {@link #collect}. The value is null at all other times. */
  private static final ThreadLocal<@Nullable CallbackExecutor> COLLECTING = new ThreadLocal<>();

  private final int processors;
  private final SharedTimer timer;
  private final WorkerPool threads;
  private final ThreadFactory virtualThreads;
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final AtomicInteger platformRunners = new AtomicInteger();
  private final AtomicBoolean dutyTaken = new AtomicBoolean();
  private final AtomicBoolean probing = new AtomicBoolean();
  private volatile CompletableFuture<?> overdueProbe = CompletableFuture.allOf();
  private volatile int quickProbesLeft; // Only the timer's thread writes it.
  private volatile boolean closed;

  private CallbackExecutor(ProcessResources owner) {
    processors = owner.processors();
    timer = SharedTimer.of(owner);
    threads = new WorkerPool(owner, THREAD_NAME, THREADS_MAX, Duration.ofSeconds(1));
    virtualThreads = owner.own(Thread.ofVirtual().name(THREAD_NAME).factory());
  }

  /** Returns the executor of an owner. */
  public static CallbackExecutor of(ProcessResources owner) {
    return owner.get(INSTANCE);
  }

  /** Returns the executor that is running the caller if more tasks are queued, or else null. */
  public static @Nullable Executor currentBatch() {
    return RUNNING.isBound() && !RUNNING.get().tasks.isEmpty() ? RUNNING.get() : null;
  }

  /**
   * Runs {@code producer}, and starts the tasks that it submits only when it returns. Otherwise the
   * first task's thread could preempt the producer and split the batch.
   *
   * @param starter starts the batch. An event loop first reads its other connections, whose tasks
   *     then join the batch
   */
  public void collect(Runnable producer, Executor starter) {
    COLLECTING.set(this);
    try {
      producer.run();
    } finally {
      COLLECTING.set(null);
      starter.execute(this::fillDuty);
    }
  }

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    if (!dutyTaken.get() && COLLECTING.get() != this) {
      fillDuty();
    }
  }

  private void fillDuty() {
    if (!tasks.isEmpty() && dutyTaken.compareAndSet(false, true)) {
      startRunner();
    }
  }

  private void startRunner() {
    if (platformRunners.incrementAndGet() > THREADS_MAX) {
      platformRunners.decrementAndGet();
      virtualThreads.newThread(this::run).start();
      return;
    }
    threads.execute(() -> {
      try {
        run();
      } finally {
        platformRunners.decrementAndGet();
      }
    });
  }

  private void run() {
    ScopedValue.where(RUNNING, this).run(this::runTasks);
  }

  private void runTasks() {
    ThreadState thread = new ThreadState().save();
    boolean onDuty = true;
    for (long count = 1; ; count++) {
      Runnable task = tasks.poll();
      if (task == null || tasks.isEmpty() || (onDuty && needsHelp(count))) {
        onDuty = false;
        dutyTaken.set(false);
        fillDuty();
      } else {
        probe();
      }
      if (task == null) {
        return;
      }
      task.run();
      thread.restore();
    }
  }

  private boolean needsHelp(long count) {
    return !overdueProbe.isDone()
        || closed
        || (count >= BATCH_TASKS && platformRunners.get() < processors);
  }

  private void probe() {
    if (!probing.get() && overdueProbe.isDone() && probing.compareAndSet(false, true)) {
      CompletableFuture<?> probe = CompletableFuture.runAsync(() -> {}, tasks::add);
      var _ =
          timer.schedule(quickProbesLeft > 0 ? QUICK_PROBE_NANOS : PROBE_NANOS, () -> check(probe));
    }
  }

  private void check(CompletableFuture<?> probe) {
    overdueProbe = probe;
    quickProbesLeft = probe.isDone() ? Math.max(0, quickProbesLeft - 1) : QUICK_PROBES;
    probing.set(false);
    if (!probe.isDone()) {
      startRunner();
    } else if (!tasks.isEmpty()) {
      probe();
    }
  }

  /** The timer stops too, so from now on every probe counts as overdue. */
  private void close() {
    closed = true;
    threads.releaseThreads();
    if (!tasks.isEmpty()) {
      startRunner();
    }
  }
}
