// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.machine;

import io.quorate.api.statemachine.StateMachine;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells a clock from chance, by applying one command to equal copies: chance sets them apart while
 * the clock stands still, a clock only when it has moved. The clock is read, not guessed from the
 * time that tries take, since this thread may be held up anywhere.
 */
final class Repetition {
  private static final int PAIRS = 16;
  private static final int TRIES_MAX = 4 * PAIRS;

  /** Longer than the step of any system's clock; one that stands still is not waited for. */
  private static final long STEP_NANOS_MAX = 100_000_000;

  private final LongSupplier millis;

  /** With the clock that state machines should not read. */
  Repetition(LongSupplier millis) {
    this.millis = millis;
  }

  /** Returns when the clock shows another time than whoever has read it saw. */
  void awaitAnotherTime() {
    long shown = millis.getAsLong();
    long begin = System.nanoTime();
    while (millis.getAsLong() == shown && System.nanoTime() - begin < STEP_NANOS_MAX) {
      Thread.onSpinWait();
    }
  }

  /**
   * Why equal copies do not always come to the same; null if they do.
   *
   * @param earlier what such a copy came to before
   */
  @Nullable Cause cause(Supplier<StateMachine> copies, Applied applied, Reached earlier) {
    boolean changed = false;
    boolean reordered = false;
    int pairs = 0;
    for (int tries = 0; tries < TRIES_MAX && pairs < PAIRS; tries++) {
      StateMachine one = copies.get();
      StateMachine other = copies.get();
      long shown = millis.getAsLong();
      CommandOutcome ofOne = applied.again(one);
      CommandOutcome ofOther = applied.again(other);
      boolean atOneTime = millis.getAsLong() == shown;
      Reached first = Reached.of(one, ofOne);
      Reached second = Reached.of(other, ofOther);
      changed |= earlier.difference(first) != null;
      if (atOneTime) {
        pairs++;
        if (first.isReordered(second)) {
          reordered = true; // as two numbers are now and then, so the other pairs count too
        } else if (first.difference(second) != null) {
          return Cause.CHANCE;
        }
      }
    }
    if (reordered) {
      return Cause.ORDER;
    }
    if (!changed) {
      return null;
    }
    // A command too slow to be applied twice at one time gets the advice that covers both.
    return pairs == 0 ? Cause.CHANCE : Cause.CLOCK;
  }
}
