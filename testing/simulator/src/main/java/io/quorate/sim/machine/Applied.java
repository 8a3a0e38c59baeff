// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.machine;

import io.quorate.api.statemachine.StateMachine;
import java.util.List;

/**
 * A command, or the activation of a version, as a replica applied it.
 *
 * @param index ordinal in the log
 * @param epoch of the entry that carries it
 * @param timeNanos consensus time
 * @param version the active version
 * @param fromVersion the previous version if this is a call of {@code upgrade}; otherwise 0
 * @param command its bytes
 * @param outcome what it came to
 * @param cancelled what its calls of {@code cancel} were answered
 */
record Applied(
    long index,
    long epoch,
    long timeNanos,
    int version,
    int fromVersion,
    byte[] command,
    CommandOutcome outcome,
    List<Boolean> cancelled) {

  boolean isUpgrade() {
    return fromVersion > 0;
  }

  /** Applies it once more. */
  CommandOutcome again(StateMachine machine) {
    ReplayContext context = ReplayContext.again(this);
    return isUpgrade()
        ? context.upgrade(machine, fromVersion)
        : context.apply(machine, command.clone());
  }
}
