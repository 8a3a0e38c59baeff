// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.SessionOptions;
import io.quorate.api.error.Closed;
import io.quorate.api.error.ConsensusException;
import io.quorate.api.error.ConsensusException.Outcome;
import io.quorate.api.error.Overloaded;
import io.quorate.core.log.CommandKind;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.session.Nonce;
import io.quorate.core.session.OpenSessionCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link LogClient#submit} with a series of ordered sessions. It opens a session when a
 * command needs one, and the session closes itself when it is idle.
 *
 * <p>A new session cannot detect duplicates from an expired one. A command therefore moves to the
 * next session only if it is certain that it was not applied.
 *
 * <p>Thread-safe. The sessions use this object as their lock, so that new commands cannot overtake
 * those that move.
 */
final class ManagedSession implements ClientTimer.Task {
  /** The maximum number of commands that wait for a session or for space in its window. */
  static final int WAITING_MAX = 16_384;

  private final SessionManager sessions;
  private final CallScheduler calls;
  private final ClientTimer.Entry task;

  /** Empty while {@link #session} is open. */
  private final WaitingCommands waiting = new WaitingCommands();

  private @Nullable ClientSession session;
  private @Nullable RetryingCall<?> openCall;
  private boolean opening;

  /** Reused until an open request succeeds, so that lost responses leave no sessions behind. */
  private @Nullable Nonce nonce;

  private @Nullable String closedReason;

  ManagedSession(SessionManager sessions, CallScheduler calls) {
    this.sessions = sessions;
    this.calls = calls;
    this.task = calls.timer().new Entry(this);
    var _ = task.start(ClientTimer.NEVER);
  }

  /** Sends or queues a command. Returns the error if it was refused instead, and otherwise null. */
  @Nullable ConsensusException submit(PendingSessionCommand call, long now) {
    ClientSession open;
    synchronized (this) {
      if (closedReason != null) {
        return new Closed(closedReason);
      }
      open = session == null || session.hasEnded() ? null : session;
      if ((open == null ? waiting.size() : open.window().waitingCount()) >= WAITING_MAX) {
        return tooManyWaiting();
      }
      if (open != null && !open.window().admits(call.deadlineNanos - now, now)) {
        return LoadShedder.error();
      }

      if (open == null) {
        awaitSession(call);
      } else {
        open.enqueue(List.of(call), now);
      }
    }
    if (open != null) {
      open.sendQueued(now);
    }
    return null;
  }

  static Overloaded tooManyWaiting() {
    return new Overloaded(
        WAITING_MAX + " commands are waiting to be sent. Wait for earlier ones to complete",
        Duration.ofMillis(10));
  }

  /** Queues a command for the next session. The caller holds the lock. */
  void awaitSession(PendingSessionCommand call) {
    waiting.add(call);
    task.runSoon();
  }

  /** Times out waiting commands, and opens a session for the rest. Returns the next deadline. */
  @Override
  public long run(long nowNanos) {
    List<PendingSessionCommand> overdue = new ArrayList<>();
    RetryingCall<?> previous;
    RetryingCall<?> next = null;
    long due;
    synchronized (this) {
      due = waiting.removeOverdue(nowNanos, Long.MIN_VALUE, overdue);
      previous = openCall;
      if (waiting.size() > 0 && !opening) {
        next = newOpenCall(nowNanos + calls.timeoutNanos());
        openCall = next;
        opening = true;
      }
    }
    failUnsent(overdue, previous);
    if (next != null) {
      var _ = next.start(null, null, nowNanos);
    }
    return due;
  }

  private RetryingCall<?> newOpenCall(long deadlineNanos) {
    Nonce used = nonce == null ? sessions.newNonce() : nonce;
    nonce = used;
    var future = new ResponseFuture<OpenSessionCommand.OpenResult>(ClientOptions.DIRECT);
    future.onOutcome((opened, failure) -> {
      if (failure == null) {
        onOpened(used, opened);
      } else {
        onOpenFailed(calls.nowNanos() >= deadlineNanos);
      }
    });
    byte[] request = OpenSessionCommand.encodeRequest(used, SessionOptions.DEFAULT);
    return new RetryingCall<>(
        calls,
        RetryingCall.Request.of(CommandKind.OPEN_SESSION, request),
        CallKind.COMMAND,
        receipt -> OpenSessionCommand.decodeResult(receipt.result()),
        future,
        deadlineNanos);
  }

  private void onOpened(Nonce used, OpenSessionCommand.OpenResult opened) {
    long now = calls.nowNanos();
    ClientSession open;
    synchronized (this) {
      opening = false;
      openCall = null;
      nonce = null;
      open = sessions.register(used, SessionOptions.DEFAULT, opened, this);
      session = open;
      open.enqueue(waiting.drain(), now);
    }
    open.sendQueued(now);
    task.runSoon(); // Drop the deadline of the commands that have waited.
  }

  private void onOpenFailed(boolean timedOut) {
    List<PendingSessionCommand> failed;
    RetryingCall<?> cause;
    synchronized (this) {
      opening = false;
      cause = openCall;
      // After a timeout, the timer tries again for the commands that have a later deadline.
      failed = timedOut ? List.of() : waiting.drain();
    }
    failUnsent(failed, cause);
    task.runSoon();
  }

  /** Fails commands as not applied, even if the outcome of the open request is unknown. */
  private static void failUnsent(
      List<PendingSessionCommand> unsent, @Nullable RetryingCall<?> openCall) {
    for (PendingSessionCommand call : unsent) {
      Refusal error = openCall == null ? null : openCall.lastError();
      if (error == null || error.code().outcome() != Outcome.NOT_APPLIED) {
        error =
            Refusal.of(
                RefusalCode.NOT_READY,
                "the command was not sent, because no session could be opened: "
                    + (error == null ? "timed out waiting for a response" : error.text()));
      }
      call.future.setFailure(ClientErrorMapper.ofCommand(error));
    }
  }

  void closeIfIdle() {
    ClientSession last;
    synchronized (this) {
      last = session;
    }
    if (last != null) {
      last.releaseIfIdle();
    }
  }

  /** Fails all current and future commands, and closes the session. */
  @Override
  public void abort(String reason) {
    ClientSession last;
    synchronized (this) {
      closedReason = reason;
      last = session;
    }
    if (last != null) {
      last.close(reason); // Close it first, because it may still hand back commands.
    }
    List<PendingSessionCommand> unsent;
    synchronized (this) {
      unsent = waiting.drain();
    }
    unsent.forEach(call -> call.future.setFailure(new Closed(reason)));
  }
}
