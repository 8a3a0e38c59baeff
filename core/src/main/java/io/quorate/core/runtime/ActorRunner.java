// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime;

import io.quorate.core.port.Actor;
import io.quorate.core.port.ActorHost;
import io.quorate.core.port.Clock;
import io.quorate.core.protocol.Now;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Runs one actor of a {@link ThreadHost}. The thread that finds the actor idle becomes its owner,
 * and either runs it or passes it to a pool. Any other thread only marks it as woken, which makes
 * the owner run another turn.
 */
final class ActorRunner implements Runnable, ActorHost.Handle {
  private static final int IDLE = 0;
  private static final int OWNED = 1;
  private static final int WOKEN = 2;

  /** The number of turns after which the caller of {@link #wakeHere} returns to its own work. */
  private static final int INLINE_TURNS_MAX = 2;

  private static final long SLOW_TURN_NANOS = 10_000_000;
  private static final long NEVER = Long.MAX_VALUE;

  private final String name;
  private final ReplicaContext context;
  private final Actor actor;
  private final ActorHost.FailureHandler onFailure;
  private final Clock clock;
  private final ThreadHost.Pools pools;
  private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();
  private final SharedTimer sharedTimer;
  private final AtomicInteger state = new AtomicInteger(IDLE);
  private final CountDownLatch stopped = new CountDownLatch(1);

  // The owner writes runningThread and then reads closed, and close() does the reverse, so at least
  // one of them sees the other's write.
  private volatile @Nullable Thread runningThread;
  private volatile boolean closed;

  // Likewise, the owner writes dueNanos and then reads timerNanos, and the timer does the reverse.
  private volatile long dueNanos = NEVER;
  private volatile long timerNanos = NEVER;
  private @Nullable Future<?> timer; // Guarded by this.

  /** One bit for each of the last eight turns, set if it was slow. Confined to the owner. */
  private int slowTurns;

  ActorRunner(
      String name,
      ReplicaContext context,
      Actor actor,
      ActorHost.FailureHandler onFailure,
      Clock clock,
      ThreadHost.Pools pools,
      SharedTimer sharedTimer) {
    this.name = name;
    this.context = context;
    this.actor = actor;
    this.onFailure = onFailure;
    this.clock = clock;
    this.pools = pools;
    this.sharedTimer = sharedTimer;
  }

  @Override
  public void wake() {
    if (tryAcquire()) {
      pool().execute(this);
    }
  }

  @Override
  public void wakeHere() {
    if (!tryAcquire()) {
      return;
    }
    for (int i = 0; i < INLINE_TURNS_MAX; i++) {
      if (!runTurn()) {
        return;
      }
    }
    pool().execute(this);
  }

  private boolean tryAcquire() {
    // Write even if the actor is already woken, because that makes the queued input visible to it.
    return state.getAndSet(WOKEN) == IDLE;
  }

  private WorkerPool pool() {
    // One or two slow turns may be caused by class loading or garbage collection.
    return pools.of(actor.workload(), Integer.bitCount(slowTurns) > 2);
  }

  @Override
  public void run() {
    switch (actor.workload()) {
      // These actors change threads for nearly every batch, so they keep the name of the pool.
      case PROTOCOL, DISK -> Thread.currentThread().setContextClassLoader(loader);
      case GENERAL, SLOW -> ThreadPools.setContext(name, loader);
    }
    WorkerPool current = pool();
    while (runTurn()) {
      if (current.isSaturated()) {
        pool().execute(this);
        return;
      }
    }
  }

  /**
   * Runs one turn, and returns true if the caller still owns the actor and it has more work. A
   * stopped actor never becomes idle, so no thread can acquire it again.
   */
  private boolean runTurn() {
    boolean more;
    ReplicaContext caller = ReplicaContext.current();
    context.enter();
    runningThread = Thread.currentThread();
    try {
      if (closed) {
        return false;
      }
      more = invokeActor();
    } catch (Throwable failure) { // Any uncaught failure in an actor must halt the replica.
      stop();
      onFailure.onFailure(failure);
      return false;
    } finally {
      caller.enter();
      runningThread = null;
      if (closed) {
        stopped.countDown();
      }
    }
    return more || !state.compareAndSet(OWNED, IDLE);
  }

  private boolean invokeActor() {
    // Reset the state before the actor reads its queues, so that later input causes another turn.
    var _ = state.getAndSet(OWNED);
    long startNanos = System.nanoTime();
    actor.gather();
    Now now = clock.now();
    long due = actor.turn(now);
    boolean slow = System.nanoTime() - startNanos > SLOW_TURN_NANOS;
    slowTurns = ((slowTurns << 1) | (slow ? 1 : 0)) & 0xff;
    if (due <= now.monotonicNanos()) {
      return true;
    }
    dueNanos = due;
    // A busy actor postpones its deadline in most turns. The timer is then left to fire early.
    if (due < timerNanos) {
      advanceTimer(due);
    }
    return false;
  }

  private synchronized void advanceTimer(long atNanos) {
    if (atNanos < timerNanos && !closed) {
      cancelTimer();
      timer = sharedTimer.schedule(atNanos - clock.monotonicNanos(), this::onTimer);
      timerNanos = atNanos;
    }
  }

  private synchronized void cancelTimer() {
    if (timer != null) {
      timer.cancel(false);
    }
    timer = null;
    timerNanos = NEVER;
  }

  private void onTimer() {
    cancelTimer();
    long due = dueNanos;
    if (due <= clock.monotonicNanos()) {
      wake();
    } else {
      advanceTimer(due);
    }
  }

  private void stop() {
    closed = true;
    cancelTimer();
  }

  @Override
  public void close() {
    var _ = close(Duration.ofNanos(Long.MAX_VALUE));
  }

  @Override
  public boolean close(Duration timeout) {
    stop();
    Thread running = runningThread;
    if (running == null || running.equals(Thread.currentThread())) {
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
        Thread.currentThread().interrupt();
      }
    }
  }
}
