// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.machine;

import io.quorate.api.statemachine.StateMachine;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Determines whether nondeterminism is caused by reading a clock or by randomness. It applies a
 * command to identical copies of the state machine. With randomness, the copies diverge even within
 * one clock tick. With a clock, they diverge only across ticks. The clock is read before and after
 * each comparison, because the thread may be descheduled at any point.
 */
final class NondeterminismClassifier {
  private static final int PAIRS = 16;
  private static final int TRIES_MAX = 4 * PAIRS;

  /**
   * The maximum wait for a clock tick, in case the clock has stopped. It exceeds the resolution of
   * any system clock.
   */
  private static final long STEP_NANOS_MAX = 100_000_000;

  private final LongSupplier millis;

  /** Creates a classifier that uses the given millisecond clock to detect clock ticks. */
  NondeterminismClassifier(LongSupplier millis) {
    this.millis = millis;
  }

  /** Waits for the next clock tick. */
  void awaitClockTick() {
    long shown = millis.getAsLong();
    long begin = System.nanoTime();
    while (millis.getAsLong() == shown && System.nanoTime() - begin < STEP_NANOS_MAX) {
      Thread.onSpinWait();
    }
  }

  /**
   * Returns the reason why identical copies diverge, or null if they do not.
   *
   * @param earlier the outcome of an earlier replay on an identical copy
   */
  @Nullable DivergenceCause classify(
      Supplier<StateMachine> copies, AppliedCommand applied, ReplayOutcome earlier) {
    boolean changed = false;
    boolean reordered = false;
    int pairs = 0;
    for (int tries = 0; tries < TRIES_MAX && pairs < PAIRS; tries++) {
      StateMachine one = copies.get();
      StateMachine other = copies.get();
      long shown = millis.getAsLong();
      CommandOutcome ofOne = applied.replayOn(one);
      CommandOutcome ofOther = applied.replayOn(other);
      boolean atOneTime = millis.getAsLong() == shown;
      ReplayOutcome first = ReplayOutcome.of(one, ofOne);
      ReplayOutcome second = ReplayOutcome.of(other, ofOther);
      changed |= earlier.findDifference(first) != null;
      if (atOneTime) {
        pairs++;
        if (first.isReordered(second)) {
          // The reordering may be a coincidence, so keep comparing further pairs of copies.
          reordered = true;
        } else if (first.findDifference(second) != null) {
          return DivergenceCause.RANDOMNESS;
        }
      }
    }
    if (reordered) {
      return DivergenceCause.ORDER;
    }
    if (!changed) {
      return null;
    }
    // If no two replays fit within one clock tick, the causes cannot be distinguished. Report
    // RANDOMNESS, whose message also mentions clocks.
    return pairs == 0 ? DivergenceCause.RANDOMNESS : DivergenceCause.CLOCK;
  }
}
