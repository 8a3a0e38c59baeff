// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.replica;

import io.quorate.core.port.ForwardingSink;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.runtime.shared.ApplyProgress;
import io.quorate.core.session.Nonce;
import io.quorate.core.session.SessionSlots;

/**
 * Keeps a command out of the log unless its session id still means the sender's session. Ids are
 * log indexes, so a group whose disks were rolled back issues them again, to other clients. The log
 * does not store the nonce of each command, so the apply loop cannot check it. Thread-safe.
 */
final class SessionNonceChecker {
  enum Verdict {
    /** The session is the sender's, or no session can ever have this id again. */
    SAFE,
    /** The id belongs to another session. */
    REUSED,
    /** An entry that is not applied yet may give the id to any client. */
    UNKNOWN
  }

  private record Match(long session, Nonce nonce) {}

  private final ApplyProgress progress;

  /** Avoids the table's lock. Races are harmless, because a match is immutable and stays safe. */
  private final SessionSlots<Match> matches = new SessionSlots<>();

  SessionNonceChecker(ApplyProgress progress) {
    this.progress = progress;
  }

  Verdict check(long session, Nonce nonce) {
    Match cached = matches.get(session);
    if (cached != null && cached.session == session && cached.nonce.equals(nonce)) {
      return Verdict.SAFE;
    }
    // Read the index first, so that the table is at least as recent.
    boolean applied = session <= progress.appliedIndex();
    Nonce actual = progress.sessionTable().findNonce(session);
    if (actual == null) {
      return applied ? Verdict.SAFE : Verdict.UNKNOWN;
    }
    if (!actual.equals(nonce)) {
      return Verdict.REUSED;
    }
    matches.set(session, new Match(session, nonce));
    return Verdict.SAFE;
  }

  static Refusal lost(long session) {
    return Refusal.of(
        RefusalCode.SESSION_EXPIRED,
        "session " + session + " is closed, expired or was lost in a rollback. Open a new session");
  }

  /**
   * Answers a command of an {@linkplain Verdict#UNKNOWN unknown} session from the result of a
   * keep-alive. The replica cannot decide alone, because it may be a new or deposed leader. Nor can
   * it wait for the session's index, which a group that was rolled back may never reach.
   */
  record LookupReply(long session, ReplySink sink) implements ForwardingSink {
    @Override
    public void done(long tag, long index, long epoch, byte[] missingSessions) {
      sink.refused(
          tag,
          missingSessions.length > 0
              ? lost(session)
              : Refusal.of(
                  RefusalCode.OUT_OF_ORDER,
                  "the leader did not know session " + session + " yet. Resend the command"));
    }
  }
}
