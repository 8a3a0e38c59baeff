// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import io.quorate.core.log.ChainHash;
import io.quorate.core.log.LogBase;
import io.quorate.core.log.Memory;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.disk.files.ErrorHints;
import org.jspecify.annotations.Nullable;

/**
 * The result of comparing the recovered log with its sync marker.
 *
 * <p>Recovery reads the write groups from the log files in order. If it reaches the group that is
 * recorded in the marker, no synced data is known to be missing. Otherwise groups were lost, and
 * the hard state is restored from the marker. The log head is then uncertain (acknowledged entries
 * may be missing), unless the log still has the marker's hash at the marker's slot. The log's
 * length does not prove that it is complete: if a lost group truncated the log, the truncated
 * entries have reappeared.
 *
 * <p>The possible loss is remembered across restarts until the protocol writes a hard state that
 * records what it still has to recover. It is not enough for the log to grow back to the marker's
 * slot, because the marker may be older than the lost writes.
 *
 * @param group the number of the last write group; the next one is {@code group + 1}
 * @param hardState the hard state from which the protocol must resume
 * @param keepThrough the last slot to keep; later entries were truncated by a lost group
 * @param memory whether the replica may have acknowledged data that it no longer has
 * @param repairs whether the log must be updated to match this result
 */
record TailRecoveryPlan(
    long group, byte @Nullable [] hardState, long keepThrough, Memory memory, boolean repairs) {

  static TailRecoveryPlan of(
      LogVerifier.VerifiedLog log, SyncMarker.@Nullable SyncedState markerState) {
    return of(log.head(), log.base(), log.hardState(), log.hashAtMarker(), markerState);
  }

  /**
   * Determines whether synced writes were lost by comparing the log with its sync marker.
   *
   * @param hashAtMarker hash of the log at the marker's slot; null if the log does not have it
   */
  static TailRecoveryPlan of(
      LogMetadataCodec.Head head,
      LogBase base,
      byte @Nullable [] hardState,
      @Nullable ChainHash hashAtMarker,
      SyncMarker.@Nullable SyncedState markerState) {
    long last = head.slot();
    if (markerState == null) {
      return new TailRecoveryPlan(head.group(), hardState, last, Memory.PROMISES_LOST, false);
    }
    if (head.group() >= markerState.group()) {
      return new TailRecoveryPlan(head.group(), hardState, last, markerState.memory(), false);
    }
    if (!markerState.hardStateKnown()) {
      throw new StorageFault(
          "the most recent log writes were lost, including this replica's vote; "
              + ErrorHints.REPLACE);
    }
    boolean whole = markerState.slot() >= base.slot() && markerState.hash().equals(hashAtMarker);
    long keep = whole ? markerState.slot() : last;
    Memory memory =
        whole || !markerState.memory().isWhole() ? markerState.memory() : Memory.END_LOST;
    return new TailRecoveryPlan(markerState.group(), markerState.hardState(), keep, memory, true);
  }
}
