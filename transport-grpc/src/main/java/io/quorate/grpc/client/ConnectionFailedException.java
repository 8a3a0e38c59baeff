// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.client;

import io.quorate.grpc.ConnectionProblem;
import java.io.IOException;

/** Signals that a connection to a replica failed. {@link #problem} gives the cause and the fix. */
public final class ConnectionFailedException extends IOException {
  private static final long serialVersionUID = 1L;

  @SuppressWarnings("serial") // never serialized
  private final ConnectionProblem problem;

  ConnectionFailedException(ConnectionProblem problem) {
    super(problem.text());
    this.problem = problem;
  }

  ConnectionFailedException(ConnectionProblem.Kind kind, String text) {
    this(new ConnectionProblem(kind, text));
  }

  /** Returns the reason for the failure. */
  public ConnectionProblem problem() {
    return problem;
  }
}
