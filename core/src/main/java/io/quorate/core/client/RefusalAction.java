// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.core.protocol.Refusal;
import io.quorate.core.time.Backoff;

/** The reaction of a client to a refused request. All retry loops use this table. */
enum RefusalAction {
  /** Reports the refusal, which is the group's final answer to all attempts. */
  COMPLETE,
  /** Fails the call. Its outcome is unknown if another attempt may have been logged. */
  REJECT,
  /** Like {@link #REJECT}, but no other replica would accept it, and later calls may succeed. */
  SKIP,
  /** Like {@link #REJECT}, for all commands of the session. */
  END_SESSION,
  /** Retries on the leader that the refusal names, without a pause. */
  REDIRECT,
  /** Retries on another replica. */
  FAIL_OVER,
  /** Like {@link #FAIL_OVER}, with pauses that grow slowly, because a backend switch is short. */
  AWAIT_SWITCH,
  /** Retries on the same replica, with fewer requests in flight. */
  THROTTLE,
  /** Retries on the same replica, which first needs the session's earlier commands. */
  RESEND;

  static RefusalAction of(Refusal refusal) {
    return switch (refusal.code()) {
      case COMMAND_FAILED, RESULT_DROPPED, STALE_SEQUENCE -> COMPLETE;
      case TOO_LARGE, SESSION_LIMIT, EPOCH_OVER -> REJECT;
      case UNSUPPORTED, NOT_AUTHORIZED, MALFORMED_COMMAND, VERSION_NOT_ACTIVE -> REJECT;
      case DISK_FULL -> SKIP;
      case SESSION_EXPIRED -> END_SESSION;
      case NOT_LEADER -> REDIRECT;
      case NOT_READY, ROLLED_BACK, HALTED, CLOSED, INDETERMINATE, NOT_COMMITTED -> FAIL_OVER;
      case SWITCHING -> AWAIT_SWITCH;
      case OVERLOADED -> THROTTLE;
      case OUT_OF_ORDER, WINDOW_FULL -> RESEND;
    };
  }

  /** Returns true if the next attempt goes to another replica. */
  boolean failsOver() {
    return this == REDIRECT || this == FAIL_OVER || this == AWAIT_SWITCH;
  }

  /** Returns true if the request is sent again. */
  boolean retries() {
    return failsOver() || this == THROTTLE || this == RESEND;
  }

  /** Advances the backoff, and returns the pause before the next attempt. */
  long pauseNanos(Backoff backoff) {
    if (this == AWAIT_SWITCH) {
      backoff.growSlowly();
    }
    return failsOver() ? backoff.nextDuringElection() : backoff.next();
  }
}
