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

  /** Creates an exception whose message states the problem and the fix. */
  public StartException(String message) {
    this(message, null);
  }

  /** Creates an exception with a cause. The message states the problem and the fix. */
  public StartException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
