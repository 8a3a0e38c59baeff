// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.apply;

import io.quorate.core.verify.AppliedPosition;
import io.quorate.core.verify.ResultHashCheckpoint;
import io.quorate.core.verify.ResultHashHistory;
import io.quorate.core.verify.StateHash;
import io.quorate.core.verify.StateHasher;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Saves confirmed results periodically and at shutdown. Confined to the verifier's thread. */
final class ResultSaver {
  private static final long SAVE_EVERY_NANOS = 1_000_000_000;

  /** How long a shutdown waits for the hash of the state. */
  private static final long HASH_TIMEOUT_NANOS = 500_000_000;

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
  private @Nullable Consumer<@Nullable ResultHashCheckpoint> afterFlush;

  ResultSaver(ResultHashFile file, ResultHashHistory history, StateHasher hasher, int version) {
    this.file = file;
    this.history = history;
    this.hasher = hasher;
    this.version = version;
  }

  /** See {@link ResultVerifier#flush}. */
  void startFlush(Consumer<@Nullable ResultHashCheckpoint> callback) {
    afterFlush = callback;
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
      // With this hash, the next run can check its state without a peer.
      hashSlot = hasher.scheduleOptional(confirmed.slot());
      hashDueNanos = nowNanos + HASH_TIMEOUT_NANOS;
    }
    boolean hashing = flushing && hasher.valueAt(hashSlot) == StateHash.PENDING;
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
    if (hashing && nowNanos < hashDueNanos) {
      return hashDueNanos;
    }
    if (flushing) {
      finishFlush(record.after(privateIndex, history));
    }
    return NEVER;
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
