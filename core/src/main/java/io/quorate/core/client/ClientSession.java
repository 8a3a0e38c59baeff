// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.NodeId;
import io.quorate.api.Receipt;
import io.quorate.api.Session;
import io.quorate.api.SessionOptions;
import io.quorate.api.error.ConsensusException;
import io.quorate.api.error.ReadRefused;
import io.quorate.core.port.CommandTracer;
import io.quorate.core.port.CommandTracer.Command;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.session.OpenSessionCommand;
import io.quorate.core.time.Backoff;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The client side of a session. It sends the commands in its {@link SendWindow}, handles results,
 * and resends unanswered commands in order when the {@link ResendTimer} fires. It never completes a
 * future or flushes a gateway while holding the session's lock.
 */
final class ClientSession implements Session, ClientTimer.Task {
  /**
   * An attempt to send the pending commands to one replica. Errors from superseded attempts do not
   * trigger a resend.
   */
  final class Attempt implements ReplySink {
    final NodeId node;
    private final Gateway gateway;

    Attempt(NodeId node, Gateway gateway) {
      this.node = node;
      this.gateway = gateway;
    }

    /** Returns false if a resend has superseded this attempt. The caller holds the lock. */
    boolean isCurrent() {
      return this == attempt;
    }

    @Override
    public void done(long sequence, long index, long epoch, byte[] result) {
      onResponse(
          sequence, scheduler.positions().onReceipt(new Receipt(index, epoch, result)), null);
    }

    @Override
    public void refused(long sequence, Refusal refusal) {
      failures.onRefused(this, sequence, refusal);
    }

    @Override
    public Object client() {
      return scheduler;
    }
  }

  private final SessionManager sessions;
  private final CallScheduler scheduler;

  /** Shared by all sessions of a {@link ManagedSession}, so that commands move in order. */
  private final Object lock;

  private final OpenSessionCommand openCommand;
  private final long id;
  private final SessionRef ref;
  private final ClientTimer.Entry task;
  private final Backoff backoff;
  private final SendWindow window;
  private final ResendTimer timer;
  private final KeepAliveTimer keepAlives;
  private final SessionLifecycle lifecycle;
  private final SessionFailureHandler failures;
  private @Nullable Attempt attempt;

  ClientSession(
      SessionManager sessions,
      CallScheduler scheduler,
      @Nullable ManagedSession owner,
      OpenSessionCommand openCommand,
      OpenSessionCommand.OpenResult opened) {
    ClientOptions options = scheduler.options();
    this.sessions = sessions;
    this.scheduler = scheduler;
    this.lock = owner == null ? new Object() : owner;
    this.openCommand = openCommand;
    this.id = opened.session();
    this.ref = new SessionRef(opened.group(), id, openCommand.nonce());
    this.task = scheduler.timer().new Entry(this);
    this.backoff =
        new Backoff(
            options.retryMin(), options.retryMax(), new SplittableRandom(scheduler.nextRandom()));
    this.window = new SendWindow(options.windowMax(), scheduler.sessionTotals(), this::trace);
    this.timer =
        new ResendTimer(window, task, scheduler.attemptTimeoutNanos(), scheduler.probeDelayNanos());
    this.keepAlives = new KeepAliveTimer(opened.ttlNanos(), scheduler.nowNanos());
    this.lifecycle = new SessionLifecycle(id, window, owner);
    this.failures =
        new SessionFailureHandler(
            this, lock, scheduler, window, timer, keepAlives, lifecycle, backoff);
  }

  void start() {
    String closed = task.start(keepAlives.dueNanos());
    if (closed != null) {
      abort(closed); // The client was closed while the session was being opened.
    }
  }

  /** Stops the timers of a session that has ended. The caller holds the lock. */
  void stop() {
    if (task.stop()) {
      sessions.onEnded();
    }
  }

  @Override
  public long id() {
    return id;
  }

