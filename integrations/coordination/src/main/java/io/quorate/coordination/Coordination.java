// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.quorate.api.ReplicatedLog;
import io.quorate.api.statemachine.Codec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Locks, elections, counters and maps in a group that runs {@link CoordinationStateMachine}.
 *
 * <p>Objects are identified by names of 1 to 256 characters, and need not be created first. All are
 * thread-safe. Their methods block, and throw {@link io.quorate.api.error.ConsensusException}
 * without a wrapper. An interrupt ends a call with such an exception and leaves the flag set,
 * unless the method declares {@link InterruptedException} or closes something. See {@code
 * docs/using/coordination.md}.
 */
public final class Coordination implements AutoCloseable {
  private static final String DEFAULT_OWNER =
      "process " + ProcessHandle.current().pid() + hostName().map(host -> " on " + host).orElse("");

  private final GroupClient client;

  Coordination(GroupClient client) {
    this.client = client;
  }

  /** Creates an instance on the log of an embedded node or a remote client. */
  public static Coordination of(ReplicatedLog log) {
    return new Coordination(
        new GroupClient(requireNonNull(log, "log"), new SystemRuntime(), UUID::randomUUID));
  }

  /** Returns a lock, without acquiring it. */
  public FencedLock lock(String name) {
    return new FencedLock(client, Table.lock(name), DEFAULT_OWNER, LeaseTiming.DEFAULT);
  }

  /** Returns all locks and elections that have a holder or a waiter, sorted by name. */
  public List<LockStatus> locks() {
    return client.read(Query.LOCKS).locks();
  }

  /**
   * Returns for about how long the group still grants no lock after a restore or forced recovery,
   * or zero if it grants locks.
   */
  public Duration recoveryPause() {
    return requireNonNullElse(client.read(Query.LOCKS).pause(), Duration.ZERO);
  }

  /**
   * Shortens the pause after a restore or forced recovery, which by default outlasts the longest
   * allowed lease. It has no effect if the group grants locks.
   *
   * @param longestLease the longest lease that any client may have had before the recovery. If a
   *     client had a longer one, two holders can overlap
   * @throws IllegalArgumentException if that is not a valid lease
   */
  public void shortenRecoveryPause(Duration longestLease) {
    client.submit(new Command.ShortenPause(longestLease));
  }

  /** Returns an election, without joining it. */
  public LeaderElection election(String name) {
    return new LeaderElection(client, lock(name));
  }

  /** Returns a counter. */
  public SharedCounter counter(String name) {
    return new SharedCounter(client, name, null);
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
        client,
        new Table(Table.Kind.MAP, name),
        requireNonNull(codec, "codec"),
        Optional.empty(),
        null);
  }

  /**
   * Ends all watches, candidates, ephemeral entries and waiting attempts. The log stays open.
   *
   * <p>Open leases are reported as lost. Their locks pass on only when the holders close them or
   * they expire. This method waits up to five seconds for the holders, and up to one lease for
   * callbacks.
   */
  @Override
  public void close() {
    client.close();
  }

  /** Avoids {@code InetAddress.getLocalHost}, which can wait for DNS. */
  private static Optional<String> hostName() {
    try {
      return Optional.of(Files.readString(Path.of("/proc/sys/kernel/hostname")).strip());
    } catch (IOException notLinux) {
      return Stream.of("HOSTNAME", "COMPUTERNAME")
          .map(System::getenv)
          .filter(Objects::nonNull)
          .findFirst();
    }
  }
}
