// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.plugin;

import java.io.IOException;

/** Thrown when a replica denies access to a client. The message names the missing permission. */
public final class NotAllowed extends IOException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates an exception whose message names the client, the operation and the setting to change.
   */
  public NotAllowed(String message, Throwable cause) {
    super(message, cause);
  }
}
