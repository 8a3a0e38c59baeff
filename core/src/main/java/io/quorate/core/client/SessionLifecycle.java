// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.error.Closed;
import io.quorate.api.error.ConsensusException;
import io.quorate.core.protocol.Refusal;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a session ends, by expiry, closing or disuse, and what happens to its pending
 * commands. Guarded by the session's lock.
 */
final class SessionLifecycle {
  private final long id;
  private final SendWindow window;

  /** The managed session that uses this session, or null if the application opened it. */
  private final @Nullable ManagedSession owner;

  private boolean closed;
  private @Nullable Refusal expired;
  private boolean unreachable;
  private boolean shared;

  SessionLifecycle(long id, SendWindow window, @Nullable ManagedSession owner) {
    this.id = id;
    this.window = window;
    this.owner = owner;
  }

  boolean hasEnded() {
    return expired != null || closed;
  }

  /** Returns the error for new commands, or null if the session is still open. */
  @Nullable ConsensusException closedError() {
    if (expired != null) {
      return ClientErrorMapper.ofCommand(expired);
    }
    return closed ? new Closed("session " + id + " is closed") : null;
  }

  void onSubmit(PendingSessionCommand call) {
    shared |= call.hasRetryTicket;
  }

  /** Returns true if another client may need the session: it has issued a ticket. */
  boolean isShared() {
    return shared;
  }

  /** Records that the application has dropped the session without closing it. */
  void onUnreachable() {
    unreachable = true;
  }

  /** An idle managed session is closed instead of renewed, so that it causes no more writes. */
  boolean shouldRelease(boolean keepAliveDue) {
    return window.size() == 0 && (unreachable || (keepAliveDue && owner != null));
  }

  /** Ends the session, and returns the commands that the caller must fail. */
  List<PendingSessionCommand> close() {
    closed = true;
    return window.drain();
  }

  /**
   * Returns true if the session ends as soon as this command is refused as expired. A managed
   * session waits for a response that proves that its remaining commands were not applied.
   *
   * @param refused null if the command was answered earlier
   */
  boolean expiresWith(@Nullable PendingSessionCommand refused) {
    return owner == null || (refused != null && !refused.mayApplyBeforeExpiry());
  }

  /**
   * Ends the session, and returns the commands that the caller must fail. The others move to the
   * owner's next session.
   */
  List<PendingSessionCommand> expire(Refusal refusal) {
    expired = expired == null ? refusal : expired;
    List<PendingSessionCommand> failed = new ArrayList<>();
    // The session is ordered and has not skipped any of these commands. If one of them was never
    // accepted, no later one can have been applied.
    boolean notApplied = false;
    for (PendingSessionCommand call : window.drain()) {
      notApplied |= !call.mayApplyBeforeExpiry();
      if (owner != null && notApplied) {
        owner.awaitSession(new PendingSessionCommand(call));
      } else {
        failed.add(call);
      }
    }
    return failed;
  }
}
