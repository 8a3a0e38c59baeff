// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.session;

import io.quorate.api.SessionOptions;

/** The replicated state of one client session, stored as a row of the {@link SessionTable}. */
final class Session {
  final long id;
  final long openedEpoch;
  final Nonce nonce;
  final SessionOptions.Order order;
  final long ttlNanos;
  final ResultCache window;

  /**
   * The revision of the session table in which this row may be modified in place. Rows from older
   * revisions are shared with a snapshot and must be copied first.
   */
  final int revision;

  /** The consensus time of the last activity. It never decreases. */
  long lastActiveNanos;

  Session(
      long id,
      long openedEpoch,
      Nonce nonce,
      SessionOptions.Order order,
      long ttlNanos,
      long lastActiveNanos,
      ResultCache window,
      int revision) {
    this.id = id;
    this.openedEpoch = openedEpoch;
    this.nonce = nonce;
    this.order = order;
    this.ttlNanos = ttlNanos;
    this.lastActiveNanos = lastActiveNanos;
    this.window = window;
    this.revision = revision;
  }

  /** Returns a deep copy of this session for the given copy-on-write revision. */
  Session copy(int newRevision) {
    return new Session(
        id, openedEpoch, nonce, order, ttlNanos, lastActiveNanos, window.copy(), newRevision);
  }

  boolean isOrdered() {
    return order == SessionOptions.Order.SUBMISSION;
  }

  void touch(long timeNanos) {
    lastActiveNanos = Math.max(lastActiveNanos, timeNanos);
  }

  /**
   * Returns the consensus time at which the session may expire. Inactivity before {@code
   * graceNanos} does not count.
   */
  long deadlineNanos(long graceNanos) {
    long from = Math.max(lastActiveNanos, graceNanos);
    long deadline = from + ttlNanos;
    return from > 0 && deadline < 0 ? Long.MAX_VALUE : deadline;
  }
}
