// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.support;

/** Thrown if a command fails. The user sees only the message. */
public final class CommandFailure extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int exitCode;

  private CommandFailure(int exitCode, String message) {
    super(message, null, false, false);
    this.exitCode = exitCode;
  }

  /** Returns a runtime failure, which has exit status 1. */
  public static CommandFailure failed(String message) {
    return new CommandFailure(1, message);
  }

  /** Returns a usage error, which has exit status 2. */
  public static CommandFailure usageError(String message) {
    return new CommandFailure(2, message);
  }

  int exitCode() {
    return exitCode;
  }
}
