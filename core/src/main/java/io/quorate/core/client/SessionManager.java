// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.GroupId;
import io.quorate.api.Receipt;
import io.quorate.core.port.Clock;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.ReplyUtils;
import io.quorate.core.protocol.Now;
import io.quorate.core.session.Nonce;
import io.quorate.core.session.OpenSessionCommand;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Holds a client's sessions and runs their timers. Only sessions in use are visited in each turn.
 * The others are parked until their next command or keep-alive.
 *
 * <p>Thread-safe. A session may call this class with its own lock held, but not the reverse.
 */
final class SessionManager {
  /** A session's place in the schedule. Guarded by the manager. */
  static final class Slot {
    private final long ordinal;
    private long parkedUntilNanos;

    private Slot(long ordinal) {
      this.ordinal = ordinal;
    }
  }

  private final CallScheduler calls;
  private final GatewayDirectory directory;
  private final Clock clock;
  private final ClientOptions options;
  private final boolean retriesClose;
  private final TreeSet<ClientSession> active =
      new TreeSet<>((a, b) -> Long.compare(a.slot.ordinal, b.slot.ordinal));
  private final TreeSet<ClientSession> parked =
      new TreeSet<>((a, b) ->
          a.slot.parkedUntilNanos != b.slot.parkedUntilNanos
              ? Long.compare(a.slot.parkedUntilNanos, b.slot.parkedUntilNanos)
              : Long.compare(a.slot.ordinal, b.slot.ordinal));
  private final ArrayDeque<CompletableFuture<?>> pendingCloses = new ArrayDeque<>();
  private long nextOrdinal;

  SessionManager(
      CallScheduler calls,
      GatewayDirectory directory,
      Clock clock,
      ClientOptions options,
      boolean retriesClose) {
    this.calls = calls;
    this.directory = directory;
    this.clock = clock;
    this.options = options;
    this.retriesClose = retriesClose;
  }

  Nonce newNonce() {
    return new Nonce(calls.nextRandom(), calls.nextRandom());
  }

  synchronized Slot newSlot() {
    return new Slot(nextOrdinal++);
  }

  @Nullable GroupId group() {
    return directory.group();
  }

  /** Creates the client side of a session that is open in the group. */
  ClientSession register(
      @Nullable OpenSessionCommand openCommand,
      OpenSessionCommand.OpenResult opened,
      long nextSequence,
      @Nullable ManagedSession owner) {
    var session =
        new ClientSession(this, calls, owner, openCommand, opened, nextSequence, clock, options);
    synchronized (this) {
      active.add(session);
    }
    String closedReason = calls.closedReason();
    if (closedReason != null) {
      // The client was closed while the session was being opened.
      session.abort(closedReason);
    }
    calls.wake();
    return session;
  }

  synchronized void park(ClientSession session, long untilNanos) {
    if (active.remove(session)) {
      session.slot.parkedUntilNanos = untilNanos;
      parked.add(session);
    }
  }

  synchronized void unpark(ClientSession session) {
    if (parked.remove(session)) {
      active.add(session);
    }
  }

  synchronized void remove(ClientSession session) {
    active.remove(session);
    parked.remove(session);
  }

  synchronized boolean isEmpty() {
    return active.isEmpty() && parked.isEmpty();
  }

  synchronized int activeCount() {
    return active.size();
  }

  /** Runs the timers of the sessions. Returns when they must run again. */
  long runTimers(Now now) {
    List<ClientSession> due;
    long next;
    synchronized (this) {
      while (!parked.isEmpty() && parked.first().slot.parkedUntilNanos <= now.monotonicNanos()) {
        unpark(parked.first());
      }
      next = parked.isEmpty() ? Long.MAX_VALUE : parked.first().slot.parkedUntilNanos;
      due = List.copyOf(active);
    }
    for (ClientSession session : due) {
      try {
        next = Math.min(next, session.runTimers(now));
      } catch (Throwable e) {
        // Abort only this session on an unexpected failure, such as running out of memory.
        session.abort("the session failed: " + e);
      }
    }
    return next;
  }

  Future<Receipt> keepAlive(SessionRef session) {
    return send(session.keepAliveRequest());
  }

  /**
   * Asks the group to close a session. If the request times out, the session eventually expires.
   */
  void closeInGroup(SessionRef session) {
    RetryingCall.Request request = session.closeRequest();
    if (!retriesClose) {
      Gateway leader = directory.gateway(calls.router().leader());
      request.send(leader, ReplyUtils.IGNORED, 0);
      leader.flush();
      return;
    }
    CompletableFuture<Receipt> call = send(request);
    synchronized (this) {
      while (!pendingCloses.isEmpty() && pendingCloses.element().isDone()) {
        pendingCloses.remove();
      }
      pendingCloses.add(call);
    }
  }

  /** Returns the recent close requests, including all that are still pending. */
  synchronized List<CompletableFuture<?>> pendingCloses() {
    return List.copyOf(pendingCloses);
  }

  private CompletableFuture<Receipt> send(RetryingCall.Request request) {
    return calls.call(
        request,
        RetryingCall.Kind.COMMAND,
        Function.identity(),
        new ResponseFuture<>(ClientOptions.DIRECT),
        calls.timeoutNanos());
  }

  void abortAll(String reason) {
    List<ClientSession> all;
    synchronized (this) {
      all = new ArrayList<>(active);
      all.addAll(parked);
    }
    all.forEach(session -> session.abort(reason));
  }
}
