// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.apply;

import io.quorate.core.runtime.ReplicaLogger;
import io.quorate.core.verify.AppliedPosition;
import io.quorate.core.verify.ResultHashCheckpoint;
import io.quorate.core.verify.ResultHashHistory;
import io.quorate.core.verify.StateHash;
import io.quorate.core.verify.StateHasher;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Saves confirmed results periodically and at shutdown. Confined to the verifier's thread. */
final class ResultSaver {
  private static final Logger LOG = ReplicaLogger.of(ResultSaver.class);
  private static final long SAVE_EVERY_NANOS = 1_000_000_000;

  /** How long a shutdown waits for the state machine and the snapshot thread to begin a hash. */
  private static final long HASH_START_NANOS = 500_000_000;

  private static final long SNAPSHOT_POLL_NANOS = 10_000_000;
  private static final long NEVER = Long.MAX_VALUE;

  private final ResultHashFile file;
  private final ResultHashHistory history;
  private final StateHasher hasher;
  private final int version;
  private long saveNanos = Long.MIN_VALUE;
  private long savedSlot;
  private StateHash savedState = StateHash.NONE;
  private long privateIndex;
  private long hashSlot;
  private long hashDueNanos = NEVER;
  private Duration hashTimeout = Duration.ZERO;
  private volatile boolean hashWasSlow;
  private @Nullable Consumer<@Nullable ResultHashCheckpoint> afterFlush;

  ResultSaver(ResultHashFile file, ResultHashHistory history, StateHasher hasher, int version) {
    this.file = file;
    this.history = history;
    this.hasher = hasher;
    this.version = version;
  }

  /** See {@link ResultVerifier#flush}. */
  void startFlush(Duration timeout, Consumer<@Nullable ResultHashCheckpoint> callback) {
    hashTimeout = timeout;
    hashWasSlow = false;
    afterFlush = callback;
  }

  /** Returns true if the last flush has had to wait for a snapshot or a hash. Thread-safe. */
  boolean hashWasSlow() {
    return hashWasSlow;
  }

  /** Exempts other replicas from reproducing the results up to an index. */
  void keepPrivate(long index) {
    privateIndex = Math.max(privateIndex, index);
  }

  /**
   * Saves the confirmed results if a save is due. Returns when to call again.
   *
   * @param settled whether the verification that a flush requested has ended
   */
  long turn(@Nullable AppliedPosition confirmed, boolean settled, long nowNanos) {
    boolean flushing = afterFlush != null && settled;
    if (confirmed == null) {
      if (flushing) {
        finishFlush(null);
      }
      return NEVER;
    }
    if (flushing && hashDueNanos == NEVER) {
      hashSlot = NEVER;
      hashDueNanos = nowNanos + HASH_START_NANOS;
    }
    boolean postponed = flushing && !tryScheduleHash(confirmed.slot());
    boolean hashing = postponed || (flushing && hasher.valueAt(hashSlot) == StateHash.PENDING);
    StateHash state = hasher.latest();
    boolean newState = !state.equals(savedState);
    boolean unsaved = confirmed.slot() > savedSlot || newState;
    if (!flushing && !newState && (!unsaved || nowNanos < saveNanos)) {
      return unsaved ? saveNanos : NEVER;
    }
    ResultHashCheckpoint record =
        ResultHashCheckpoint.of(history, confirmed, version).withState(state);
    if (unsaved) {
      file.save(record);
      savedSlot = confirmed.slot();
      savedState = state;
      saveNanos = nowNanos + SAVE_EVERY_NANOS;
    }
    boolean slow = postponed || (hashing && nowNanos >= hashDueNanos && hasher.isRunning());
    if (slow && !hashWasSlow) {
      hashWasSlow = true;
      hashDueNanos += hashTimeout.toNanos() - HASH_START_NANOS;
    }
    if (hashing && nowNanos < hashDueNanos) {
      return postponed ? nowNanos + SNAPSHOT_POLL_NANOS : hashDueNanos;
    }
    if (hashing && hashWasSlow) {
      LOG.warn(
          "stopping without a hash of the state. If new code changes results, restart one replica"
              + " at a time, or raise state-machine.shutdown-hash-timeout");
    }
    if (flushing) {
      finishFlush(record.after(privateIndex, history));
    }
    return NEVER;
  }

  /**
   * Schedules the hash with which the next run can check its state without a peer. Returns false
   * while an open snapshot prevents that.
   */
  private boolean tryScheduleHash(long confirmedSlot) {
    if (!hasher.isScheduled(hashSlot)
        && (!hasher.isSnapshotOpen() || hasher.needs(confirmedSlot))) {
      hashSlot = hasher.scheduleOptional(confirmedSlot);
    }
    return hasher.isScheduled(hashSlot);
  }

  void finishFlush(@Nullable ResultHashCheckpoint record) {
    Consumer<@Nullable ResultHashCheckpoint> callback = afterFlush;
    afterFlush = null;
    hashDueNanos = NEVER;
    if (callback != null) {
      callback.accept(record);
    }
  }
}
