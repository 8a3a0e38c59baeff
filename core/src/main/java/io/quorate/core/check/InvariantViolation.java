// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.check;

/** Indicates a bug, or a fault outside the failure model. The replica reports it and halts. */
public final class InvariantViolation extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception whose message describes the violation. */
  public InvariantViolation(String message) {
    super(message);
  }
}
