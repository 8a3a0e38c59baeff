// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.error;

/**
 * The state machine threw an exception while handling a command or query. A command fails the same
 * way on every replica, and changes made before the exception are not rolled back. A failed query
 * changes nothing.
 */
public final class CommandFailed extends ConsensusException {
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
