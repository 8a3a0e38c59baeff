// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.core.protocol.Refusal;

/** Thrown if the state machine fails on a query. It affects only the caller, not the replica. */
public final class QueryFailedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient Refusal refusal;

  QueryFailedException(Refusal refusal, Throwable cause) {
    super(refusal.text(), cause);
    this.refusal = refusal;
  }

  /** Returns the error response to send to the client that issued the query. */
  public Refusal refusal() {
    return refusal;
  }
}
