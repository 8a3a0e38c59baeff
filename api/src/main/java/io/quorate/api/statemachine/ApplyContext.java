// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.statemachine;

import io.quorate.api.effect.Effect;
import java.time.Instant;
import java.util.random.RandomGenerator;

/**
 * Deterministic inputs and services available to {@link StateMachine#apply}. A context is valid
 * only during that call.
 *
 * <p>Timers and effects created here are part of the replicated state: they exist on every replica
 * and in snapshots once the command is applied. If {@code apply} throws, its timers, cancellations,
 * effects and events are discarded. Only the command of a timer keeps its {@link #schedule} calls,
 * so that a repeating timer survives a failure.
 *
 * <p>The default methods let a test implement only what it uses. The context that a replica
 * provides supports all methods.
 */
public interface ApplyContext {

  /** Returns the position of the command in the log, starting at 1. */
  long index();

  /**
   * Returns the epoch of the log entry (Raft term, VR view, S3 epoch). It never decreases and can
   * be used as a fencing token.
   */
  long epoch();

  /**
   * Returns the consensus time in nanoseconds since 1970. It is replicated through the log, never
   * decreases, and is the only time source that a state machine may use.
   *
   * <p>It stays close to accurate wall clocks, and advances within one percent of real time even if
   * they are adjusted. It may jump forward when the {@link #epoch} changes, normally by at most a
   * second, because the new leader's time can be ahead of the old one's.
   */
  long timeNanos();

  /**
   * Returns a deterministic random number generator. Its seed is derived from the group and the
   * command index, so all replicas get the same values.
   */
  RandomGenerator random();

  /**
   * Returns the state machine version that is active for this command, which is 1 until the group
   * is upgraded. The value is the same on every replica and in every replay, so it can be used to
   * select between old and new behavior.
   */
  default int version() {
    return 1;
  }

  /** Returns {@link #timeNanos()} as an instant. */
  default Instant time() {
    return Instant.ofEpochSecond(0, timeNanos());
  }

  /**
   * Schedules a command to be applied once, no earlier than the given consensus time. Like any
   * other command, it has its own index and time. Commands logged before it may be applied after
   * the due time. Its result is discarded.
   *
   * @param name the timer's name, at most 256 characters; an existing timer with this name is
   *     replaced
   * @param command a state machine command, which is copied
   * @throws IllegalArgumentException if the name contains an unpaired surrogate
   * @throws IllegalStateException if the group already has one million timers
   */
  default void schedule(String name, Instant due, byte[] command) {
    throw new UnsupportedOperationException("this context does not support timers");
  }

  /** Cancels a timer. Returns false if it does not exist or has already fired. */
  default boolean cancel(String name) {
    throw new UnsupportedOperationException("this context does not support timers");
  }

  /**
   * Publishes an event to all {@linkplain io.quorate.api.ReplicatedLog#watch watches}. Each replica
   * retains the most recent events, within the limits configured in {@code quorate.events}. By
   * default, they survive restarts.
   *
   * @param event the payload, at most 32 MiB
   * @throws IllegalArgumentException if the payload is too large
   */
  default void publish(byte[] event) {
    throw new UnsupportedOperationException("this context does not support events");
  }

  /**
   * Emits a side effect. The leader executes it at least once, using the {@linkplain
   * io.quorate.api.effect.EffectHandler handler} registered for its type.
   *
   * @throws IllegalArgumentException if its type or key contains an unpaired surrogate
   * @throws IllegalStateException if one million effects are already pending
   */
  default void emit(Effect effect) {
    throw new UnsupportedOperationException("this context does not support effects");
  }
}
