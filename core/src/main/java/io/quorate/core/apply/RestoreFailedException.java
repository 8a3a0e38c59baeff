// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Thrown if the state machine cannot restore a snapshot, although its stream did not fail. */
public final class RestoreFailedException extends IOException {
  private static final long serialVersionUID = 1L;

  RestoreFailedException(String stateMachine, String problem, @Nullable Throwable cause) {
    super("restore() of the state machine " + stateMachine + " " + problem, cause);
  }
}
