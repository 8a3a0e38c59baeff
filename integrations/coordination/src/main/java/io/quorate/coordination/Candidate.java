// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import static java.util.Objects.requireNonNull;

import io.quorate.api.error.Closed;
import io.quorate.api.error.ConsensusException;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/** A participant in a {@link LeaderElection}. After it loses the leadership, it joins again. */
public final class Candidate implements AutoCloseable {
  private final GroupClient client;
  private final FencedLock lock;
  private final LeaderElection.ElectedListener onElected;
  private final Runnable onRevoked;
  private final CountDownLatch closed = new CountDownLatch(1);
  private volatile CompletableFuture<Void> finished = CompletableFuture.allOf();
  private volatile LockRequest request;
  private volatile @Nullable Thread thread;

  /**
   * The current leadership. The thread may be interrupted only while this is set. Guarded by this.
   */
  private @Nullable Lease lease;

  Candidate(
      GroupClient client,
      FencedLock lock,
      LeaderElection.ElectedListener onElected,
      Runnable onRevoked) {
    this.client = client;
    this.lock = lock;
    this.onElected = onElected;
    this.onRevoked = onRevoked;
    request = lock.newRequest();
  }

  void start() {
    client.register(this, this::close);
    try {
      request.send(true);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      if (!GroupClient.isTemporary(e)) {
        close();
        throw e;
      }
    }
    finished = GroupClient.start("an election", this::run);
  }

  /** Returns true while this candidate is the leader. This checks only the local clock. */
  public boolean isLeader() {
    return token().isPresent();
  }

  /** Returns the fencing token, or empty if this candidate is not the leader. */
  public synchronized OptionalLong token() {
    return lease != null && lease.isHeld() ? OptionalLong.of(lease.token()) : OptionalLong.empty();
  }

  /**
   * Leaves the election. The leadership passes on when the callbacks have returned, or the lease
   * has expired. Waits for at most one lease.
   */
  @Override
  public void close() {
    closed.countDown();
    Lease held = request.withdrawUnlessGranted();
    if (held != null) {
      var unused = held.lose();
    }
    if (!Thread.currentThread().equals(thread)) {
      GroupClient.awaitAtMost(finished, lock.lease());
    }
    client.unregister(this);
  }

  private void run() {
    thread = Thread.currentThread();
    ClientClock clock = client.clock();
    try {
      do {
        try (Lease held = request.acquire(Long.MAX_VALUE).orElseThrow()) {
          lead(held);
        } catch (Closed e) {
          return;
        } catch (ConsensusException e) {
          // An operator can fix the cause, such as a missing permission, without a restart.
          GroupClient.LOG.error("cannot join an election; retrying: {}", e.getMessage());
        }
        // Replace the request before checking for close(), which works in the opposite order.
        request = lock.newRequest();
      } while (!clock.await(closed, clock.nanos() + LeaseTiming.renewalNanos(lock.lease())));
    } catch (InterruptedException e) {
      GroupClient.LOG.error(
          "a candidate has left its election, because its thread was interrupted");
    } finally {
      thread = null;
    }
  }

  private void lead(Lease held) {
    setLease(held);
    held.onLost(() -> interrupt(held));
    try {
      onElected.elected(held.token());
      held.awaitEnd();
    } catch (Exception | Error e) {
      if (held.isHeld() || !(e instanceof InterruptedException)) {
        GroupClient.LOG.error("onElected failed, so the leader resigns", e);
      }
    }
    setLease(null);
    var unused = held.lose(); // Stop renewing, in case onRevoked never returns.
    Thread.interrupted();
    GroupClient.runLogged("onRevoked", onRevoked);
    Thread.interrupted();
  }

  private synchronized void setLease(@Nullable Lease lease) {
    this.lease = lease;
  }

  private synchronized void interrupt(Lease lost) {
    if (lost.equals(lease)) {
      requireNonNull(thread).interrupt();
    }
  }
}
