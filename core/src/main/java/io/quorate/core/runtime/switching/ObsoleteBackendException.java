// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.switching;

/**
 * Thrown at startup if the data directory's backend cannot be started safely, and a peer already
 * runs a later one. For example, the old bucket may have been deleted while this replica was down.
 */
public final class ObsoleteBackendException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** Creates an exception with the reason why the backend must not be started. */
  public ObsoleteBackendException(String reason) {
    super(reason);
  }

  /** Creates an exception from the failure to open the backend. */
  public ObsoleteBackendException(RuntimeException cause) {
    super(cause.getMessage(), cause);
  }
}
