// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.client;

import io.quorate.grpc.ConnectionFailureReason;
import java.io.IOException;

/** Signals that a connection to a replica failed. {@link #problem} gives the cause and the fix. */
public final class ConnectionFailedException extends IOException {
  private static final long serialVersionUID = 1L;

  @SuppressWarnings("serial") // never serialized
  private final ConnectionFailureReason problem;

  ConnectionFailedException(ConnectionFailureReason problem) {
    super(problem.text());
    this.problem = problem;
  }

  ConnectionFailedException(ConnectionFailureReason.Kind kind, String text) {
    this(new ConnectionFailureReason(kind, text));
  }

  /** Returns the reason for the failure. */
  public ConnectionFailureReason problem() {
    return problem;
  }
}
