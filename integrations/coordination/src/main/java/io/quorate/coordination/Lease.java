// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import static java.util.Objects.requireNonNull;

import io.quorate.api.typed.TypedReceipt;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/**
 * A held lock, which is renewed in the background until it is closed or lost. Any thread may close
 * it.
 *
 * <p>A process can pause between {@link #isHeld} and its next action. To be safe even then, pass
 * the {@link #token} to the protected resource.
 */
public final class Lease implements AutoCloseable {
  private enum State {
    HELD,
    LOST,
    CLOSED
  }

  private final LockRequest request;
  private final ClientClock clock;
  private final long token;
  private final Duration duration;
  private final CountDownLatch ended = new CountDownLatch(1);

  // Guarded by this.
  private final List<Runnable> listeners = new ArrayList<>();
  private CompletableFuture<Void> notified = CompletableFuture.allOf();
  private State state = State.HELD;

  /** When the last confirmed renewal was sent. Its response may have been delayed for any time. */
  private volatile long renewedNanos;

  private Lease(
      LockRequest request, ClientClock clock, long token, Duration duration, long sentNanos) {
    this.request = request;
    this.clock = clock;
    this.token = token;
    this.duration = duration;
    renewedNanos = sentNanos;
  }

  static Lease start(
      LockRequest request, ClientClock clock, long token, Duration duration, long sentNanos) {
    Lease lease = new Lease(request, clock, token, duration, sentNanos);
    var unused = GroupClient.start("renewing a lease", lease::keepAlive);
    return lease;
  }

  /** Returns the fencing token, which is higher than that of every earlier holder of this lock. */
  public long token() {
    return token;
  }

  /** Returns true until the lease is closed or lost. This checks only the local clock. */
  public synchronized boolean isHeld() {
    return state == State.HELD && ageNanos() < duration.toNanos();
  }

  /**
   * Calls the listener once, on its own thread, if the lock is lost or has been lost. Closing the
   * lease does not call it.
   */
  public synchronized void onLost(Runnable listener) {
    requireNonNull(listener, "listener");
    if (state == State.HELD) {
      listeners.add(listener);
    } else if (state == State.LOST) {
      notified =
          CompletableFuture.allOf(notified, GroupClient.start("an onLost listener", listener));
    }
  }

  /**
   * Releases the lock. Waits up to five seconds for the group, and then retries in the background.
   */
  @Override
  public void close() {
    synchronized (this) {
      if (isHeld()) {
        state = State.CLOSED;
      }
      ended.countDown();
    }
    request.release();
  }

  /**
   * Ends the lease without releasing the lock. The future completes when the listeners have run.
   */
  synchronized CompletableFuture<Void> lose() {
    if (state == State.HELD) {
      state = State.LOST;
      listeners.forEach(this::onLost);
      ended.countDown();
    }
    return notified;
  }

  void awaitEnd() throws InterruptedException {
    ended.await();
  }

  private void keepAlive() {
    String reason = "the group did not respond in time";
    try {
      while (!clock.await(ended, renewedNanos + LeaseTiming.renewalNanos(duration)) && isHeld()) {
        long sentNanos = clock.nanos();
        var response = request.renew();
        try {
          onRenewed(clock.get(response, deadline(LeaseTiming.resendNanos(duration))), sentNanos);
        } catch (TimeoutException e) {
          // The call may back off beyond the end of the lease, so send another. Either one counts.
          var unused = response.thenAccept(late -> onRenewed(late, sentNanos));
        } catch (ExecutionException e) {
          // No failure proves that the lease has ended, so retry for as long as it lasts.
          reason = "it could not be renewed: " + GroupClient.unwrap(e).getMessage();
          clock.await(ended, deadline(GroupClient.RETRY_DELAY.toNanos()));
        }
      }
    } catch (InterruptedException e) {
      reason = "its thread was interrupted";
    } finally {
      loseBecause(reason);
    }
  }

  private void onRenewed(TypedReceipt<Result> response, long sentNanos) {
    if (response.result().number() == token) {
      extend(sentNanos);
    } else {
      loseBecause("the group has ended it");
    }
  }

  private synchronized void extend(long sentNanos) {
    if (isHeld() && sentNanos - renewedNanos > 0) {
      renewedNanos = sentNanos;
    }
  }

  private void loseBecause(String reason) {
    boolean unexpected = ended.getCount() > 0;
    var unused = lose();
    if (unexpected) {
      GroupClient.LOG.warn("the lease with token {} is lost, because {}", token, reason);
    }
  }

  /** Returns the end of a wait that starts now, or the end of the lease if that is earlier. */
  private long deadline(long waitNanos) {
    return clock.nanos() + Math.min(waitNanos, duration.toNanos() - ageNanos());
  }

  private long ageNanos() {
    return clock.nanos() - renewedNanos;
  }
}
