// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.verify;

import io.quorate.core.verify.ResultHashHistory.Comparison;
import io.quorate.core.verify.VerificationMessage.Request;
import io.quorate.core.verify.VerificationMessage.Response;
import org.jspecify.annotations.Nullable;

/** Tracks one peer's response in the current round of a {@link MajorityResultChecker}. */
final class PeerVerificationState {
  static final long RETRY_NANOS = 250_000_000;

  /**
   * How long to wait for the peer's response. After that, this replica may serve as the leader or
   * save a snapshot without that peer's confirmation.
   */
  static final long TIMEOUT_NANOS = 2_000_000_000;

  enum State {
    /** The peer has not answered yet. */
    PENDING,
    /** The peer has the same results and digest, or the same state. */
    AGREES,
    /** No mismatch was found, but the peer no longer has hashes for the whole range. */
    ABSTAINS,
    /** The peer has different results, and further requests are locating the first mismatch. */
    NARROWING,
    /** The peer has different results, and the states are being compared. */
    COMPARING,
    /** The peer has different results, and the mismatch cannot be located more precisely. */
    DIFFERS
  }

  private State state = State.PENDING;
  private boolean reachable = true;
  private @Nullable Request request;
  private @Nullable Divergence difference;

  /**
   * The result mismatch that was found before the peer reconnected. It remains in effect until the
   * peer responds again.
   */
  private @Nullable Divergence inherited;

  // The index range in which the peer's results match the local ones. Used if the peer has hashes
  // for only part of the requested range.
  private long equalFrom;
  private long equalTo;
  private boolean equalDigest;

  /**
   * Whether an operator preferred the local state to that of this peer, which is still suspended.
   */
  boolean overruled;

  private boolean agreedLastRound;
  private boolean differedLastRound;
  private boolean wasCongested;
  private long sendNanos;
  private long timeoutNanos;

  /**
   * Creates the state for a new connection.
   *
   * @param previous the state of the peer's previous connection, or null if there is none
   */
  PeerVerificationState(@Nullable PeerVerificationState previous) {
    inherited = previous == null ? null : previous.difference();
  }

  State state() {
    return state;
  }

  @Nullable Divergence difference() {
    return state == State.PENDING ? inherited : difference;
  }

  boolean isReachable() {
    return reachable;
  }

  void setReachable(boolean reachable) {
    this.reachable = reachable;
  }

  /** Returns true if the peer is reachable and its response is still outstanding. */
  boolean isAwaited() {
    return reachable && isOpen();
  }

  /**
   * Returns true if the peer confirmed the previous round, and nothing suggests that it will not
   * now.
   */
  boolean isLikelyToAgree() {
    return agreedLastRound
        && reachable
        && !overruled
        && (state == State.PENDING || state == State.AGREES);
  }

  /** Returns true if the only reason to ask this peer would be to reach a majority. */
  boolean isSpare() {
    return request == null
        && reachable
        && !agreedLastRound
        && !differedLastRound
        && inherited == null;
  }

  /** Discards the peer's response before a new round. */
  void reset() {
    agreedLastRound = state == State.AGREES;
    differedLastRound = difference() != null;
    state = State.PENDING;
    request = null;
    difference = null;
    inherited = null;
  }

  /**
   * Returns the verification request to send or resend to the peer now, or null if there is nothing
   * to send.
   */
  @Nullable Request poll(Request roundRequest, boolean congested, long nowNanos) {
    if (!isOpen()) {
      return null;
    }
    if (request == null) {
      scheduleRequest(roundRequest, nowNanos);
    } else if (wasCongested && !congested) {
      scheduleRequest(request, nowNanos); // One lost request must not count as a timeout.
    }
    if (nowNanos < sendNanos) {
      return null;
    }
    wasCongested = congested;
    boolean timedOut = !congested && nowNanos >= timeoutNanos;
    reachable &= !timedOut;
    sendNanos = nowNanos + (timedOut || congested ? TIMEOUT_NANOS : RETRY_NANOS);
    return request;
  }

  long deadlineNanos() {
    return isOpen() && request != null ? sendNanos : Long.MAX_VALUE;
  }

  /** Returns true if the response belongs to the pending request. */
  boolean expects(Response response) {
    return isOpen() && response.request().equals(request);
  }

  /**
   * Records how the peer's response compares with the local results.
   *
   * @param own the digest that the request asked for
   * @param theirs the peer's digest at that slot, if it is comparable
   */
  void onResponse(
      Request sentRequest, Comparison results, StateDigest own, StateDigest theirs, long nowNanos) {
    Divergence found = results.difference();
    Divergence before = difference;
    if (found != null && (before == null || found.width() < before.width())) {
      difference = found;
      state = found.width() == 1 ? State.COMPARING : State.NARROWING;
      scheduleRequest(new Request(sentRequest.slot(), found.after(), found.through(), 0), nowNanos);
    } else if (before != null) {
      state = State.COMPARING;
    } else if (theirs.exists() && theirs.value() != own.value()) {
      difference = Divergence.ofDigest(own, theirs.value());
      state = State.DIFFERS;
    } else {
      boolean complete = results.from() <= sentRequest.from() && theirs.exists() == own.exists();
      state = complete ? State.AGREES : State.ABSTAINS;
      equalFrom = results.from();
      equalTo = results.to();
      equalDigest = theirs.exists();
    }
  }

  /**
   * Returns true if this peer agrees with the local results in the range where another peer
   * reported a mismatch. This can be the case even if this peer has hashes for only part of the
   * verified range.
   */
  boolean refutes(Divergence other) {
    return other.inDigest()
        ? equalDigest
        : equalFrom <= other.after() && other.through() <= equalTo;
  }

  /** Records the outcome of comparing the states. */
  void onStatesCompared(StateComparator.Outcome outcome) {
    if (outcome == StateComparator.Outcome.EQUAL) {
      state = State.AGREES;
      difference = null;
    } else if (outcome == StateComparator.Outcome.DIFFERENT && state == State.COMPARING) {
      state = State.DIFFERS;
    }
  }

  private void scheduleRequest(Request next, long nowNanos) {
    request = next;
    sendNanos = nowNanos;
    timeoutNanos = nowNanos + TIMEOUT_NANOS;
  }

  private boolean isOpen() {
    return state == State.PENDING || state == State.NARROWING;
  }
}