  @Override
  public CompletableFuture<Receipt> submit(byte[] command) {
    return submit(command, scheduler.timeoutNanos());
  }

  @Override
  public CompletableFuture<Receipt> submit(byte[] command, Duration timeout) {
    return submit(command, LogClient.nanosOf(timeout));
  }

  private CompletableFuture<Receipt> submit(byte[] command, long timeoutNanos) {
    Objects.requireNonNull(command, "command");
    long now = scheduler.nowNanos();
    return submit(new PendingSessionCommand(command, scheduler.options(), now + timeoutNanos), now);
  }

  private CompletableFuture<Receipt> submit(PendingSessionCommand call, long now) {
    ReadRefused reentrant = scheduler.reentry().refusal();
    if (reentrant != null) {
      return CompletableFuture.failedFuture(reentrant);
    }
    Attempt sentTo;
    synchronized (lock) {
      ConsensusException error =
          hasEnded()
              ? lifecycle.closedError()
              : window.refusalOfCall(id, call.deadlineNanos - now, now);
      if (error != null) {
        return CompletableFuture.failedFuture(error);
      }
      timer.onSubmit(now, call.deadlineNanos);
      lifecycle.onSubmit(call);
      window.add(call, now);
      sentTo = sendPending(now);
    }
    flush(sentTo);
    return call.future;
  }

  @Override
  public List<CompletableFuture<Receipt>> submitAll(List<byte[]> commands) {
    long now = scheduler.nowNanos();
    long deadline = now + scheduler.timeoutNanos();
    List<PendingSessionCommand> calls = new ArrayList<>(commands.size());
    for (byte[] command : commands) {
      Objects.requireNonNull(command, "command");
      var call = new PendingSessionCommand(command, scheduler.options(), deadline);
      call.batchTimeoutNanos = scheduler.timeoutNanos();
      calls.add(call);
    }
    ConsensusException error = scheduler.reentry().refusal();
    synchronized (lock) {
      error = error == null ? lifecycle.closedError() : error;
      if (error == null) {
        enqueue(calls, now);
      }
    }
    sendQueued(now);
    List<CompletableFuture<Receipt>> answers = new ArrayList<>(calls.size());
    for (PendingSessionCommand call : calls) {
      answers.add(error == null ? call.future : CompletableFuture.failedFuture(error));
    }
    return answers;
  }

  /**
   * Adds commands, even if the window is full. The caller holds the lock, and later calls {@link
   * #sendQueued}.
   */
  void enqueue(List<PendingSessionCommand> calls, long nowNanos) {
    long deadline = Long.MAX_VALUE;
    for (PendingSessionCommand call : calls) {
      deadline = Math.min(deadline, call.deadlineNanos);
    }
    timer.onSubmit(nowNanos, deadline);
    window.addAll(calls, nowNanos);
  }

  void sendQueued(long nowNanos) {
    Attempt sentTo;
    synchronized (lock) {
      sentTo = sendPending(nowNanos);
    }
    flush(sentTo);
  }

  /** Returns the pending commands. The caller holds the lock. */
  SendWindow window() {
    return window;
  }

  @Override
  public CompletableFuture<Receipt> submitRepeatable(byte[] command, Consumer<byte[]> keep) {
    Objects.requireNonNull(command, "command");
    Objects.requireNonNull(keep, "keep");
    long now = scheduler.nowNanos();
    PendingSessionCommand call =
        new PendingSessionCommand(command, scheduler.options(), now + scheduler.timeoutNanos());
    call.held = true;
    call.hasRetryTicket = true;
    CompletableFuture<Receipt> answer = submit(call, now);
    if (answer != call.future) {
      return answer; // The command was rejected before it was assigned a sequence number.
    }
    boolean kept = false;
    try {
      keep.accept(ticketOf(call).encode());
      kept = true;
    } finally {
      release(call, kept);
    }
    return answer;
  }

