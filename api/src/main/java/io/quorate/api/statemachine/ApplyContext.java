// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.statemachine;

import io.quorate.api.effect.Effect;
import java.time.Instant;
import java.util.random.RandomGenerator;

/**
 * Everything but the command that {@link StateMachine#apply} may depend on; valid during the call.
 *
 * <p>What a command asks for here is part of the replicated state, as what it changes in the state
 * machine is: it is there once the command is applied, on every replica and in every snapshot, and
 * it stays if the method throws afterwards. The default methods are for contexts that were written
 * before there was such a thing; a replica's own has them all.
 */
public interface ApplyContext {

  /** Ordinal of the command in the replicated log, from 1. */
  long index();

  /** Fencing number of the log entry: Raft term, VR view, S3 epoch. Never decreases. */
  long epoch();

  /**
   * Consensus time in nanoseconds since 1970: agreed on through the log, never decreasing. The only
   * time that a state machine may use. It is near to wall clocks that are right, and passes as time
   * does, within one percent, wherever somebody sets them. When the leader changes it may be ahead
   * of what has passed, if the new one was started with a clock that is ahead.
   */
  long timeNanos();

  /** Randomness seeded by the group and the index: the same numbers on every replica. */
  RandomGenerator random();

  /**
   * Returns the version of the state machine that is active at this command; 1 until the group has
   * activated another. It is the same on every replica and in every replay, so a changed rule can
   * depend on it.
   */
  default int version() {
    return 1;
  }

  /** As {@link #timeNanos()}. */
  default Instant time() {
    return Instant.ofEpochSecond(0, timeNanos());
  }

  /**
   * Has a command applied once that time has come, by consensus time: once, and not before. It is
   * applied like any other, with an index and a time of its own; commands that were logged before
   * it may have been applied between the two. Its result is dropped.
   *
   * @param name by which it can be replaced or cancelled, at most 256 characters: there is one
   *     timer of each name
   * @param command of the state machine; not modified afterwards
   * @throws IllegalStateException if the group has a million timers already
   */
  default void schedule(String name, Instant due, byte[] command) {
    throw new UnsupportedOperationException("this context keeps no timers");
  }

  /** Forgets a timer; false if there is none of this name, or it was applied already. */
  default boolean cancel(String name) {
    throw new UnsupportedOperationException("this context keeps no timers");
  }

  /**
   * Tells whoever {@linkplain io.quorate.api.ReplicatedLog#watch watches}. Other than timers and
   * effects, events are no part of the state: each replica keeps its newest ones in memory, and no
   * snapshot has them.
   *
   * @param event at most 32 MiB
   * @throws IllegalArgumentException if it is larger
   */
  default void publish(byte[] event) {
    throw new UnsupportedOperationException("this context publishes no events");
  }

  /**
   * Has something done in the world outside, at least once, by the {@linkplain
   * io.quorate.api.effect.EffectHandler handler} that the leader was given for its type.
   *
   * @throws IllegalStateException if a million effects wait already
   */
  default void emit(Effect effect) {
    throw new UnsupportedOperationException("this context takes no effects");
  }
}
