// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.core.port.Actor;
import io.quorate.core.port.ActorHost;
import io.quorate.core.protocol.Now;
import io.quorate.sim.world.SimulatedCrash;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * Runs actors that make blocking calls. Each iteration of an actor's loop (a turn) runs as a
 * coroutine on its own thread. The simulation waits while that thread runs, so runs remain
 * deterministic.
 */
final class BlockingActorHost implements ActorHost {
  private final ActorHost host;
  private final List<Coroutine> coroutines = new ArrayList<>();
  private @Nullable Coroutine running;
  private boolean closed;

  BlockingActorHost(ActorHost host) {
    this.host = host;
  }

  @Override
  public Handle host(String name, Actor actor, FailureHandler onFailure) {
    Coroutine coroutine = new Coroutine(actor);
    coroutines.add(coroutine);
    Handle handle = host.host(name, coroutine, onFailure);
    coroutine.wake = handle::wake;
    return handle;
  }

  @Override
  public Runnable schedule(long delayNanos, Runnable task) {
    return host.schedule(delayNanos, task);
  }

  /** Returns true if the caller is an actor of this host, and so may call {@link #await}. */
  boolean mayBlock() {
    return running != null;
  }

  /**
   * Suspends the calling actor until the future completes or its monotonic clock reaches the
   * deadline.
   */
  void await(CompletableFuture<?> future, long deadlineNanos) {
    if (!closed && !future.isDone()) {
      Objects.requireNonNull(running, "this actor must not block").suspend(future, deadlineNanos);
    }
    if (closed) {
      throw new SimulatedCrash("a blocking call");
    }
  }

  /** Terminates the threads of all blocked actors. */
  void close() {
    closed = true;
    for (Coroutine coroutine : coroutines) {
      if (coroutine.awaited != null) {
        coroutine.run(coroutine.resumed::release);
      }
    }
  }

  private final class Coroutine implements Actor {
    private final Actor actor;
    private final Semaphore resumed = new Semaphore(0);
    private final Semaphore yielded = new Semaphore(0);
    private Runnable wake = () -> {};

    /** The future that the actor is blocked on, or null if it is not blocked. */
    private @Nullable CompletableFuture<?> awaited;

    private @Nullable Throwable failure;
    private long dueNanos;

    Coroutine(Actor actor) {
      this.actor = actor;
    }

    @Override
    public long turn(Now now) {
      if (awaited == null) {
        run(() -> Thread.startVirtualThread(() -> runTurn(now)));
      } else if (awaited.isDone() || now.monotonicNanos() >= dueNanos) {
        run(resumed::release);
        if (awaited == null) {
          // Run again immediately, because the actor may have been woken while it was blocked.
          dueNanos = now.monotonicNanos();
        }
      }
      if (failure instanceof Error error) {
        throw error;
      }
      if (failure instanceof RuntimeException exception) {
        throw exception;
      }
      return dueNanos;
    }

    /**
     * Passes control to the actor's thread, and waits until the actor finishes its iteration or
     * blocks.
     */
    private void run(Runnable transfer) {
      running = this;
      transfer.run();
      yielded.acquireUninterruptibly();
      running = null;
    }

    private void runTurn(Now now) {
      try {
        actor.gather();
        dueNanos = actor.turn(now);
      } catch (RuntimeException | Error e) {
        failure = e;
      } finally {
        yielded.release();
      }
    }

    private void suspend(CompletableFuture<?> future, long deadlineNanos) {
      awaited = future.thenRun(wake);
      dueNanos = deadlineNanos;
      yielded.release();
      resumed.acquireUninterruptibly();
      awaited = null;
    }
  }
}
