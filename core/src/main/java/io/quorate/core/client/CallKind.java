// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

/** The type of a call, which determines its routing, its retries and its errors. */
enum CallKind {
  /** A command that is safe to repeat, because it is idempotent or belongs to a session. */
  COMMAND,
  /** A command that must not be resent once it may have been logged. */
  COMMAND_ONCE,
  /** A session command from a retry ticket. An earlier process may already have sent it. */
  TICKET_RETRY,
  /** A read that is routed to the leader. */
  READ,
  /** A read that any replica can serve. */
  READ_ANYWHERE;

  boolean isRead() {
    return this == READ || this == READ_ANYWHERE;
  }
}
