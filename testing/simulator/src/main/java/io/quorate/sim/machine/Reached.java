// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.machine;

import io.quorate.api.statemachine.StateMachine;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The outcome and resulting state of a replayed command.
 *
 * @param resultThen a copy of the result, made when it was returned
 */
record Reached(CommandOutcome outcome, byte @Nullable [] resultThen, byte[] state) {

  /** Applies a command. */
  static Reached by(StateMachine machine, Applied applied) {
    return of(machine, applied.again(machine));
  }

  /** Captures the state of a state machine that has just applied a command. */
  static Reached of(StateMachine machine, CommandOutcome outcome) {
    byte[] result = outcome.result();
    return new Reached(outcome, result == null ? null : result.clone(), States.of(machine));
  }

  boolean resultHasChanged() {
    return !Arrays.equals(outcome.result(), resultThen);
  }

  /** Names the part that differs from another replay, or returns null if they match. */
  @Nullable String difference(Reached other) {
    String difference = outcome.difference(other.outcome);
    return difference == null && !Arrays.equals(state, other.state) ? "state" : difference;
  }

  /** Returns true if the state or result is a permutation of the other's bytes. */
  boolean isReordered(Reached other) {
    byte[] result = outcome.result();
    byte[] otherResult = other.outcome.result();
    return States.areReordered(state, other.state)
        || (result != null && otherResult != null && States.areReordered(result, otherResult));
  }
}
