// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.snapshot;

import java.io.IOException;

/**
 * Thrown if an intact snapshot belongs to another group or state machine, or needs a newer release.
 * Fetching it again does not help.
 */
public final class SnapshotMismatchException extends IOException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception whose message gives the mismatch and the fix. */
  public SnapshotMismatchException(String message) {
    super(message);
  }
}
