// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.world;

import org.jspecify.annotations.Nullable;

/**
 * The reason why a run failed, as it appears in the trace.
 *
 * @param cause the exception that the simulated code threw, if any
 */
public record Violation(Kind kind, String message, @Nullable Throwable cause) {
  /** The failures that tools distinguish. */
  public enum Kind {
    TWO_LEADERS,
    EPOCH_DECREASED,
    INCOMPLETE_LEADER,
    NOT_DURABLE,
    NO_PROGRESS,
    ENDLESS_ACTIVITY,
    HALTED,
    /** Any other check, such as a comparison of logs, states or results. */
    OTHER
  }

  @Override
  public String toString() {
    return message;
  }
}