  private RetryTicket ticketOf(PendingSessionCommand call) {
    synchronized (lock) {
      return new RetryTicket(
          openCommand,
          id,
          call.sequence,
          Math.min(window.lowestSequence(), call.sequence),
          call.command);
    }
  }

  /**
   * Sends a command once the caller has stored its retry ticket. If the caller failed to store the
   * ticket, the command's sequence number is skipped.
   */
  private void release(PendingSessionCommand call, boolean ticketStored) {
    synchronized (lock) {
      call.held = false;
      if (!ticketStored) {
        window.retire(call);
      }
      long now = scheduler.nowNanos();
      timer.restartIfNothingIsSent(now);
      sendPending(now);
    }
    flush();
  }

  private void trace(PendingSessionCommand call) {
    Object caller = call.traceContext;
    CommandTracer tracer = scheduler.options().tracer();
    if (caller != null && tracer != null && tracer.traces(ref.nonce(), call.sequence)) {
      Command command = new Command(ref.nonce(), id, call.sequence);
      call.future.onOutcome(tracer.submitted(sessions.group(), command, caller)::ended);
    }
  }

  private Attempt currentAttempt() {
    Attempt current = attempt;
    if (current == null) {
      NodeId node = scheduler.router().leader();
      current = new Attempt(node, scheduler.router().gateway(node));
      attempt = current;
    }
    return current;
  }

  /**
   * Sends as many waiting commands as the send window allows. Returns the attempt whose gateway the
   * caller must flush, or null if nothing was sent.
   */
  private @Nullable Attempt sendPending(long nowNanos) {
    Attempt sentTo = null;
    PendingSessionCommand call;
    // Stop if a send is rejected synchronously and a resend is scheduled, because the remaining
    // commands would also be rejected.
    while (!timer.isScheduled() && (call = window.nextToSend()) != null) {
      keepAlives.onCommandSent(nowNanos);
      sentTo = currentAttempt();
      send(sentTo, call);
    }
    return sentTo;
  }

  private void send(Attempt to, PendingSessionCommand call) {
    window.markSent(call);
    long sequence = call.sequence;
    try {
      ref.submit(to.gateway, sequence, window.lowestSequence(), call.command, to, sequence);
    } catch (RuntimeException | Error e) {
      // Sending failed locally, for example because the JVM is out of memory. The command already
      // has a sequence number, so it must be retried to avoid a gap in the sequence.
      failures.onRefused(
          to, sequence, Refusal.of(RefusalCode.INDETERMINATE, "failed to send the request: " + e));
    }
  }

  private void flush() {
    Attempt current;
    synchronized (lock) {
      current = attempt;
    }
    flush(current);
  }

  static void flush(@Nullable Attempt to) {
    if (to != null) {
      to.gateway.flush();
    }
  }

  void onResponse(long sequence, @Nullable Receipt receipt, @Nullable ConsensusException failure) {
    PendingSessionCommand call;
    Attempt sentTo;
    synchronized (lock) {
      call = window.unanswered(sequence);
      if (call == null) {
        return; // Ignore a duplicate response to a command that was sent more than once.
      }
      sentTo = retire(call, true);
    }
    complete(call, sentTo, receipt, failure);
  }

  /**
   * Removes a call from the send window, so that it is never sent again. The caller holds the lock.
   *
   * @return the attempt to flush if later commands were sent as a result, otherwise null
   */
  @Nullable Attempt retire(PendingSessionCommand call, boolean hasResult) {
    long now = scheduler.nowNanos();
    timer.onResponse(now);
    if (hasResult) {
      window.onResult(call, now);
      keepAlives.onResult(now);
    }
    return remove(call, now);
  }

  /** Like {@link #retire}, for a call that has timed out without being sent. */
  @Nullable Attempt retireUnsent(PendingSessionCommand call) {
    long now = scheduler.nowNanos();
    timer.restartIfNothingIsSent(now);
    return remove(call, now);
  }

