// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.error;

import java.time.Duration;

/** The command was rejected because a limit was reached. It was neither logged nor applied. */
public final class Overloaded extends ConsensusException {
  private static final long serialVersionUID = 1L;

  private final Duration retryAfter;

  /**
   * Creates an exception whose message names the limit.
   *
   * @param retryAfter the suggested delay before a retry
   */
  public Overloaded(String message, Duration retryAfter) {
    super(message);
    this.retryAfter = retryAfter;
  }

  /** Returns the suggested delay before a retry. */
  public Duration retryAfter() {
    return retryAfter;
  }

  @Override
  public Outcome outcome() {
    return Outcome.NOT_APPLIED;
  }
}
