// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.machine;

import io.quorate.api.statemachine.StateMachine;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The outcome and resulting state of a replayed command.
 *
 * @param originalResult a copy of the result, made when it was returned
 */
record ReplayOutcome(CommandOutcome outcome, byte @Nullable [] originalResult, byte[] state) {

  /** Applies a command. */
  static ReplayOutcome replay(StateMachine machine, AppliedCommand applied) {
    return of(machine, applied.replayOn(machine));
  }

  /** Captures the state of a state machine that has just applied a command. */
  static ReplayOutcome of(StateMachine machine, CommandOutcome outcome) {
    byte[] result = outcome.result();
    return new ReplayOutcome(
        outcome, result == null ? null : result.clone(), StateSerializer.serialize(machine));
  }

  boolean resultHasChanged() {
    return !Arrays.equals(outcome.result(), originalResult);
  }

  /**
   * Returns the name of the component that differs from the other replay, or null if they match.
   */
  @Nullable String findDifference(ReplayOutcome other) {
    String difference = outcome.findDifference(other.outcome);
    return difference == null && !Arrays.equals(state, other.state) ? "state" : difference;
  }

  /** Returns true if the state or result is a permutation of the other's bytes. */
  boolean isReordered(ReplayOutcome other) {
    byte[] result = outcome.result();
    byte[] otherResult = other.outcome.result();
    return StateSerializer.areReordered(state, other.state)
        || (result != null
            && otherResult != null
            && StateSerializer.areReordered(result, otherResult));
  }
}
