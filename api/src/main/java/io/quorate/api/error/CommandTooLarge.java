// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.error;

/** The request exceeds a configured size limit and was not logged. */
public final class CommandTooLarge extends ConsensusException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception with the given message. */
  public CommandTooLarge(String message) {
    super(message);
  }

  @Override
  public Outcome outcome() {
    return Outcome.NOT_APPLIED;
  }
}
