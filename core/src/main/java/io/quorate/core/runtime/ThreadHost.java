// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime;

import io.quorate.core.port.Actor;
import io.quorate.core.port.ActorHost;
import io.quorate.core.port.Clock;
import io.quorate.core.protocol.Now;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Runs each actor on a dedicated thread that parks while idle. Other threads may also run an actor
 * inline ({@link ActorHost.Handle#wakeHere}), because on machines with few processors, waking a
 * thread often costs more than the actor's work.
 *
 * <p>A thread exits after an idle period, and a new one starts when there is work again. This keeps
 * the thread count low, since a process may host a thousand mostly idle replicas, and even a busy
 * replica has mostly idle actors.
 */
public final class ThreadHost implements ActorHost {
  /**
   * The maximum number of times an actor runs on a caller's thread before it moves to its dedicated
   * thread, so that the caller can return to its own work.
   */
  private static final int INLINE_TURNS_MAX = 2;

  /**
   * How long a thread stays idle before it exits. Starting a new thread takes about 0.1 ms, which
   * is negligible compared with this period.
   */
  private static final Duration LINGER = Duration.ofSeconds(10);

  private final Clock clock;
  private final long lingerNanos;

  /** Creates a host that reads {@code clock} each time it runs an actor. */
  public ThreadHost(Clock clock) {
    this(clock, LINGER);
  }

  /** Creates a host whose threads exit after being idle for {@code linger}. */
  ThreadHost(Clock clock, Duration linger) {
    this.clock = clock;
    this.lingerNanos = linger.toNanos();
  }

  @Override
  public Handle host(String name, Actor actor, FailureHandler onFailure) {
    ActorRunner runner = new ActorRunner(name, clock, lingerNanos, actor, onFailure);
    runner.startThread();
    return runner;
  }

  /**
   * A shared timer that starts a new thread for an actor whose previous thread exited while waiting
   * for a distant deadline.
   */
  private static final class WakeupTimer {
    private static final ScheduledThreadPoolExecutor INSTANCE =
        new ScheduledThreadPoolExecutor(
            1,
            task -> {
              Thread thread = new Thread(task, "quorate-alarms");
              thread.setDaemon(true);
              return thread;
            });

    static {
      INSTANCE.setRemoveOnCancelPolicy(true);
    }

    static Future<?> schedule(long nanos, Runnable task) {
      return INSTANCE.schedule(task, nanos, TimeUnit.NANOSECONDS);
    }
  }

  /**
   * Runs one actor. The thread that sets {@link #OWNED} runs the turns and clears the flag
   * afterwards. A thread that finds it set adds {@link #WOKEN}, which makes the owner run another
   * turn.
   *
   * <p>Before exiting, the dedicated thread sets {@link #retired} and then checks for work once
   * more. A waker publishes its request and then reads that flag, so at least one of them sees the
   * other's write. Both try to clear the flag with a compare-and-set. If the dedicated thread wins,
   * it keeps running; if the waker wins, it starts a new thread.
   */
  private static final class ActorRunner implements Runnable, Handle {
    private static final int OWNED = 1;
    private static final int WOKEN = 2;
    private static final VarHandle STATE;
    private static final VarHandle RETIRED;

    static {
      try {
        MethodHandles.Lookup lookup = MethodHandles.lookup();
        STATE = lookup.findVarHandle(ActorRunner.class, "state", int.class);
        RETIRED = lookup.findVarHandle(ActorRunner.class, "retired", boolean.class);
      } catch (ReflectiveOperationException e) {
        throw new ExceptionInInitializerError(e);
      }
    }

    private final String name;
    private final Clock clock;
    private final long lingerNanos;
    private final Actor actor;
    private final FailureHandler onFailure;

    /** A latch that is released when the actor has stopped. */
    private final CountDownLatch stopped = new CountDownLatch(1);

    @SuppressWarnings("UnusedVariable") // This field is accessed only through the STATE VarHandle.
    private volatile int state = OWNED; // Initially, the dedicated thread owns the actor.

    /**
     * The time at which the actor must run next. The thread that owns the actor writes this field
     * before releasing ownership.
     */
    private volatile long dueNanos;

    /**
     * The deadline with which the dedicated thread parked. A thread that sets an earlier {@code
     * dueNanos} must unpark it.
     */
    private volatile long parkedUntilNanos = Long.MIN_VALUE;

    /** Whether the exclusive right to run the actor has been passed to its dedicated thread. */
    private volatile boolean handedOff = true;

    private volatile boolean closed;

    /** Whether the dedicated thread has exited or is about to. */
    private volatile boolean retired;

    /**
     * The time at which the actor last started running. The thread that owns the actor writes this
     * field, and the dedicated thread reads it to decide whether to exit.
     */
    private long lastTurnNanos;

    /**
     * The thread that is currently running the actor, used to detect that the actor is closing
     * itself. Other threads may see a stale value.
     */
    private @Nullable Thread runningThread;

    private volatile Thread thread = Thread.currentThread();

    /**
     * The scheduled task that starts a new dedicated thread at the actor's next deadline. Only the
     * current dedicated thread accesses this field.
     */
    private @Nullable Future<?> restartTask;

    ActorRunner(String name, Clock clock, long lingerNanos, Actor actor, FailureHandler onFailure) {
      this.name = name;
      this.clock = clock;
      this.lingerNanos = lingerNanos;
      this.actor = actor;
      this.onFailure = onFailure;
    }

    /** Starts the dedicated thread. There must not already be one. */
    void startThread() {
      Thread own = new Thread(this, name);
      own.setDaemon(true);
      thread = own;
      own.start();
    }

    @Override
    public void run() {
      while (true) {
        boolean own = handedOff || STATE.compareAndSet(this, 0, OWNED);
        if (own) {
          handedOff = false;
          if (closed || !runTurns(Integer.MAX_VALUE)) {
            scheduleRestart(Long.MAX_VALUE);
            stopped.countDown();
            return; // Leave the OWNED flag set, so that no thread can run the actor again.
          }
        }
        if (!park(own ? dueNanos : Long.MAX_VALUE)) {
          return;
        }
      }
    }

    /**
     * Runs the actor until it has no more work or has run {@code limit} times, and then allows
     * another thread to run it.
     *
     * @return false if the actor has stopped, in which case ownership is not released
     */
    private boolean runTurns(int limit) {
      try {
        for (int given = 0; ; given++) {
          if (closed || given == limit) {
            // Hand over to the dedicated thread, which continues running the actor or exits.
            handedOff = true;
            wakeThread();
            return !closed;
          }
          // Clear the WOKEN flag before the actor reads its queues, so that input that arrives
          // later triggers another run.
          STATE.setVolatile(this, OWNED);
          runningThread = Thread.currentThread();
          actor.gather();
          Now now = clock.now();
          lastTurnNanos = now.monotonicNanos();
          long due = actor.turn(now);
          runningThread = null;
          dueNanos = due;
          if (due > now.monotonicNanos() && STATE.compareAndSet(this, OWNED, 0)) {
            if (due < parkedUntilNanos) {
              wakeThread();
            }
            return true;
          }
        }
      } catch (Throwable failure) { // Any uncaught failure in an actor must halt the replica.
        closed = true;
        try {
          onFailure.onFailure(failure);
        } finally { // Wake the dedicated thread, or close() would wait forever.
          handedOff = true;
          wakeThread();
        }
        return false;
      }
    }

    /** Wakes the dedicated thread, or starts a new one if it has exited. */
    private void wakeThread() {
      if (retired && RETIRED.compareAndSet(this, true, false)) {
        try {
          startThread();
        } catch (OutOfMemoryError failure) { // The system cannot create more threads.
          closed = true;
          stopped.countDown();
          onFailure.onFailure(failure);
        }
      } else {
        LockSupport.unpark(thread);
      }
    }

    /**
     * Parks until the deadline unless there is work. May return early.
     *
     * @return false if the dedicated thread should exit
     */
    private boolean park(long untilNanos) {
      parkedUntilNanos = untilNanos;
      if (!hasWork(untilNanos)) {
        if (untilNanos == Long.MAX_VALUE) {
          LockSupport.parkNanos(this, lingerNanos);
        } else {
          long wait = untilNanos - clock.now().monotonicNanos();
          if (wait > 0) {
            LockSupport.parkNanos(this, Math.min(wait, lingerNanos));
          }
        }
        if (!hasWork(untilNanos) && isLongIdle(untilNanos) && tryRetire(untilNanos)) {
          // Leave parkedUntilNanos set, because other threads still use it to decide whether to
          // start a new thread.
          return false;
        }
      }
      parkedUntilNanos = Long.MIN_VALUE;
      return true;
    }

    /**
     * Returns true if the dedicated thread must not park: the actor was closed or handed over to
     * it, or another thread has concurrently set an earlier deadline.
     */
    private boolean hasWork(long untilNanos) {
      boolean missed = (int) STATE.getVolatile(this) == 0 && dueNanos < untilNanos;
      return missed || handedOff || closed;
    }

    /**
     * Returns true if the actor has been idle for {@code lingerNanos} and is not scheduled to run
     * within the next {@code lingerNanos}.
     */
    private boolean isLongIdle(long untilNanos) {
      long now = clock.now().monotonicNanos();
      return now - lastTurnNanos >= lingerNanos
          && (untilNanos == Long.MAX_VALUE || untilNanos - now > lingerNanos);
    }

    /**
     * Announces that the dedicated thread is exiting. Returns false if it must stay because work
     * arrived.
     */
    private boolean tryRetire(long untilNanos) {
      scheduleRestart(untilNanos);
      retired = true;
      // Check the deadline again. If this thread was paused, the wakeup timer may have fired before
      // the retired flag was set, and would then not have started a new thread.
      boolean wanted = hasWork(untilNanos) || clock.now().monotonicNanos() >= untilNanos;
      return !(wanted && RETIRED.compareAndSet(this, true, false));
    }

    private void scheduleRestart(long atNanos) {
      Future<?> earlier = restartTask;
      if (earlier != null) {
        boolean unused = earlier.cancel(false);
      }
      restartTask =
          atNanos == Long.MAX_VALUE
              ? null
              : WakeupTimer.schedule(atNanos - clock.now().monotonicNanos(), this::wakeThread);
    }

    @Override
    public void wake() {
      // Always use the atomic update, even if the flags are already set, because it is a full fence
      // that makes queued input visible to the actor. With a plain read, the actor could miss the
      // input and park.
      if (((int) STATE.getAndBitwiseOr(this, OWNED | WOKEN) & OWNED) == 0) {
        handedOff = true;
        wakeThread();
      }
    }

    @Override
    public void wakeHere() {
      if (((int) STATE.getAndBitwiseOr(this, OWNED | WOKEN) & OWNED) == 0) {
        boolean unused = runTurns(INLINE_TURNS_MAX);
      }
    }

    @Override
    public void close() {
      boolean unused = close(Duration.ofNanos(Long.MAX_VALUE));
    }

    @Override
    public boolean close(Duration timeout) {
      closed = true;
      wake();
      wakeThread();
      Thread current = Thread.currentThread();
      if (current.equals(thread) || current.equals(runningThread)) {
        return true;
      }
      boolean interrupted = false;
      try {
        while (true) {
          try {
            return stopped.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
          } catch (InterruptedException e) {
            interrupted = true;
          }
        }
      } finally {
        if (interrupted) {
          current.interrupt();
        }
      }
    }
  }
}
