// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.error;

/**
 * The session was not opened because the group has reached its session limit. Sessions are
 * long-lived, so retrying rarely helps. Close some sessions or raise {@code sessions.max}.
 */
public final class TooManySessions extends ConsensusException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception with the given message. */
  public TooManySessions(String message) {
    super(message);
  }

  @Override
  public Outcome outcome() {
    return Outcome.NOT_APPLIED;
  }
}
