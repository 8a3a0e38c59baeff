// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import static java.util.Objects.requireNonNull;

import io.quorate.api.ReplicatedLog;
import io.quorate.api.statemachine.Codec;
import java.util.Optional;

/**
 * Locks, elections, counters and maps in a group that runs {@link CoordinationStateMachine}.
 *
 * <p>Objects are identified by names of 1 to 256 characters, and need not be created first. All are
 * thread-safe. Their methods block, and throw {@link io.quorate.api.error.ConsensusException}
 * without a wrapper. See {@code docs/using/coordination.md}.
 */
public final class Coordination implements AutoCloseable {
  private final GroupClient client;

  Coordination(ReplicatedLog log, ClientClock clock) {
    client = new GroupClient(log, clock);
  }

  /** Creates an instance on the log of an embedded node or a remote client. */
  public static Coordination of(ReplicatedLog log) {
    return new Coordination(requireNonNull(log, "log"), ClientClock.SYSTEM);
  }

  /** Returns a lock, without acquiring it. */
  public FencedLock lock(String name) {
    return new FencedLock(
        client, Table.lock(name), "process " + ProcessHandle.current().pid(), LeaseTiming.DEFAULT);
  }

  /** Returns an election, without joining it. */
  public LeaderElection election(String name) {
    return new LeaderElection(client, lock(name));
  }

  /** Returns a counter. */
  public SharedCounter counter(String name) {
    return new SharedCounter(client, name);
  }

  /** Returns a map of strings. */
  public SharedMap<String> map(String name) {
    return map(name, Codec.of(String.class));
  }

  /**
   * Returns a map whose values have a thread-safe codec, such as {@code Codec.of(Address.class)}.
   */
  public <V> SharedMap<V> map(String name, Codec<V> codec) {
    return new SharedMap<>(
        client, new Table(Table.Kind.MAP, name), requireNonNull(codec, "codec"), Optional.empty());
  }

  /**
   * Ends all watches, candidates and waiting attempts. Open leases are reported as lost, and then
   * released when their callbacks have returned, or after one lease. The log stays open.
   */
  @Override
  public void close() {
    client.close();
  }
}
