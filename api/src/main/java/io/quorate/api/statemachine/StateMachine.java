// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.statemachine;

import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/**
 * A deterministic service to replicate. Every replica applies the same commands in the same order
 * and must reach the same state. Implementations must take time and randomness only from {@link
 * ApplyContext}, and must not depend on threads or hash iteration order.
 *
 * <p>Methods are called by one thread at a time. Only a {@link SnapshotSource} and a {@link
 * QueryView} run concurrently with other calls, unless you enable {@link #validatesConcurrently}.
 *
 * <p>To change a state machine that is in use, see {@code
 * docs/using/changing-your-state-machine.md}.
 */
public interface StateMachine {

  /**
   * Returns the name that identifies this state machine. A replica rejects a log or snapshot that
   * was written by a different state machine. The default is the name of the class. For a subclass
   * that a framework such as Guice or Spring has generated, it is the name of the class that the
   * subclass was generated from.
   */
  default String name() {
    return StateMachineNames.of(getClass());
  }

  /**
   * Returns the highest version that this implementation supports. Increment it whenever the
   * commands, application logic, results or snapshot format change.
   *
   * <p>The group activates a version with a log entry, once all voters support it. Until then, and
   * when it replays older commands, the code must behave as before: see {@link
   * ApplyContext#version()}. A replica halts if it encounters a log entry or snapshot with a higher
   * version than it supports.
   */
  default int version() {
    return 1;
  }

  /**
   * Migrates the state when the group activates a higher version. Every replica calls this at the
   * same log position, so it must be deterministic, like {@link #apply}. Versions can be skipped. A
   * new group is upgraded from version 1 to {@link #version()} before its first command. If this
   * method throws, the replica stops.
   *
   * @param fromVersion the version that was active so far
   * @param context the context, which reports the new {@linkplain ApplyContext#version() version}
   */
  default void upgrade(int fromVersion, ApplyContext context) {}

  /**
   * Returns the lowest version that can apply a command. The leader rejects the command, without
   * logging it, if this method throws or if that version is not active yet. The result must depend
   * only on the command. See {@link #validatesConcurrently} for the calling thread.
   *
   * @param command the submitted bytes, possibly malformed; owned by the callee
   * @throws IllegalArgumentException if the command cannot be decoded
   */
  default int requiredVersion(byte[] command) {
    return 1;
  }

  /**
   * Returns true if any thread may call {@link #requiredVersion} and {@link #frees} at any time.
   * They must then never block, because the network threads of all groups call them. Otherwise new
   * commands are validated on the thread that applies commands, which adds latency. The default is
   * true unless this class overrides one of them. This method is called once, at startup.
   */
  default boolean validatesConcurrently() {
    return !Overrides.validation(getClass());
  }

  /**
   * Applies a command and returns its result.
   *
   * <p>To reject the command, throw {@link io.quorate.api.error.CommandRejected}.
   *
   * <p>An {@link Exception} is treated as the command's result and must be thrown on every replica.
   * The client receives {@link io.quorate.api.error.CommandFailed}. The command's timers, effects,
   * events and {@code RocksState} writes are discarded, but changes to your own objects remain. An
   * {@link Error} halts the replica. Replicas compare their results, and a replica halts if both
   * its results and its state differ from those of the majority.
   *
   * @param command the submitted bytes; owned by the callee
   * @return the result, which must not be null
   */
  byte[] apply(byte[] command, ApplyContext context);

  /**
   * Returns true if the command shrinks the state, as a deletion does. When disks are nearly full,
   * only such commands are accepted, because only a smaller snapshot can free space. This method
   * must depend only on the command. See {@link #validatesConcurrently} for the calling thread.
   *
   * @param command the submitted bytes, possibly malformed; owned by the callee
   */
  default boolean frees(byte[] command) {
    return false;
  }

  /**
   * Answers a query without modifying the state. If this method throws, the client receives {@link
   * io.quorate.api.error.CommandFailed}. A disk failure in a {@code RocksState} halts the replica
   * instead.
   *
   * <p>Implement either this method or {@link #query(byte[], QueryContext)}.
   */
  default byte[] query(byte[] query) {
    throw new UnsupportedOperationException(name() + " does not support queries");
  }

  /** Like {@link #query(byte[])}, for queries that depend on the time, index or version. */
  default byte[] query(byte[] query, QueryContext context) {
    return query(query);
  }

  /**
   * Returns a view that answers a slow query on another thread, so that commands do not wait for
   * it. The replica calls this method for each query, at the point where it would call {@link
   * #query(byte[], QueryContext)}, so the read has the same consistency. Commands do wait for this
   * call, so it must not copy much of the state.
   *
   * <p>The replica may close a view unused, and then ask for another or call {@code query} instead.
   * Exceptions are treated as in {@code query}.
   *
   * @param query the submitted bytes, which this method must not modify
   * @return the view, or null (the default) to answer with {@code query}. That is faster for a
   *     query that takes only microseconds
   */
  default @Nullable QueryView queryView(byte[] query) {
    return null;
  }

  /**
   * Returns a digest of the current state. It must be equal on replicas that applied the same
   * commands, and should differ otherwise. Replicas compare digests periodically, and a replica
   * halts if its digest differs from that of the majority. This detects divergence that results do
   * not reveal.
   *
   * <p>This method runs between commands and must be fast, so maintain the digest incrementally. To
   * change its algorithm, raise {@link #version()}. An exception is treated like a null result.
   *
   * @return at most 64 bytes, or null (the default) for no digest
   */
  default byte @Nullable [] digest() {
    return null;
  }

  /**
   * Captures the current state for a snapshot. No commands are applied during this call, so return
   * an immutable view quickly and serialize it in {@link SnapshotSource#writeTo}.
   *
   * <p>This method is also called to compare the states of replicas, possibly while earlier views
   * are still open.
   *
   * <p>If either method throws, the snapshot is abandoned. The replica reports this in its health
   * status, keeps running and retries later.
   */
  SnapshotSource capture();

  /**
   * Returns the version of the snapshot format that {@link #capture} currently writes. A state
   * machine with a lower {@link #version()} rejects the snapshot. To keep rollbacks possible,
   * return the old version for as long as the old format is written.
   */
  default int snapshotVersion() {
    return version();
  }

  /**
   * Replaces the entire state with the contents of a snapshot.
   *
   * <p>The stream behaves like a file. The restore fails if this method leaves data unread, other
   * than a trailer such as a final newline. To ignore the rest on purpose, call {@code
   * in.skip(Long.MAX_VALUE)}.
   *
   * @param version the value of {@link #snapshotVersion()} when the snapshot was written
   */
  void restore(InputStream in, int version) throws IOException;
}
