// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.core.protocol.StopReason;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when the state machine cannot apply the next entry. The replica must stop, but its files
 * are intact. The message gives the command, the cause and the fix.
 */
public final class FatalApplyException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final StopReason stopReason;

  /**
   * Creates the exception.
   *
   * @param cause the exception thrown by the state machine, or null if there is none
   */
  public FatalApplyException(String message, @Nullable Throwable cause) {
    this(StopReason.STATE_MACHINE_FAILED, message, cause);
  }

  public FatalApplyException(StopReason stopReason, String message, @Nullable Throwable cause) {
    super(
        message
            + (stopReason == StopReason.STORAGE_FAILED
                ? ""
                : ". See docs/using/changing-your-state-machine.md"),
        cause);
    this.stopReason = stopReason;
  }

  public StopReason stopReason() {
    return stopReason;
  }
}
