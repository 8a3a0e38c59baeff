// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import org.jspecify.annotations.Nullable;

/** Receives the failures of the state machine that do not halt the replica. Must be thread-safe. */
public interface FailureListener {
  /**
   * Reports a failed call.
   *
   * @param cause the exception, or null if there was none
   */
  void onFailure(String message, @Nullable Throwable cause);

  /** Reports a failed command of a timer or effect handler, for which no caller waits. */
  default void onBackgroundFailure(String message, @Nullable Throwable cause) {
    onFailure(message, cause);
  }
}
