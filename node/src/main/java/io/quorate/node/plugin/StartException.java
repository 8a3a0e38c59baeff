// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.plugin;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a replica cannot start for a reason that the operator can fix, such as a port in use
 * or a data directory that is read-only or belongs to another node. The message is shown to the
 * operator, and states the problem and the fix in one sentence.
 */
public final class StartException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Whether the cause is outside this machine. */
  private final boolean retryable;

  /** Creates an exception whose message states the problem and the fix. */
  public StartException(String message) {
    this(message, null);
  }

  /** Creates an exception with a cause. The message states the problem and the fix. */
  public StartException(String message, @Nullable Throwable cause) {
    this(message, cause, false);
  }

  private StartException(String message, @Nullable Throwable cause, boolean retryable) {
    super(message, cause);
    this.retryable = retryable;
  }

  /** Returns an exception for a cause outside this machine, such as DNS or an object store. */
  public static StartException retryable(String message, @Nullable Throwable cause) {
    return new StartException(message, cause, true);
  }

  /** Returns true if a later start may succeed without a change on this machine. */
  public boolean isRetryable() {
    for (Throwable cause = this; cause != null; cause = cause.getCause()) {
      if (cause instanceof StartException start && start.retryable) {
        return true;
      }
    }
    return false;
  }
}
