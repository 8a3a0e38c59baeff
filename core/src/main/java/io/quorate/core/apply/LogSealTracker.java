// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.core.group.Configuration;
import io.quorate.core.group.LogSeal;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether a backend switch has sealed the log, which closes it to further commands. This
 * class holds the most recent {@link LogSeal} and the applied membership. The apply loop updates
 * it, and any thread may read the seal.
 */
public final class LogSealTracker {
  /**
   * The retriable error returned for commands and reads after a backend switch has closed the log.
   */
  public static final Refusal SWITCHING =
      Refusal.of(RefusalCode.SWITCHING, "the group is switching to another backend");

  /**
   * The generation of the running backend, which is the number of backend switches that preceded
   * it.
   */
  private volatile int generation;

  private volatile @Nullable LogSeal latest;
  private byte[] configuration = {};

  /** Returns true if the running backend's log is sealed, so no more commands may be applied. */
  public boolean isSealed() {
    return LogSeal.generationOf(latest) > generation;
  }

  /** Returns the seal that ended the running backend's log, or null if the log is not sealed. */
  public @Nullable LogSeal pending() {
    return isSealed() ? latest : null;
  }

  void startGeneration(int next) {
    generation = next;
  }

  byte[] configuration() {
    return configuration;
  }

  void configure(byte[] next) {
    configuration = next;
  }

  /**
   * Applies the command that closes the log for a backend switch. Returns null on success, or the
   * reason why the command was rejected.
   */
  @Nullable String apply(LogSeal proposed, long slot, long epoch) {
    if (proposed.generation() != LogSeal.generationOf(latest) + 1) {
      return "another backend switch completed first. Check the status of the group";
    }
    // Reject the backend switch if the membership has changed since it was proposed. Skip this
    // check for a log in an object store, which does not record membership changes.
    if (proposed.predecessorLog() == null
        && configuration.length > 0
        && !Configuration.decode(configuration).members().equals(proposed.members().members())) {
      return "the membership changed while the switch was being checked. Try again";
    }
    LogSeal applied = proposed.appliedAt(slot, epoch);
    configuration = applied.members().encode();
    latest = applied;
    return null;
  }

  /** Encodes the membership and the most recent backend switch, if any, for a snapshot header. */
  byte[] encode() {
    LogSeal seal = latest;
    return seal == null ? configuration : seal.prependTo(configuration);
  }

  void restore(SnapshotRef snapshot) {
    configuration = LogSeal.stripFrom(snapshot.configuration());
    latest = LogSeal.of(snapshot);
  }
}
