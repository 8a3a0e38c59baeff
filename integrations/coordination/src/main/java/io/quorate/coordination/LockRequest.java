// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import io.quorate.api.error.ConsensusException;
import io.quorate.api.error.EventsGone;
import io.quorate.api.typed.TypedReceipt;
import io.quorate.api.watch.Event;
import io.quorate.api.watch.Watch;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * One claim on a lock, from joining the queue until the release.
 *
 * <p>{@code Acquire} and {@code Release} use {@code ReplicatedLog.submit}, which keeps their order.
 * An {@code Acquire} with an unknown outcome therefore cannot take effect after the release.
 */
final class LockRequest {
  /** The longest wait for a single response. */
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);

  /** A single late response may be due to a failover, and must not cost a waiter its turn. */
  private static final int LATE_GRANTS_MAX = 3;

  private final GroupClient client;
  private final ClientClock clock;
  private final String lock;
  private final String owner;
  private final Duration lease;
  private volatile UUID id = UUID.randomUUID();

  // Guarded by this.
  private boolean mayBeQueued;
  private boolean unavailable;
  private Runnable wakeUp = () -> {};
  private @Nullable Lease granted;
  private @Nullable CompletableFuture<Void> released;

  LockRequest(GroupClient client, String lock, String owner, Duration lease) {
    this.client = client;
    this.clock = client.clock();
    this.lock = lock;
    this.owner = owner;
    this.lease = lease;
  }

  /** Waits for the lock. The claim is withdrawn unless a lease is returned. */
  Optional<Lease> acquire(long waitNanos) throws InterruptedException {
    Optional<Lease> result = Optional.empty();
    try {
      result = awaitGrant(waitNanos);
      return result;
    } finally {
      if (result.isEmpty()) {
        release();
      }
    }
  }

  private Optional<Lease> awaitGrant(long waitNanos) throws InterruptedException {
    long startNanos = clock.nanos();
    boolean warned = false;
    int lateGrants = 0;
    while (true) {
      long sentNanos = clock.nanos();
      long remainingNanos = waitNanos - (sentNanos - startNanos);
      try {
        TypedReceipt<Result> receipt = send(remainingNanos > 0);
        long token = receipt.result().number();
        if (token == 0 && remainingNanos <= 0) {
          return Optional.empty();
        }
        if (token == 0) {
          awaitTurn(
              receipt.index(),
              sentNanos + Math.min(remainingNanos, LeaseTiming.renewalNanos(lease)));
        } else if (clock.nanos() - sentNanos < lease.toNanos() / 2) {
          return Optional.of(grant(token, sentNanos));
        } else if (remainingNanos < -CALL_TIMEOUT.toNanos()) {
          return Optional.empty();
        } else if (++lateGrants % LATE_GRANTS_MAX == 0) {
          GroupClient.LOG.warn(
              "requests for a lock take more than half of its lease. Raise the lease");
          giveUpTurn();
        }
      } catch (ConsensusException e) {
        if (!GroupClient.isTemporary(e) || clock.nanos() - startNanos >= waitNanos) {
          throw e;
        }
        if (!warned) {
          warned = true;
          GroupClient.LOG.warn("cannot request a lock; retrying: {}", e.getMessage());
        }
        Thread.sleep(GroupClient.RETRY_DELAY);
      }
    }
  }

  /**
   * Replaces the claim. Each request renews it, so a client that is too slow to use the lock would
   * otherwise keep it forever. If the release fails, the old claim expires.
   */
  private synchronized void giveUpTurn() {
    checkOpen();
    var unused = client.log().submit(new Command.Release(lock, id));
    id = UUID.randomUUID();
  }

  /** Joins the queue, or renews the place in it. */
  TypedReceipt<Result> send(boolean waits) throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    CompletableFuture<TypedReceipt<Result>> response;
    boolean wasQueued;
    synchronized (this) {
      checkOpen();
      response =
          client.log().submit(new Command.Acquire(lock, id, owner, lease, waits), CALL_TIMEOUT);
      wakeUp = () -> response.cancel(false);
      wasQueued = mayBeQueued;
      mayBeQueued = true;
    }
    try {
      TypedReceipt<Result> receipt = response.get();
      recordOutcome(waits || receipt.result().number() != 0, false);
      return receipt;
    } catch (CancellationException e) {
      throw GroupClient.closedError();
    } catch (ExecutionException e) {
      boolean refused =
          e.getCause() instanceof ConsensusException cause
              && cause.outcome() == ConsensusException.Outcome.NOT_APPLIED;
      recordOutcome(wasQueued || !refused, true);
      throw GroupClient.unwrap(e);
    }
  }

  private synchronized void recordOutcome(boolean mayBeQueued, boolean unavailable) {
    this.mayBeQueued = mayBeQueued;
    this.unavailable = unavailable;
  }

  /** Waits for a hint that the lock was granted. Only a response can start the lease. */
  private void awaitTurn(long index, long deadlineNanos) throws InterruptedException {
    try (Watch watch = client.watchAfter(index)) {
      synchronized (this) {
        checkOpen();
        wakeUp = watch::close;
      }
      while (deadlineNanos - clock.nanos() > 0) {
        Event event = watch.next(Duration.ofNanos(deadlineNanos - clock.nanos()));
        if (event == null || Change.CODEC.decode(event.payload()).grants(id)) {
          return;
        }
      }
    } catch (EventsGone e) {
      // The next response shows whether one of the missed events was the grant.
      Thread.sleep(GroupClient.RETRY_DELAY);
    }
  }

  private synchronized Lease grant(long token, long sentNanos) {
    checkOpen();
    granted = Lease.start(this, clock, token, lease, sentNanos);
    return granted;
  }

  /** Needs no session, so it is not queued behind the application's commands. */
  CompletableFuture<TypedReceipt<Result>> renew() {
    return client.log().submitIdempotent(new Command.Renew(lock, id), lease);
  }

  /** Ends the request from another thread. A holder is notified before the lock is released. */
  void abort() {
    Lease held = withdrawUnlessGranted();
    if (held != null) {
      GroupClient.awaitAtMost(held.lose(), lease);
    }
    release();
  }

  /** Returns the lease if there is one. Otherwise, makes sure that there will be none. */
  synchronized @Nullable Lease withdrawUnlessGranted() {
    if (granted == null) {
      var unused = startRelease();
    }
    return granted;
  }

  /** Releases the claim. If the group is unavailable, this continues in the background. */
  void release() {
    Duration timeout;
    synchronized (this) {
      timeout = unavailable ? Duration.ZERO : CALL_TIMEOUT;
    }
    GroupClient.awaitAtMost(startRelease(), timeout);
    client.unregister(this);
  }

  private synchronized CompletableFuture<Void> startRelease() {
    if (released == null) {
      released =
          mayBeQueued
              ? GroupClient.start("releasing a lock", this::sendRelease)
              : CompletableFuture.allOf();
      wakeUp.run();
    }
    return released;
  }

  private void sendRelease() {
    try {
      GroupClient.retry(() -> client.submit(new Command.Release(lock, id)));
    } catch (ConsensusException e) {
      GroupClient.LOG.debug("cannot release a lock, so its lease will expire", e);
    }
  }

  private void checkOpen() {
    if (released != null) {
      throw GroupClient.closedError();
    }
  }
}
