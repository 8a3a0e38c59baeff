// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.port;

import java.time.Duration;

/** Schedules actors. Apart from the adapters, only the host creates threads. */
public interface ActorHost {

  /** Controls a running actor. */
  interface Handle extends AutoCloseable {
    /** Requests a turn. Thread-safe, and cheap if a turn is already pending. */
    void wake();

    /**
     * Like {@link #wake}, but may run the turn on the calling thread to avoid a thread handoff.
     * Call it only from a thread that is about to wait, holds no lock and can afford the duration
     * of a turn.
     */
    default void wakeHere() {
      wake();
    }

    /** Stops the actor and waits for its current turn to finish. */
    @Override
    void close();

    /**
     * Stops the actor and waits up to the timeout for its current turn to finish.
     *
     * @return false if the turn is still running
     */
    default boolean close(Duration timeout) {
      close();
      return true;
    }
  }

  /** Handles an exception thrown by a turn. The actor does not run again. */
  interface FailureHandler {
    /** Called on the thread that ran the turn. */
    void onFailure(Throwable failure);
  }

  /**
   * Starts running an actor.
   *
   * @param name the thread name
   */
  Handle host(String name, Actor actor, FailureHandler onFailure);
}
