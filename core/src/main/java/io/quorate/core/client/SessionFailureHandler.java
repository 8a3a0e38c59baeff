// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.error.ConsensusException;
import io.quorate.core.client.ClientSession.Attempt;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.time.Backoff;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * Handles the refusals and timeouts of a {@link ClientSession}: it fails a command, or schedules a
 * resend. It shares the session's state and lock. Commands that succeed at once never reach it.
 */
final class SessionFailureHandler {
  private final ClientSession session;
  private final Object lock;
  private final CallScheduler scheduler;
  private final SendWindow window;
  private final ResendTimer timer;
  private final KeepAliveTimer keepAlives;
  private final SessionLifecycle lifecycle;
  private final Backoff backoff;

  SessionFailureHandler(
      ClientSession session,
      Object lock,
      CallScheduler scheduler,
      SendWindow window,
      ResendTimer timer,
      KeepAliveTimer keepAlives,
      SessionLifecycle lifecycle,
      Backoff backoff) {
    this.session = session;
    this.lock = lock;
    this.scheduler = scheduler;
    this.window = window;
    this.timer = timer;
    this.keepAlives = keepAlives;
    this.lifecycle = lifecycle;
    this.backoff = backoff;
  }

  void onRefused(Attempt from, long sequence, Refusal refusal) {
    synchronized (lock) {
      PendingSessionCommand call = window.get(sequence);
      if (call != null) {
        call.onRefused(from.node, refusal);
      }
    }
    RefusalAction action = RefusalAction.of(refusal);
    switch (action) {
      case COMPLETE -> session.onResponse(sequence, null, ClientErrorMapper.ofCommand(refusal));
      case REJECT -> onRejected(from, sequence, refusal);
      case SKIP -> skip(from, sequence, refusal);
      case END_SESSION -> onSessionExpired(sequence, refusal);
      case REDIRECT, FAIL_OVER, AWAIT_SWITCH -> failOver(from, refusal, action);
      case THROTTLE, RESEND -> onDeferred(from, sequence, refusal, action);
    }
  }

  private void onDeferred(Attempt from, long sequence, Refusal refusal, RefusalAction action) {
    long extraNanos;
    synchronized (lock) {
      if (from.isCurrent()) {
        window.onDeferred(sequence, refusal, scheduler.nowNanos());
      }
      if (action == RefusalAction.THROTTLE) {
        keepAlives.onCommandRefused();
      }
      if (window.isDraining()) {
        return;
      }
      extraNanos = timer.overloadPauseNanos();
    }
    resendAfter(from, pause -> action.pauseNanos(pause) + extraNanos);
  }

  /**
   * Handles a permanent refusal from one replica. Limits and access rules can differ between
   * replicas, so the client tries the other replicas if an earlier attempt may have been applied.
   * After one refusal per replica, the command is abandoned so that it cannot block the session
   * forever. Later commands acknowledge its sequence number, which lets the group skip it.
   */
  private void onRejected(Attempt from, long sequence, Refusal refusal) {
    int replicas = scheduler.router().nodes().size();
    PendingSessionCommand call;
    ConsensusException failure = null;
    Attempt sentTo = null;
    synchronized (lock) {
      call = window.unanswered(sequence);
      if (call != null && (call.unresolvedSends == 0 || ++call.rejections >= replicas)) {
        failure = call.errorOf(refusal);
        call.abandoned = true;
        sentTo = session.retire(call, false);
      }
    }
    if (call == null) {
      resendAfter(from, _ -> 0);
    } else if (failure == null) {
      failOver(from, refusal, RefusalAction.FAIL_OVER);
    } else {
      // Schedule the resend first, or the caller's next command could be sent twice.
      resendAfter(from, _ -> 0);
      ClientSession.complete(call, sentTo, null, failure);
    }
  }

  /**
   * Abandons a command so that it does not block later ones, even if its outcome is unknown. They
   * acknowledge its sequence number, which lets the group skip it.
   */
  private void skip(Attempt from, long sequence, Refusal refusal) {
    PendingSessionCommand call;
    ConsensusException failure;
    synchronized (lock) {
      call = window.unanswered(sequence);
      if (call == null || !from.isCurrent()) {
        return; // The current attempt gets its own response.
      }
      failure = call.errorOf(refusal);
      keepAlives.onCommandRefused();
      window.onSkipped(call, scheduler.nowNanos());
      session.retire(call, false);
    }
    call.future.setFailure(failure);
  }

  /** Resends the pending commands to another replica. */
  private void failOver(Attempt from, Refusal refusal, RefusalAction action) {
    boolean current;
    synchronized (lock) {
      current = from.isCurrent();
    }
    boolean known = current && scheduler.router().failOver(from.node, refusal.leader());
    boolean immediately = known && action == RefusalAction.REDIRECT;
    resendAfter(from, pause -> immediately && pause.trySkip() ? 0 : action.pauseNanos(pause));
  }

  private void resendAfter(Attempt from, ToLongFunction<Backoff> pause) {
    synchronized (lock) {
      if (from.isCurrent() && !timer.isScheduled()) {
        timer.schedule(pause.applyAsLong(backoff) + scheduler.nowNanos());
      }
    }
  }

  private void onSessionExpired(long sequence, Refusal refusal) {
    List<PendingSessionCommand> failed = List.of();
    Attempt sentTo = null;
    synchronized (lock) {
      PendingSessionCommand refused = window.unanswered(sequence);
      if (lifecycle.expiresWith(refused)) {
        session.stop();
        failed = lifecycle.expire(refusal);
      } else if (refused != null) {
        failed = List.of(refused);
        sentTo = session.retire(refused, false);
      }
    }
    ClientSession.flush(sentTo);
    for (PendingSessionCommand call : failed) {
      call.future.setFailure(call.expiryError(session.id(), refusal));
    }
  }

  /** Fails the calls whose timeout has passed, with or without a sequence number. */
  void onOverdue(List<PendingSessionCommand> late, List<PendingSessionCommand> unnumbered) {
    late.forEach(this::timeOut);
    for (PendingSessionCommand call : unnumbered) {
      call.future.setFailure(
          ClientErrorMapper.ofCommand(
              Refusal.of(
                  RefusalCode.OVERLOADED,
                  "the command was not sent, because it timed out waiting for earlier commands")));
    }
  }

  private void timeOut(PendingSessionCommand call) {
    ConsensusException failure;
    Attempt sentTo = null;
    synchronized (lock) {
      if (call.answered) {
        return;
      }
      failure = call.timeOut(window.overload());
      if (!call.timedOut) {
        sentTo = session.retireUnsent(call);
      }
    }
    ClientSession.complete(call, sentTo, null, failure);
  }
}
