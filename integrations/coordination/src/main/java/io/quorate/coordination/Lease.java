// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * A held lock, which is renewed in the background until it is closed or lost. Any thread may close
 * it.
 *
 * <p>A process can pause between {@link #isHeld} and its next action. To be safe even then, pass
 * the {@link #token} to the protected resource, or {@linkplain SharedMap#guardedBy guard} the
 * write.
 */
public final class Lease implements AutoCloseable {
  private final LockRequest request;
  private final ClientRuntime runtime;
  private final UUID claim;
  private final long token;
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

  // Guarded by listeners. The event loop must not wait for an application that locks the lease.
  private final List<Runnable> listeners = new ArrayList<>();
  private volatile CompletableFuture<Void> notified = CompletableFuture.allOf();
  private boolean lost;

  Lease(LockRequest request, ClientRuntime runtime, UUID claim, long token) {
    this.request = request;
    this.runtime = runtime;
    this.claim = claim;
    this.token = token;
  }

  /** Returns the fencing token, which is higher than that of every earlier holder of this lock. */
  public long token() {
    return token;
  }

  /** Returns true until the lease is closed or lost. This checks only the local clock. */
  public boolean isHeld() {
    return request.phase() == ClaimState.Phase.HELD;
  }

  /**
   * Calls the listener once, on its own thread, if the lock is lost or has been lost. Closing the
   * lease does not call it.
   */
  public void onLost(Runnable listener) {
    requireNonNull(listener, "listener");
    synchronized (listeners) {
      if (lost) {
        notified = CompletableFuture.allOf(notified, runtime.start("an onLost listener", listener));
      } else {
        listeners.add(listener);
      }
    }
  }

  /**
   * Releases the lock. Waits up to five seconds for the group, and then retries in the background.
   */
  @Override
  public void close() {
    request.close();
  }

  Command guard(Command.Write write) {
    return new Command.Guarded(request.lock(), claim, token, write);
  }

  void onEnded(boolean wasLost) {
    synchronized (listeners) {
      if (wasLost && !lost) {
        lost = true;
        listeners.forEach(this::onLost);
      }
    }
    ended.complete(true);
  }

  /** Returns a future that completes when the lease has ended and its listeners have returned. */
  CompletableFuture<Void> notified() {
    return ended.thenCompose(_ -> notified);
  }

  void awaitEnd() throws InterruptedException {
    GroupClient.await(ended);
  }
}
