// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.statemachine;

import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/**
 * A service to replicate. Every replica applies the same commands in the same order, so the same
 * state must follow: no clock, no randomness, no threads, no iteration in hash order but what
 * {@link ApplyContext} gives.
 *
 * <p>All methods are called by one thread at a time; only {@link SnapshotSource#writeTo}, {@link
 * #frees} and {@link #requiredVersion} run concurrently with other calls.
 *
 * <p>To change a state machine that is in use, see {@code docs/upgrading.md}.
 */
public interface StateMachine {

  /**
   * Returns the name that is written into snapshots; a replica refuses a snapshot of another state
   * machine. The default is the name of the class. For a subclass that a framework such as Guice or
   * Spring has generated, it is the name of the class that the subclass was generated from.
   */
  default String name() {
    return StateMachineNames.of(getClass());
  }

  /**
   * Returns the highest version that this code supports. Raise it with every change to commands,
   * rules, results or the snapshot format.
   *
   * <p>The group activates a version with a log entry, once all voters support it. Until then, and
   * when it replays older commands, the code must behave as before: see {@link
   * ApplyContext#version()}. A replica stops at an entry or a snapshot of a higher version.
   */
  default int version() {
    return 1;
  }

  /**
   * Migrates the state when the group activates a higher version. Every replica calls this at the
   * same log position, so it must be deterministic, like {@link #apply}. Versions can be skipped. A
   * new group goes from version 1 to {@link #version()} before its first command. If this method
   * throws, the replica stops.
   *
   * @param fromVersion the version that was active so far
   * @param context its {@linkplain ApplyContext#version() version} is the new one
   */
  default void upgrade(int fromVersion, ApplyContext context) {}

  /**
   * Returns the lowest version that can apply a command. The leader rejects the command, without
   * logging it, if this method throws or if that version is not active yet. Must depend on nothing
   * but the command. See {@link #validatesConcurrently} for the calling thread.
   *
   * @param command as submitted, perhaps malformed; owned by the callee
   * @throws IllegalArgumentException if the command cannot be decoded
   */
  default int requiredVersion(byte[] command) {
    return 1;
  }

  /**
   * Returns true if any thread may call {@link #requiredVersion} at any time. Otherwise each new
   * command first waits for the thread that applies commands. This is called once, at the start.
   */
  default boolean validatesConcurrently() {
    return true;
  }

  /**
   * Applies one command and returns its result.
   *
   * <p>An {@link Exception} is a result too: it reaches the caller as {@link
   * io.quorate.api.error.CommandFailed}, on every replica alike, with the state as the method left
   * it. An {@link Error} halts the replica. Replicas compare their results, and one that differs
   * from the majority stops.
   *
   * @param command as submitted; owned by the callee
   * @return the result, not null; do not modify afterwards
   */
  byte[] apply(byte[] command, ApplyContext context);

  /**
   * Whether a command leaves less state than there was, as a deletion does: such commands are taken
   * while the disks are nearly full and others are refused, since only a smaller snapshot makes
   * room again. Looks at nothing but the command, and may be called by any thread at any time.
   *
   * @param command as submitted, perhaps not well-formed; owned by the callee
   */
  default boolean frees(byte[] command) {
    return false;
  }

  /**
   * Answers a query from the present state and changes nothing. Whatever it throws reaches the
   * caller as {@link io.quorate.api.error.CommandFailed}.
   *
   * <p>Implement this or {@link #query(byte[], QueryContext)}.
   */
  default byte[] query(byte[] query) {
    throw new UnsupportedOperationException(name() + " answers no queries");
  }

  /** As {@link #query(byte[])}, for state machines whose answers depend on the time. */
  default byte[] query(byte[] query, QueryContext context) {
    return query(query);
  }

  /**
   * A digest of the present state: equal wherever the same commands were applied, and very likely
   * different otherwise. The replicas of a group compare theirs every so often, and one that
   * differs from the majority stops. This finds differences that results do not show. Must be
   * quick, as it is called between commands: keep it up to date rather than compute it. To change
   * its algorithm, raise {@link #version()}.
   *
   * @return at most 64 bytes, not modified afterwards; null, as by default: not offered, and so is
   *     one that ends in an exception
   */
  default byte @Nullable [] digest() {
    return null;
  }

  /**
   * Captures the present state. Must return quickly (no command is applied meanwhile): hand out an
   * immutable view, and write it in {@link SnapshotSource#writeTo}. If either throws there is no
   * snapshot; the replica says so in its health, goes on, and tries again.
   */
  SnapshotSource capture();

  /**
   * Returns the version of the format that {@link #capture} would write now. Code with a lower
   * {@link #version()} refuses the snapshot, so return the old version for as long as the old
   * format is written: that keeps a rollback possible.
   */
  default int snapshotVersion() {
    return version();
  }

  /**
   * Replaces the whole state by the content of a snapshot.
   *
   * @param version what {@link #snapshotVersion()} returned when it was written
   */
  void restore(InputStream in, int version) throws IOException;
}
