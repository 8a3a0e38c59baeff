// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import static io.quorate.core.client.ClientTimer.NEVER;

/** Decides when a session resends its pending commands. Guarded by the session's lock. */
final class ResendTimer {
  private static final int DOUBLINGS_MAX = 2;

  /**
   * The assumed throughput of a slow link or disk. The timeout is extended by the time needed to
   * transfer the in-flight bytes at this rate.
   */
  private static final long SLOW_BYTES_PER_SECOND = 4L << 20;

  private static final long PAUSE_NANOS_PER_BYTE = 1_000;

  private final SendWindow window;
  private final ClientTimer.Entry session;
  private final long attemptNanos;
  private final long probeDelayNanos;
  private long resendNanos = NEVER;
  private long progressNanos;
  private int backoffExponent;

  ResendTimer(
      SendWindow window, ClientTimer.Entry session, long attemptNanos, long probeDelayNanos) {
    this.window = window;
    this.session = session;
    this.attemptNanos = attemptNanos;
    this.probeDelayNanos = probeDelayNanos;
  }

  boolean isScheduled() {
    return resendNanos != NEVER;
  }

  void schedule(long atNanos) {
    resendNanos = atNanos;
    session.runBy(atNanos);
  }

  /** A local event must not postpone a timeout, or a series of them would prevent the resend. */
  void restartIfNothingIsSent(long nowNanos) {
    if (!window.hasSentCalls()) {
      restart(nowNanos);
    }
  }

  private void restart(long nowNanos) {
    progressNanos = nowNanos;
  }

  void onResponse(long nowNanos) {
    restart(nowNanos);
    backoffExponent = 0;
  }

  /** Updates the timer before a call is added. */
  void onSubmit(long nowNanos, long deadlineNanos) {
    if (window.size() == 0) {
      restart(nowNanos);
    }
    session.runBy(Math.min(deadlineNanos, nowNanos + probeDelayNanos));
  }

  /**
   * Returns true if the leader has been unresponsive for so long that the client should ask the
   * other replicas whether there is a new leader.
   */
  boolean shouldProbeForLeader(long nowNanos) {
    return isAwaitingResponse() && nowNanos - progressNanos >= probeDelayNanos;
  }

  /** If the current attempt has timed out, schedules a resend and returns true. */
  boolean checkTimeout(long nowNanos) {
    boolean timedOut = isAwaitingResponse() && nowNanos - progressNanos >= timeoutNanos();
    if (timedOut) {
      backoffExponent = Math.min(backoffExponent + 1, DOUBLINGS_MAX);
      resendNanos = nowNanos;
    }
    return timedOut;
  }

  /** Returns the time to add to the backoff, because even refusing a large command is expensive. */
  long overloadPauseNanos() {
    PendingSessionCommand first = window.get(window.lowestSequence());
    return first == null || !window.isDrained()
        ? 0
        : Math.min(attemptNanos / 2, first.command.length * PAUSE_NANOS_PER_BYTE);
  }

  /** If the scheduled resend is due, clears it and returns true. */
  boolean takeResend(long nowNanos) {
    boolean due = resendNanos <= nowNanos;
    if (due) {
      resendNanos = NEVER;
      restart(nowNanos);
    }
    return due;
  }

  /**
   * Returns when the session must run next, which is no later than {@code latestNanos}. A session
   * with commands runs at least once per probe delay, so that responses need not reschedule it.
   */
  long nextDeadline(long nowNanos, long latestNanos) {
    long due = Math.min(latestNanos, resendNanos);
    if (isAwaitingResponse()) {
      due = Math.min(due, progressNanos + timeoutNanos());
    }
    long probeNanos =
        (nowNanos - progressNanos < probeDelayNanos ? progressNanos : nowNanos) + probeDelayNanos;
    return window.size() == 0 ? due : Math.min(due, probeNanos);
  }

  private boolean isAwaitingResponse() {
    return window.size() > 0 && !isScheduled();
  }

  /**
   * Returns the attempt timeout. It doubles after each timeout, so that an overloaded replica is
   * not flooded with resends.
   */
  private long timeoutNanos() {
    return (attemptNanos + window.sentBytes() * 1_000_000_000 / SLOW_BYTES_PER_SECOND)
        << backoffExponent;
  }
}
