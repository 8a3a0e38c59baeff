// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Elects one of an application's instances, in the order in which they joined. Unresponsive
 * instances are skipped. The leader holds the {@link FencedLock} of the same name, and is
 * independent of the group's own leader.
 */
public final class LeaderElection {
  /** The callback for a candidate that has become the leader. */
  @FunctionalInterface
  public interface ElectedListener {
    /**
     * Starts or performs the leader's work. The thread is interrupted when the leadership ends. If
     * this method returns, the candidate remains the leader. If it throws, the candidate resigns
     * and joins again.
     *
     * @param token the fencing token
     */
    void elected(long token) throws Exception;
  }

  /**
   * Like {@link ElectedListener}, for a leader that {@linkplain SharedMap#guardedBy guards} writes.
   */
  @FunctionalInterface
  public interface LeaseListener {
    /** Starts or performs the leader's work. The candidate closes the lease afterwards. */
    void elected(Lease lease) throws Exception;
  }

  private final GroupClient client;
  private final FencedLock lock;

  LeaderElection(GroupClient client, FencedLock lock) {
    this.client = client;
    this.lock = lock;
  }

  /** Returns this election with another {@linkplain FencedLock#withLease lease}. */
  public LeaderElection withLease(Duration lease) {
    return new LeaderElection(client, lock.withLease(lease));
  }

  /** Joins without callbacks, for code that checks {@link Candidate#isLeader}. */
  public Candidate join(String name) {
    return join(name, token -> {}, () -> {});
  }

  /**
   * Joins the election until the candidate is closed. Waits up to five seconds for the group, and
   * then keeps trying in the background. The two callbacks alternate on one thread.
   *
   * @param name the name that observers see, such as this instance's address
   * @param onRevoked called when the leadership has ended and {@code onElected} has returned
   * @throws io.quorate.api.error.ReadRefused if the client may not write
   */
  public Candidate join(String name, ElectedListener onElected, Runnable onRevoked) {
    requireNonNull(onElected, "onElected");
    return joinWithLease(name, lease -> onElected.elected(lease.token()), onRevoked);
  }

  /**
   * Like {@link #join(String, ElectedListener, Runnable)}, but passes the lease to the callback.
   */
  public Candidate joinWithLease(String name, LeaseListener onElected, Runnable onRevoked) {
    Candidate candidate =
        new Candidate(
            client,
            lock.withOwner(name),
            requireNonNull(onElected, "onElected"),
            requireNonNull(onRevoked, "onRevoked"));
    candidate.start();
    return candidate;
  }

  /** Returns the current leader, or empty if there is none. */
  public Optional<Holder> leader() {
    return lock.holder();
  }

  /** Calls the listener with the current leader, and after each change. */
  public Subscription watch(Consumer<Optional<Holder>> listener) {
    return lock.watch(listener);
  }
}
