// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.support;

/** Thrown if a command fails. The user sees only the message. */
public final class CommandException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int exitCode;

  private CommandException(int exitCode, String message) {
    super(message, null, false, false);
    this.exitCode = exitCode;
  }

  /** Returns a runtime failure, which has exit status 1. */
  public static CommandException failed(String message) {
    return new CommandException(1, message);
  }

  /** Returns a usage error, which has exit status 2. */
  public static CommandException usageError(String message) {
    return new CommandException(2, message);
  }

  static CommandException outputLost() {
    return new CommandException(
        ErrorHandler.OUTPUT_LOST, ErrorHandler.CANNOT_WRITE + ". The output is incomplete");
  }

  int exitCode() {
    return exitCode;
  }
}
