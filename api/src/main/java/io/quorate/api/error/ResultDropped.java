// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.error;

/**
 * The command was applied, but its result is unavailable. For example, the result is no longer
 * retained or cannot be decoded.
 */
public final class ResultDropped extends ConsensusException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception with the given message. */
  public ResultDropped(String message) {
    super(message);
  }

  @Override
  public Outcome outcome() {
    return Outcome.APPLIED;
  }
}
