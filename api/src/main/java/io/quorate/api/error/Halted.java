// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.error;

/** The replica has halted because it is unsafe to continue. Try another replica. */
public final class Halted extends ConsensusException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception with the given message. */
  public Halted(String message) {
    super(message);
  }

  @Override
  public Outcome outcome() {
    return Outcome.NOT_APPLIED;
  }
}
