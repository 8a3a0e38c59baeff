// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

/**
 * Thrown if the state cannot be captured or written. No snapshot is created, and the replica
 * continues.
 */
public final class SnapshotFailedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private boolean postponed;

  SnapshotFailedException(String stateMachine, Throwable cause) {
    super("the state machine " + stateMachine + " cannot save its state: " + cause, cause);
  }

  /** Creates an exception that explains why no snapshot may be taken. */
  public SnapshotFailedException(String reason) {
    super(reason);
  }

  static SnapshotFailedException postponed(String reason) {
    SnapshotFailedException exception = new SnapshotFailedException(reason);
    exception.postponed = true;
    return exception;
  }

  /**
   * Returns true if the snapshot did not fail but was postponed until an operator activates the new
   * state machine version.
   */
  public boolean isPostponed() {
    return postponed;
  }
}
