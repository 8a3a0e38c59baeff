// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.error;

/**
 * The outcome of the command is unknown, because the call timed out or the response, connection or
 * leader was lost. Submitting the command again may apply it twice.
 */
public final class Indeterminate extends ConsensusException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception with the given message. */
  public Indeterminate(String message) {
    super(message);
  }

  @Override
  public Outcome outcome() {
    return Outcome.INDETERMINATE;
  }
}
