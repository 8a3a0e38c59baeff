// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.outbox;

import io.quorate.api.statemachine.QueryContext;

/** A query that reads timers and side effects instead of the user's state machine. */
@FunctionalInterface
public interface OutboxQuery {
  /** Runs the query. The apply loop calls this between entries. */
  byte[] answer(Outbox outbox, QueryContext now);
}
