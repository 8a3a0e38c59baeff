// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.replica;

import io.quorate.core.log.Bytes;
import io.quorate.core.log.CommandKind;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.runtime.shared.ApplyProgress;
import io.quorate.core.session.Nonce;
import io.quorate.core.session.OpenSessionCommand;
import io.quorate.core.session.SessionOwner;
import org.jspecify.annotations.Nullable;

/** Rejects commands for the sessions of other callers before they are logged. Thread-safe. */
record SessionOwnerChecker(ApplyProgress progress) {
  /** Returns the refusal, or null if the caller may submit the command. */
  @Nullable Refusal check(
      SessionOwner caller, CommandKind kind, long session, byte[] payload, int offset, int bytes) {
    if (caller.equals(SessionOwner.REPLICA)) {
      return null;
    }
    if (kind == CommandKind.OPEN_SESSION && bytes == OpenSessionCommand.BYTES) {
      return checkReopen(caller, OpenSessionCommand.nonceOf(payload, offset));
    }
    if (kind == CommandKind.KEEP_ALIVE) {
      Refusal refusal = null;
      for (int at = 0; refusal == null && at + Long.BYTES <= bytes; at += Long.BYTES) {
        refusal = checkUse(caller, Bytes.getLong(payload, offset + at));
      }
      return refusal;
    }
    return kind.usesSession() ? checkUse(caller, session) : null;
  }

  /** A leader that lags behind may miss the session. Reopening never changes its owner, though. */
  private @Nullable Refusal checkReopen(SessionOwner caller, Nonce nonce) {
    return caller.mayUse(progress.sessionTable().findTtlNanos(nonce))
        ? null
        : Refusal.of(
            RefusalCode.NOT_AUTHORIZED,
            "the session belongs to another caller. Use the credentials that opened it");
  }

  private @Nullable Refusal checkUse(SessionOwner caller, long session) {
    // The id of a session is the index of the command that opened it. If that index was applied
    // before the lookup, a missing session can never appear.
    boolean applied = session <= progress.appliedIndex();
    long ttlNanos = progress.sessionTable().findTtlNanos(session);
    if (ttlNanos == 0 && !applied) {
      return Refusal.of(
          RefusalCode.NOT_READY, "this replica does not know session " + session + " yet");
    }
    // Report an expiry, so that a client whose name has changed continues in a new session.
    return caller.mayUse(ttlNanos)
        ? null
        : Refusal.of(
            RefusalCode.SESSION_EXPIRED,
            "session " + session + " belongs to another caller. Open a new session");
  }
}
