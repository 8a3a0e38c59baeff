// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A fair, exclusive lock with a lease and a fencing token. It is not reentrant: a second attempt
 * waits even on the holder's thread. A waiter that does not respond within 30% of its lease when
 * its turn comes is skipped, and keeps its place if it responds within 1.5 leases.
 *
 * <pre>{@code
 * try (Lease lease = coordination.lock("report").acquire()) {
 *   storage.write(lease.token(), report);
 * }
 * }</pre>
 */
public final class FencedLock {
  private final GroupClient client;
  private final Table table;
  private final String owner;
  private final Duration lease;

  FencedLock(GroupClient client, Table table, String owner, Duration lease) {
    Table.checkName(owner);
    LeaseTiming.check(lease);
    this.client = client;
    this.table = table;
    this.owner = owner;
    this.lease = lease;
  }

  /**
   * Returns this lock with another lease, from 1 second to 5 minutes. The default is 10 seconds.
   */
  public FencedLock withLease(Duration lease) {
    return new FencedLock(client, table, owner, lease);
  }

  /**
   * Returns this lock with the name that {@link #holder} reports. The default names the process and
   * its host.
   */
  public FencedLock withOwner(String owner) {
    return new FencedLock(client, table, owner, lease);
  }

  /**
   * Waits for the lock, even while the group is unavailable. An interrupt withdraws the attempt.
   */
  public Lease acquire() throws InterruptedException {
    return acquireWithin(Long.MAX_VALUE).orElseThrow();
  }

  /**
   * Waits for the lock for a limited time, plus up to five seconds for the group's response.
   *
   * @param wait how long to wait; zero acquires the lock only if it is free
   * @return the lease, or empty if the lock did not become free
   * @throws io.quorate.api.error.ConsensusException if the group is unavailable at the end of the
   *     wait. The attempt is withdrawn, whatever the exception's outcome
   */
  public Optional<Lease> tryAcquire(Duration wait) throws InterruptedException {
    return acquireWithin(Math.max(0, NANOSECONDS.convert(wait)));
  }

  /** Returns the current holder, or empty if there is none. */
  public Optional<Holder> holder() {
    return client.get(table, Table.ONLY_KEY).map(Holder::of);
  }

  /** Calls the listener with the current holder, and after each change. */
  public Subscription watch(Consumer<Optional<Holder>> listener) {
    requireNonNull(listener, "listener");
    return Subscription.start(
        client, table, (key, value) -> listener.accept(value.map(Holder::of)));
  }

  /**
   * Ends the lease of the holder with the given token. Its guarded writes fail from now on, and it
   * is notified at its next renewal. The lock passes on when the holder releases it or its lease
   * has run out. This method does not wait for that.
   *
   * @return false if that token does not hold the lock
   */
  public boolean revoke(long token) {
    return client.submit(new Command.Revoke(table.name(), token)) != 0;
  }

  LockRequest newRequest(long waitNanos) {
    return new LockRequest(client, table.name(), owner, lease, waitNanos);
  }

  Duration lease() {
    return lease;
  }

  private Optional<Lease> acquireWithin(long waitNanos) throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    LockRequest request = newRequest(waitNanos);
    client.register(request);
    var _ = request.start(0);
    if (waitNanos > 0) {
      request.warnIfNested();
    }
    return request.awaitOutcome();
  }
}
