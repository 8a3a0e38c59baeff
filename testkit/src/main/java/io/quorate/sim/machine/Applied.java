// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.machine;

import io.quorate.api.statemachine.StateMachine;
import java.util.List;

/**
 * A command as a replica applied it.
 *
 * @param index ordinal in the log
 * @param epoch of the entry that carries it
 * @param timeNanos consensus time
 * @param command its bytes
 * @param outcome what it came to
 * @param cancelled what its calls of {@code cancel} were answered
 */
record Applied(
    long index,
    long epoch,
    long timeNanos,
    byte[] command,
    CommandOutcome outcome,
    List<Boolean> cancelled) {

  /** Applies it once more. */
  CommandOutcome again(StateMachine machine) {
    return ReplayContext.again(this).apply(machine, command.clone());
  }
}
