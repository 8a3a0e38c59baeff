// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.lifecycle;

import org.jspecify.annotations.Nullable;

/** Thrown if a replica must not start. The message tells the operator how to proceed. */
public final class StartRefusedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** The reason for a refusal. */
  public enum Reason {
    /** The directory was created with another backend, and no switch explains that. */
    OTHER_BACKEND,
    /** The directory has missed a switch, and its own backend can no longer be used. */
    MISSING_SETTINGS,
    /** The directory was switched, and the configuration leads to a log that is not its own. */
    OTHER_HISTORY,
    /** All addresses have changed, and no operator has declared a move or a copy. */
    UNDECLARED_MOVE,
    /** The group that should be created exists already. */
    DUPLICATE_GROUP,
    /** There is no data, and the configuration does not allow creating a group. */
    UNINITIALIZED,
    /** The object store cannot be used. */
    STORE_UNAVAILABLE
  }

  private final Reason reason;

  StartRefusedException(Reason reason, String message) {
    this(reason, message, null);
  }

  StartRefusedException(Reason reason, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.reason = reason;
  }

  /** Returns the reason for the refusal. */
  public Reason reason() {
    return reason;
  }
}
