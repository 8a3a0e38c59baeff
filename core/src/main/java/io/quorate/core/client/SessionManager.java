// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.GroupId;
import io.quorate.api.Receipt;
import io.quorate.api.SessionOptions;
import io.quorate.core.session.Nonce;
import io.quorate.core.session.OpenSessionCommand;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Creates, renews and closes a client's sessions. Thread-safe. A session may call this class with
 * its own lock held, but not the reverse.
 */
final class SessionManager {
  private final CallScheduler calls;
  private final GatewayDirectory directory;

  private final AtomicInteger open = new AtomicInteger();
  private final ArrayDeque<CompletableFuture<?>> pendingCloses = new ArrayDeque<>();

  SessionManager(CallScheduler calls, GatewayDirectory directory) {
    this.calls = calls;
    this.directory = directory;
  }

  Nonce newNonce() {
    return new Nonce(calls.nextRandom(), calls.nextRandom());
  }

  @Nullable GroupId group() {
    return directory.group();
  }

  /** Creates the client side of a session that the group has opened. */
  ClientSession register(
      Nonce nonce,
      SessionOptions options,
      OpenSessionCommand.OpenResult opened,
      @Nullable ManagedSession owner) {
    var command = new OpenSessionCommand(nonce, options.order(), opened.ttlNanos());
    var session = new ClientSession(this, calls, owner, command, opened);
    open.incrementAndGet();
    session.start();
    return session;
  }

  void onEnded() {
    open.decrementAndGet();
  }

  boolean isEmpty() {
    return open.get() == 0;
  }

  Future<Receipt> keepAlive(SessionRef session) {
    return send(session.keepAliveRequest());
  }

  /**
   * Asks the group to close a session. If the request times out, the session eventually expires.
   */
  void closeInGroup(SessionRef session) {
    CompletableFuture<Receipt> call = send(session.closeRequest());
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
        CallKind.COMMAND,
        Function.identity(),
        new ResponseFuture<>(ClientOptions.DIRECT),
        calls.timeoutNanos());
  }
}
