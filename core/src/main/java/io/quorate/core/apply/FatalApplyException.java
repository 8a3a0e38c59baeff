// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when this replica's state machine cannot go on with the log. The replica must stop; its
 * files are intact. The message gives the command, the cause and the fix.
 */
public final class FatalApplyException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates the exception.
   *
   * @param cause what the state machine threw; null if it threw nothing
   */
  public FatalApplyException(String message, @Nullable Throwable cause) {
    super(message + ". See docs/upgrading.md", cause);
  }
}
