// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.error;

/**
 * The session is unknown or has expired. This command was not applied, but earlier in-flight
 * commands may have been.
 */
public final class SessionExpired extends ConsensusException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception with the given message. */
  public SessionExpired(String message) {
    super(message);
  }

  @Override
  public Outcome outcome() {
    return Outcome.NOT_APPLIED;
  }
}
