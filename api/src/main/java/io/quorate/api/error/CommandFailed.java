// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.error;

import io.quorate.api.error.ConsensusException.Outcome;

/**
 * The state machine threw an exception while handling a command or query. A command fails the same
 * way on every replica. Its timers, effects, events and {@code RocksState} writes are discarded,
 * but its changes to the state machine's own objects remain. A failed query changes nothing. Unless
 * this is a {@link CommandRejected}, it usually indicates a bug.
 *
 * <p>A command whose result is null or too large also fails with this exception. It ran to its end,
 * so all its changes remain.
 *
 * <p>A command that an operator has skipped with {@code state-machine.skip} also fails with this
 * exception. It changed nothing, but its outcome is still {@link Outcome#APPLIED}: it has a
 * position in the log, and a retry would crash the state machine again.
 */
public sealed class CommandFailed extends ConsensusException permits CommandRejected {
  private static final long serialVersionUID = 1L;

  /** Creates an exception with the given message. */
  public CommandFailed(String message) {
    super(message);
  }

  @Override
  public Outcome outcome() {
    return Outcome.APPLIED;
  }
}
