// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.api.error.CommandRejected;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.session.FailureText;

/** Thrown if the state machine fails on a query. It affects only the caller, not the replica. */
public final class QueryFailedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient Refusal refusal;

  private QueryFailedException(Refusal refusal, Throwable cause) {
    super(refusal.text(), cause);
    this.refusal = refusal;
  }

  /** Reports what the state machine threw, unless it is a deliberate rejection, and wraps it. */
  static QueryFailedException report(Throwable thrown, FailureListener listener) {
    if (!(thrown instanceof CommandRejected)) {
      listener.onFailure("a query failed in the state machine", thrown);
    }
    return new QueryFailedException(
        Refusal.of(RefusalCode.COMMAND_FAILED, FailureText.encode(thrown)), thrown);
  }

  /** Returns the error response to send to the client that issued the query. */
  public Refusal refusal() {
    return refusal;
  }
}