  private @Nullable Attempt remove(PendingSessionCommand call, long now) {
    backoff.reset();
    window.retire(call);
    if (window.isDrained() && !timer.isScheduled()) {
      timer.schedule(now);
    }
    return sendPending(now);
  }

  static void complete(
      PendingSessionCommand call,
      @Nullable Attempt sentTo,
      @Nullable Receipt receipt,
      @Nullable ConsensusException failure) {
    flush(sentTo);
    if (receipt != null) {
      call.future.setResult(receipt);
    } else if (failure != null) {
      call.future.setFailure(failure);
    }
  }

  @Override
  public long run(long nowNanos) {
    try {
      return runTimers(nowNanos);
    } catch (Throwable e) {
      // Abort only this session on an unexpected failure, such as running out of memory.
      abort("the session failed: " + e);
      return ClientTimer.NEVER;
    }
  }

  @Override
  public void onLeaderReplaced(NodeId unresponsive) {
    task.runSoon();
  }

  /** Handles resends, timeouts and keep-alives. Returns when they are due again. */
  private long runTimers(long nanos) {
    List<PendingSessionCommand> late = new ArrayList<>();
    List<PendingSessionCommand> unnumbered = new ArrayList<>();
    boolean keepAlive;
    boolean release;
    NodeId silentNode = null;
    long due;
    synchronized (lock) {
      if (hasEnded()) {
        return ClientTimer.NEVER;
      }
      Attempt current = attempt;
      if (current != null && timer.shouldProbeForLeader(nanos)) {
        if (scheduler.router().leader().equals(current.node)) {
          silentNode = current.node;
        } else {
          timer.schedule(nanos); // Resend now, because the client has found a new leader.
        }
      }
      if (timer.checkTimeout(nanos) && current != null) {
        scheduler.router().failOver(current.node, null);
      }
      keepAlive = keepAlives.takeDue(nanos); // A resend would postpone it, even if it is refused.
      if (timer.takeResend(nanos)) {
        attempt = null;
        window.rewind();
        if (openCommand.order() == SessionOptions.Order.NONE) {
          window.reopenIfStalled();
        }
        sendPending(nanos);
      }
      long deadline = window.collectOverdue(nanos, late, unnumbered);
      due = timer.nextDeadline(nanos, Math.min(deadline, keepAlives.dueNanos()));
      release = lifecycle.shouldRelease(keepAlive);
    }
    flush();
    if (silentNode != null) {
      scheduler.router().probeForLeader(silentNode, id, nanos);
    }
    if (release) {
      releaseIfIdle();
    } else if (keepAlive) {
      keepAlives.onKeepAliveSent(sessions.keepAlive(ref));
    }
    failures.onOverdue(late, unnumbered);
    return due;
  }

  /** Returns true if the session accepts no more commands. The caller holds the lock. */
  boolean hasEnded() {
    return lifecycle.hasEnded();
  }

  /** Releases the session soon after its pending commands have completed. */
  void onUnreachable() {
    synchronized (lock) {
      lifecycle.onUnreachable();
    }
    task.runSoon();
  }

  /**
   * Closes the session if it has no pending commands. A shared session is left to expire instead.
   */
  void releaseIfIdle() {
    synchronized (lock) {
      if (hasEnded() || window.size() > 0) {
        return;
      }
      lifecycle.close();
      stop();
      if (lifecycle.isShared()) {
        return;
      }
    }
    sessions.closeInGroup(ref);
  }

  @Override
  public void abort(String reason) {
    List<PendingSessionCommand> calls;
    synchronized (lock) {
      stop();
      calls = lifecycle.close();
    }
    for (PendingSessionCommand call : calls) {
      call.future.setFailure(call.closedError(reason));
    }
  }

  @Override
  public void close() {
    close("session " + id + " was closed");
  }

  void close(String reason) {
    synchronized (lock) {
      if (hasEnded()) {
        return;
      }
    }
    abort(reason);
    sessions.closeInGroup(ref);
  }
}
