// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.effect;

/**
 * Thrown by an {@link EffectHandler} to report a permanent failure. The effect becomes a dead
 * letter and is not retried until an operator requests it.
 */
public final class GivenUp extends Exception {
  private static final long serialVersionUID = 1;

  /** Creates an exception with a message for the operator. */
  public GivenUp(String message) {
    super(message);
  }

  /** Creates an exception with a message for the operator and a cause. */
  public GivenUp(String message, Throwable cause) {
    super(message, cause);
  }
}
