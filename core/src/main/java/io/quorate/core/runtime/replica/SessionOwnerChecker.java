// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.replica;

import io.quorate.core.log.Bytes;
import io.quorate.core.log.CommandKind;
import io.quorate.core.port.SubmitRequest;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.runtime.shared.ApplyProgress;
import io.quorate.core.session.Nonce;
import io.quorate.core.session.OpenSessionCommand;
import io.quorate.core.session.SessionOwner;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Rejects commands for the sessions of other callers before they are logged. Thread-safe.
 *
 * <p>Any caller may repeat a ticket. It first reopens the session with the ticket's random nonce,
 * which proves that the owner has shared the session. Only this replica remembers the proof, so a
 * leader change makes the outcome indeterminate until the ticket is repeated again.
 */
final class SessionOwnerChecker {
  private static final int TICKET_HOLDERS_MAX = 16_384;

  private record TicketHolder(SessionOwner caller, Nonce nonce) {}

  private final ApplyProgress progress;
  private final Set<TicketHolder> ticketHolders = new LinkedHashSet<>(); // Oldest first.

  SessionOwnerChecker(ApplyProgress progress) {
    this.progress = progress;
  }

  /** Returns the refusal, or null if the caller may submit the command. */
  @Nullable Refusal check(SessionOwner caller, SubmitRequest command) {
    if (caller.mayUseAll()) {
      return null;
    }
    CommandKind kind = command.kind();
    byte[] payload = command.buffer();
    int offset = command.offset();
    // A ticket contains the timeout, and thus the owner. A new leader's table may lag behind.
    if (kind == CommandKind.OPEN_SESSION
        && command.length() == OpenSessionCommand.BYTES
        && !caller.mayUse(OpenSessionCommand.ttlNanosOf(payload, offset))) {
      remember(new TicketHolder(caller, OpenSessionCommand.nonceOf(payload, offset)));
    }
    if (kind == CommandKind.KEEP_ALIVE) {
      Refusal refusal = null;
      for (int at = 0; refusal == null && at + Long.BYTES <= command.length(); at += Long.BYTES) {
        refusal = checkUse(caller, Bytes.getLong(payload, offset + at));
      }
      return refusal;
    }
    return kind.usesSession() ? checkUse(caller, command.session()) : null;
  }

  private synchronized void remember(TicketHolder holder) {
    ticketHolders.remove(holder);
    ticketHolders.add(holder);
    if (ticketHolders.size() > TICKET_HOLDERS_MAX) {
      ticketHolders.remove(ticketHolders.iterator().next());
    }
  }

  private synchronized boolean holdsTicket(SessionOwner caller, long session) {
    Nonce nonce = progress.sessionTable().findNonce(session);
    return nonce != null && ticketHolders.contains(new TicketHolder(caller, nonce));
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
    return caller.mayUse(ttlNanos) || holdsTicket(caller, session)
        ? null
        : Refusal.of(
            RefusalCode.SESSION_EXPIRED,
            "session " + session + " belongs to another caller. Open a new session");
  }
}
