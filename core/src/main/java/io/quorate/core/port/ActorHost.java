// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.port;

import java.time.Duration;

/** Runs actors on threads. Apart from the I/O adapters, no other component creates threads. */
public interface ActorHost {

  /** Controls a running actor. */
  interface Handle extends AutoCloseable {
    /**
     * Schedules the actor to run. This method is thread-safe, and cheap if the actor is already
     * scheduled.
     */
    void wake();

    /**
     * Schedules the actor like {@link #wake}, but may run it on the calling thread to avoid a
     * thread handoff. Call it only from a thread that is about to wait, holds no lock and can be
     * delayed for as long as the actor runs.
     */
    default void wakeHere() {
      wake();
    }

    /** Stops the actor. If the actor is running, waits for it to return. */
    @Override
    void close();

    /**
     * Stops the actor. If the actor is running, waits up to the timeout for it to return.
     *
     * @return false if the actor is still running
     */
    default boolean close(Duration timeout) {
      close();
      return true;
    }
  }

  /** Handles an uncaught exception from an actor. The actor does not run again. */
  interface FailureHandler {
    /** Called on the thread that was running the actor when it failed. */
    void onFailure(Throwable failure);
  }

  /**
   * Starts running an actor.
   *
   * @param name the name that a pool thread has while it runs the actor
   */
  Handle host(String name, Actor actor, FailureHandler onFailure);

  /**
   * Runs a short task once after a delay, even if all actors are stuck or none has started yet.
   * Only watchdogs use this, so a host whose actors cannot hang need not implement it.
   *
   * @return the action that cancels the task
   */
  default Runnable schedule(long delayNanos, Runnable task) {
    return () -> {};
  }

  /**
   * Reserves a turn for work that can wait, and returns the nanoseconds until that turn. A host
   * with many replicas uses this to limit their total cost.
   */
  default long reserveRoutineWork() {
    return 0;
  }

  /**
   * Reserves a turn to poll a peer, and returns the nanoseconds until that turn. The wait can be a
   * minute, because thousands of replicas can lose their leaders together.
   */
  default long reservePoll() {
    return 0;
  }
}
