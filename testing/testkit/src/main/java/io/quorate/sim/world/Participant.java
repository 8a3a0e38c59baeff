// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.world;

import org.jspecify.annotations.Nullable;

/**
 * A part of a run that acts on the group, such as a client, a checker or a source of faults. The
 * methods are declared in the order of the phases.
 */
public interface Participant extends AutoCloseable {
  /** Called once the start of the replicas is scheduled. */
  default void start() {}

  /** Stops making new calls and injecting faults. */
  default void stop() {}

  /** Called after all faults have ended. It may run the simulation. */
  default void beforeRecovery() {}

  /** Checks liveness by submitting commands until one is acknowledged. */
  default void startLivenessCheck() {}

  /** Returns true if a command was acknowledged after {@link #startLivenessCheck}. */
  default boolean hasRecovered() {
    return true;
  }

  /** Returns the number of pending calls. */
  default int inFlight() {
    return 0;
  }

  /** Describes other work that must complete for the liveness check to pass, or returns null. */
  default @Nullable String describePendingWork() {
    return null;
  }

  /** Runs the final checks, and fails the run on a violation. */
  default void finish() {}

  @Override
  default void close() {}
}
