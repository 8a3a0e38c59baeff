// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.machine;

import io.quorate.api.statemachine.StateMachine;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * What a command came to when it was applied once more, and the state behind it.
 *
 * @param resultThen a copy of the result as it was returned
 */
record Reached(CommandOutcome outcome, byte @Nullable [] resultThen, byte[] state) {

  /** Applies a command. */
  static Reached by(StateMachine machine, Applied applied) {
    return of(machine, applied.again(machine));
  }

  /** Of a state machine that has just applied a command. */
  static Reached of(StateMachine machine, CommandOutcome outcome) {
    byte[] result = outcome.result();
    return new Reached(outcome, result == null ? null : result.clone(), States.of(machine));
  }

  boolean resultHasChanged() {
    return !Arrays.equals(outcome.result(), resultThen);
  }

  /** In what it differs from another one; null if it does not. */
  @Nullable String difference(Reached other) {
    String difference = outcome.difference(other.outcome);
    return difference == null && !Arrays.equals(state, other.state) ? "state" : difference;
  }

  /** Whether its state or result is that of another one in another order. */
  boolean isReordered(Reached other) {
    byte[] result = outcome.result();
    byte[] otherResult = other.outcome.result();
    return States.areReordered(state, other.state)
        || (result != null && otherResult != null && States.areReordered(result, otherResult));
  }
}
