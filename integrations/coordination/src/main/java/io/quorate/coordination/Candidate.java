// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import static java.util.Objects.requireNonNull;

import io.quorate.api.error.Closed;
import io.quorate.api.error.ConsensusException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A participant in a {@link LeaderElection}. After it loses the leadership, it joins again. */
public final class Candidate implements AutoCloseable {
  private final GroupClient client;
  private final FencedLock lock;
  private final LeaderElection.LeaseListener onElected;
  private final Runnable onRevoked;
  private final GroupClient.Resource resource = new Shutdown();
  private volatile boolean closed;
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
      LeaderElection.LeaseListener onElected,
      Runnable onRevoked) {
    this.client = client;
    this.lock = lock;
    this.onElected = onElected;
    this.onRevoked = onRevoked;
    request = lock.newRequest(ClaimState.NEVER);
  }

  void start() {
    client.register(resource);
    try {
      var _ = request.start(0);
      request.awaitFirstResponse();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      close();
      throw e;
    }
    finished = client.runtime().start("an election", this::run);
  }

  /** Returns true while this candidate is the leader. This checks only the local clock. */
  public boolean isLeader() {
    return token().isPresent();
  }

  /** Returns the fencing token, or empty if this candidate is not the leader. */
  public synchronized OptionalLong token() {
    return lease != null && lease.isHeld() ? OptionalLong.of(lease.token()) : OptionalLong.empty();
  }

  /** Returns the lease of the current leadership, to guard writes. Only the candidate closes it. */
  public synchronized Optional<Lease> lease() {
    return Optional.ofNullable(lease).filter(Lease::isHeld);
  }

  /**
   * Leaves the election. The leadership passes on when the callbacks have returned, or the lease
   * has expired. Waits for at most one lease.
   */
  @Override
  public void close() {
    resource.stop();
    resource.stopped().join();
    client.unregister(resource);
  }

  private final class Shutdown implements GroupClient.Resource {
    @Override
    public void stop() {
      closed = true;
      request.stop();
    }

    @Override
    public CompletableFuture<?> stopped() {
      return SystemRuntime.atMost(
          finished, Thread.currentThread().equals(thread) ? Duration.ZERO : lock.lease());
    }
  }

  private void run() {
    thread = Thread.currentThread();
    try {
      do {
        try (Lease held = request.awaitOutcome().orElseThrow()) {
          lead(held);
        } catch (Closed e) {
          return;
        } catch (ConsensusException e) {
          // An operator can fix the cause, such as a missing permission, without a restart.
          GroupClient.LOG.error("cannot join election {}; retrying: {}", name(), e.getMessage());
        }
      } while (rejoin());
    } catch (InterruptedException e) {
      GroupClient.LOG.error(
          "a candidate has left election {}, because its thread was interrupted", name());
    } finally {
      thread = null;
    }
  }

  /** Joins again after a pause, unless the candidate is closed. */
  private boolean rejoin() {
    // Replace the request before checking for close(), which works in the opposite order.
    request = lock.newRequest(ClaimState.NEVER);
    if (closed) {
      return false;
    }
    var _ = request.start(LeaseTiming.renewalNanos(lock.lease()));
    return true;
  }

  private String name() {
    return GroupClient.printable(request.lock());
  }

  private void lead(Lease held) {
    setLease(held);
    held.onLost(() -> interrupt(held));
    try {
      onElected.elected(held);
      held.awaitEnd();
    } catch (Exception | Error e) {
      if (held.isHeld()
          || !(e instanceof InterruptedException || e instanceof ConsensusException)) {
        GroupClient.LOG.error("onElected failed, so the leader of {} resigns", name(), e);
      }
    }
    setLease(null);
    request.stop(); // Stop renewing, in case onRevoked never returns.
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
