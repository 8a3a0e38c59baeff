// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.effect;

import java.io.IOException;
import java.time.Duration;
import java.util.Objects;

/**
 * Thrown by an {@link EffectHandler} when the external service asks for a delay, for example
 * because of a rate limit. The attempt counts as failed. The next attempt waits for at least the
 * requested delay, up to a maximum of {@link EffectOptions#longestPause}.
 */
public final class RetryLaterException extends IOException {
  private static final long serialVersionUID = 1;

  /** The requested delay. */
  private final Duration delay;

  /** Creates an exception with a message for the operator and the requested delay. */
  public RetryLaterException(String message, Duration delay) {
    super(message);
    this.delay = Objects.requireNonNull(delay, "delay");
  }

  /** Returns the requested delay before the next attempt. */
  public Duration delay() {
    return delay;
  }
}
